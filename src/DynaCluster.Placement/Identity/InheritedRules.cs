using DynaCluster.Policies.Evaluation;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Identity;

/// <summary>A policy and tags that can deny access to a resource, but never allow it, such as those of a backup's
/// table.</summary>
public sealed record InheritedRules(AttachedPolicy? Policy, IReadOnlyList<TableTag> Tags)
{
    /// <param name="table">The record of a deleted table.</param>
    public static InheritedRules Of(AccessRecord table) => new(
        table.Document.Length == 0 ? null : AccessDirectory.PolicyOf(table, $"last policy of {table.TableName}"),
        TagsOf(table.Tags));

    public static TableTag[] TagsOf(IEnumerable<KeyValuePair<string, string>> tags)
        => [.. tags.Select(static tag => new TableTag { Key = tag.Key, Value = tag.Value })];

    /// <summary>These tags, and the resource's own ones that have other keys.</summary>
    public TableTag[] Over(IEnumerable<TableTag> own)
        => [.. Tags, .. own.Where(tag => Tags.All(one => one.Key != tag.Key))];
}
