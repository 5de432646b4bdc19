using DynaCluster.Protocol.Api;

namespace DynaCluster.Expressions.PartiQl;

/// <summary>A document path: a name followed by names and list indexes. The step (null, 3) means [3].</summary>
public sealed record StatementPath(IReadOnlyList<(string? Name, int Index)> Steps) : StatementNode
{
    public string Top => Steps[0].Name!; // it begins with a name

    public bool IsAttribute => Steps.Count == 1;
}

/// <summary>A condition, or an operand of one.</summary>
public abstract record StatementNode;

/// <summary>A literal or a parameter.</summary>
public sealed record StatementValue(AttributeValue Value) : StatementNode;

/// <param name="Name">The function name, in lower case.</param>
/// <param name="Place">The function's line, column and length, for errors. ArgumentPlace is the same for the first
/// argument.</param>
public sealed record StatementCall(
    string Name, IReadOnlyList<StatementNode> Arguments, string Place = "", string ArgumentPlace = "") : StatementNode;

/// <param name="Sign">=, &lt;&gt;, &lt; and so on; + or - in a SET clause.</param>
public sealed record StatementPair(StatementNode Left, string Sign, StatementNode Right) : StatementNode;

public sealed record StatementBetween(StatementNode Operand, StatementNode Low, StatementNode High) : StatementNode;

public sealed record StatementIn(StatementNode Operand, IReadOnlyList<StatementNode> Candidates) : StatementNode;

public sealed record StatementNot(StatementNode Condition) : StatementNode;

public sealed record StatementJunction(bool All, IReadOnlyList<StatementNode> Conditions) : StatementNode;
