namespace DynaCluster.Consensus.Replication;

/// <summary>Tallies the votes of the latest membership in one replica's election or pre-vote.</summary>
/// <param name="members">The latest membership in the candidate's log.</param>
public sealed class VoteCount(Membership members)
{
    private readonly HashSet<ulong> _granted = [];
    private readonly HashSet<ulong> _refused = [];

    /// <summary>A majority has granted its vote.</summary>
    public bool IsWon => _granted.Count > members.Voters.Count / 2;

    /// <summary>So many voters have denied their vote or failed to respond that a majority is impossible.</summary>
    public bool IsLost => members.Voters.Count - _refused.Count <= members.Voters.Count / 2;

    /// <summary>Records a response. Only the first response from each voter is counted.</summary>
    public void Note(ulong replica, bool isGranted)
    {
        if (members.Voters.Contains(replica) && !_granted.Contains(replica) && !_refused.Contains(replica))
        {
            (isGranted ? _granted : _refused).Add(replica);
        }
    }
}
