namespace DynaCluster.Protocol;

public sealed partial class GroupPlacement
{
    /// <summary>The replicas that the group's log should have as voters now. A node hosts one replica of a group at a
    /// time, so the successor of a renewed replica is left out until the catalog has dropped its predecessor.</summary>
    public HashSet<ulong> WantedVoters() =>
    [
        .. from replica in Replicas
           where !replica.Leaving && !Replicas.Any(other => other.Leaving && other.Node == replica.Node)
           select replica.Replica,
    ];

    /// <summary>Whether a newer replica on the same node is to replace this one.</summary>
    public bool IsRenewed(ulong replica) => Replicas.Any(
        old => old.Replica == replica && Replicas.Any(newer => newer.Node == old.Node && newer.Replica > replica));
}
