using DynaCluster.Model;
using DynaCluster.Node.Hosting;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Cluster;

/// <summary>Builds a node's status report about its replicas and the nodes that it cannot reach.</summary>
internal static class NodeStatuses
{
    public static NodeStatus Of(ulong self, NodeHost host, FitnessMonitor fitness, ReadinessMonitor readiness)
    {
        LastHeard heard = fitness.Heard;
        NodeStatus status = new()
        {
            Node = self,
            CatalogRevision = host.Catalog.Current.Revision,
            ClockAheadUs = (long)fitness.Clock.Ahead.TotalMicroseconds,
            ClockOff = fitness.Clock.IsOff,
            DiskNearlyFull = fitness.Disks.Own.IsNearlyFull,
            DiskGivesWay = fitness.Disks.GivesWay,
            NotReady = !readiness.IsReady || fitness.IsNodeStopping,
            DeclinesLeadership = !fitness.MayLead || fitness.Speed.IsSlow,
            DiskSlow = fitness.Speed.IsSlow,
            DeletionsPostponed = fitness.PostponesDeletions,
            FailedLinks = { fitness.Reach.FailedLinks },
        };
        bool diskHangs = fitness.Sync.Hangs;
        status.Replicas.Add(host.Replicas.Select(Of));
        foreach (ReplicaState replica in status.Replicas)
        {
            replica.Load = host.Open.MeasureLoad(replica.Group);
            replica.DiskHangs = diskHangs;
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
            Damage = replica.Checks.Damage,
            DamageReason = replica.Checks.DamageReason,
            VerifiedAtMs = replica.Checks.VerifiedAtMs,
            ComparedAtMs = replica.Checks.ComparedAtMs,
            Stalled = replica.IsStalled,
            ForgetfulVoters = { replica.ForgetfulVoters },
        };
        state.Voters.Add(replica.Voters);
        return state;
    }
}
