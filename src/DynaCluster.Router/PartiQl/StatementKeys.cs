using DynaCluster.Expressions.PartiQl;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Router.PartiQl;

/// <summary>Extracts key conditions from a WHERE clause.</summary>
internal static class StatementKeys
{
    /// <summary>Conditions that all have to hold.</summary>
    public static IReadOnlyList<StatementNode> TermsOf(StatementNode? where) => where switch
    {
        null => [],
        StatementJunction { All: true } all => [.. all.Conditions.SelectMany(TermsOf)],
        _ => [where],
    };

    /// <summary>The key that a write, or a read of one item, names whole.</summary>
    /// <param name="rest">Gets the other conditions.</param>
    /// <returns>Null: it is not there, or not whole.</returns>
    public static AttributeMap? FindKey(TableSchema table, StatementNode? where, List<StatementNode> rest)
    {
        AttributeMap key = new();
        foreach (StatementNode term in TermsOf(where))
        {
            bool isOfKey = EqualityOf(term) is { } found
                && (found.Name == table.PartitionKey.Name || found.Name == table.SortKey?.Name)
                && key.Values.TryAdd(found.Name, found.Value);
            if (!isOfKey)
            {
                rest.Add(term);
            }
        }

        return key.Values.Count == (table.SortKey is null ? 1 : 2) ? key : null;
    }

    /// <returns>Null: it is something else.</returns>
    public static (string Name, AttributeValue Value)? EqualityOf(StatementNode term) => term switch
    {
        StatementPair { Sign: "=", Left: StatementPath { IsAttribute: true } path, Right: StatementValue value }
            => (path.Top, value.Value),
        StatementPair { Sign: "=", Right: StatementPath { IsAttribute: true } path, Left: StatementValue value }
            => (path.Top, value.Value),
        _ => null,
    };

    /// <summary>Names that the paths of a condition begin with.</summary>
    public static IEnumerable<string> AttributesOf(StatementNode node) => node switch
    {
        StatementPath path => [path.Top],
        StatementPair pair => AttributesOf(pair.Left).Concat(AttributesOf(pair.Right)),
        StatementBetween between
            => AttributesOf(between.Operand).Concat(AttributesOf(between.Low)).Concat(AttributesOf(between.High)),
        StatementIn within => AttributesOf(within.Operand).Concat(within.Candidates.SelectMany(AttributesOf)),
        StatementNot not => AttributesOf(not.Condition),
        StatementJunction junction => junction.Conditions.SelectMany(AttributesOf),
        StatementCall call => call.Arguments.SelectMany(AttributesOf),
        _ => [],
    };
}
