namespace DynaCluster.Tests.Node.Transactions;

/// <summary>Who takes part in a walk through the model.</summary>
internal sealed record ModelCase(params ModelTransaction[] Transactions)
{
    /// <summary>One who reads both items.</summary>
    public bool HasReader { get; init; }

    /// <summary>One who writes y, once.</summary>
    public bool HasWriter { get; init; }

    /// <summary>How often each group gets another leader.</summary>
    public int LeadersOfX { get; init; }

    public int LeadersOfY { get; init; }

    /// <summary>Tokens grow so old that they do not count any more.</summary>
    public bool Forgets { get; init; }
}

/// <summary>What a transaction does to the one item of a group.</summary>
internal enum Touch
{
    Nothing,
    Check,
    Write,
}

/// <param name="Name">One letter.</param>
/// <param name="X">In the deciding group.</param>
/// <param name="Y">In the other one.</param>
/// <param name="Tries">Under one token; each by a router of its own, which may sleep or vanish at any step.</param>
internal sealed record ModelTransaction(char Name, Touch X, Touch Y, int Tries = 1);
