namespace DynaCluster.Node.Expiry;

/// <summary>The TTL timing settings that an operator can change.</summary>
public sealed record TtlTiming
{
    /// <summary>The pause between two sweeps for expired items.</summary>
    public TimeSpan SweepInterval { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>For how long after a change of a table's TTL setting another change is rejected.</summary>
    public TimeSpan ChangeInterval { get; init; } = TimeSpan.FromHours(1);
}
