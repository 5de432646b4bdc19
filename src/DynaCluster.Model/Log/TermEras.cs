namespace DynaCluster.Model.Log;

/// <summary>
/// Divides Raft terms into eras. A rolled-back node has forgotten the terms that were used after its snapshot, so it
/// continues in a new era. Its new entries then outrank those of every other snapshot, and never look like them.
/// </summary>
public static class TermEras
{
    /// <summary>An era has a million terms. All terms stay below 2^53, so that JSON clients read them exactly.
    /// </summary>
    private const int TermBits = 20;

    /// <summary>The time replaces a counter, because a rollback would revert a counter too.</summary>
    public static long FirstTermAt(DateTimeOffset time) => time.ToUnixTimeSeconds() << TermBits;

    public static long EraOf(long term) => term >> TermBits;
}
