using DynaCluster.Protocol.Api;

namespace DynaCluster.Expressions.PartiQl;

/// <summary>A parsed PartiQL statement.</summary>
public abstract record Statement(string Table)
{
    public StatementNode? Where { get; init; }

    /// <summary>ALL OLD, MODIFIED NEW and so on; empty: not said.</summary>
    public string Returning { get; init; } = "";
}

/// <param name="Index">Null for the table itself.</param>
/// <param name="Paths">Empty to select all attributes.</param>
public sealed record SelectStatement(string Table, string? Index, IReadOnlyList<StatementPath> Paths)
    : Statement(Table)
{
    public IReadOnlyList<(string Name, bool Descending)> Order { get; init; } = [];

    /// <summary>It stands in EXISTS().</summary>
    public bool IsCondition { get; init; }
}

public sealed record InsertStatement(string Table, AttributeMap Item) : Statement(Table);

/// <param name="Actions">A path that is removed has no value.</param>
public sealed record UpdateStatement(
    string Table, IReadOnlyList<(StatementPath Path, StatementNode? Value)> Actions) : Statement(Table);

public sealed record DeleteStatement(string Table) : Statement(Table);
