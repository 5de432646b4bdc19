namespace DynaCluster.Consensus.Elections;

/// <summary>The actions that <see cref="ElectionRules"/> takes through a replica's engine and links.</summary>
public interface IElectionEngine
{
    /// <summary>Whether another replica responds and knows no later term.</summary>
    ValueTask<bool> ReachesAsync(ulong replica, CancellationToken token);

    /// <summary>Ends the election timeout now.</summary>
    Task ExpireTimeoutAsync();

    /// <summary>Stops appending in the term and gives up its read lease. Replication continues.</summary>
    /// <returns>Completes with the next leader that this replica learns of.</returns>
    Task<ulong> PauseLeadershipAsync(long term);

    /// <summary>Appends again, if the replica still leads.</summary>
    void ResumeLeadership();

    /// <param name="last">The end of the leader's log.</param>
    /// <returns>Whether the replica has agreed to stand for election.</returns>
    Task<bool> AskToStandAsync(ulong replica, long term, LogPosition last, CancellationToken token);
}
