namespace DynaCluster.Consensus.Replication;

/// <summary>
/// A leader's read lease: until it ends, a majority of the members votes for no one but the leader of the term. Times
/// are on the leader's own clock.
/// </summary>
/// <param name="RenewAt">When to start renewing the lease, so that readers need not wait for the renewal.</param>
internal sealed record ReadLease(long Term, Membership Members, long RenewAt, long End)
{
    private int _isRenewing;

    /// <summary>Returns true only for the first caller, which then starts the renewal.</summary>
    public bool TryRenew() => Interlocked.Exchange(ref _isRenewing, 1) == 0;
}
