using DynaCluster.Model;
using DynaCluster.Node.Hosting;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Cluster;

/// <summary>Builds a node's status report about its replicas and the nodes that it cannot reach.</summary>
internal static class NodeStatuses
{
    public static NodeStatus Of(
        ulong self, NodeHost host, FitnessMonitor fitness, ReadinessMonitor readiness, LastHeard heard)
    {
        NodeStatus status = new()
        {
            Node = self,
            CatalogRevision = host.Catalog.Current.Revision,
            ClockAheadUs = (long)fitness.Clock.Ahead.TotalMicroseconds,
            ClockOff = fitness.Clock.IsOff,
            DiskNearlyFull = fitness.IsDiskNearlyFull,
            DiskGivesWay = fitness.Disks.GivesWay,
            NotReady = !readiness.IsReady || fitness.IsNodeStopping,
        };
        status.Replicas.Add(host.Replicas.Select(Of));
        foreach (ReplicaState replica in status.Replicas)
        {
            replica.Load = host.MeasureLoad(replica.Group);
        }

        status.UnrecordedSplits.Add(host.Catalog.UnrecordedSplits);
        status.UnreachableMs.Add(host.Catalog.Current.Nodes.Values
            .Where(node => node.TakesReplicas && node.Id != self
                && heard.SilenceOf(node.Id) > 2 * Limits.FitnessLookPause)
            .ToDictionary(static node => node.Id, node => (long)heard.SilenceOf(node.Id).TotalMilliseconds));
        return status;
    }

    private static ReplicaState Of(ReplicaStatus replica)
    {
        ReplicaState state = new()
        {
            Group = replica.Identity.Group,
            Replica = replica.Identity.Replica,
            Role = replica switch
            {
                { IsOpen: false } => ReplicaRole.Closed,
                { IsServing: true } => ReplicaRole.Leader,
                { IsVoter: true } => ReplicaRole.Follower,
                _ => ReplicaRole.Learner,
            },
            AppliedIndex = replica.AppliedIndex,
            CommitIndex = replica.CommitIndex,
            HasUncommittedVoters = replica.HasUncommittedVoters,
            Lag = replica.Lag,
            NeedsSnapshot = replica.NeedsSnapshot,
            FetchedBytes = replica.Fetching?.BytesDone ?? 0,
            FetchBytes = replica.Fetching?.BytesAll ?? 0,
            Replacements = replica.Replacements,
        };
        state.Voters.Add(replica.Voters);
        return state;
    }
}
