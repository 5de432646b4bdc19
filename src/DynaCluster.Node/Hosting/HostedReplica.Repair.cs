using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;
using DynaCluster.Storage.Folders;

namespace DynaCluster.Node.Hosting;

/// <summary>Acts on a store that is damaged or has run out of space. The replica keeps its log and its vote, so one
/// intact replica can repair two others without a quorum.</summary>
internal sealed partial class HostedReplica
{
    /// <summary>The first pause between two attempts to reopen a replica whose store has failed.</summary>
    private static readonly TimeSpan s_reopenDelayFirst = TimeSpan.FromMilliseconds(500);

    private readonly Backoff _reopening = new(composer.Parts.Random.Fork(), s_reopenDelayFirst, Limits.ReopenDelayMax);
    private (long At, TimeSpan Pause)? _reopened;
    private ReplicaChecks _saved = new();
    private ReplicaDamage _logged;
    private long? _distrustedIndex;

    /// <summary>A store that fails again and again is reopened less and less often.</summary>
    private bool IsReopeningDue
        => Condition.MustReopen && (_reopened is not var (at, pause) || Parts.Time.GetElapsedTime(at) >= pause);

    private bool IsRepairable => Condition.IsDamaged && Source() != 0;

    private static StoreFault FaultOf(Exception failure) => failure switch
    {
        StoreException store => store.Fault,
        FolderRefusedException folder => folder.Fault,
        MasterKeyException { IsDamage: true } => StoreFault.Damaged,
        _ => StoreFault.Other,
    };

    /// <summary>Omits the advice to replace the data directory, because the node repairs the replica.</summary>
    private static string ReasonOf(Exception failure)
        => (failure.InnerException ?? failure).Message.Split(FolderRefusedException.Remedy)[0].TrimEnd();

    /// <summary>The log of an outvoted replica may be the cause of the difference, so the snapshot must cover every
    /// entry that the log had when the repair began (hazard X10).</summary>
    /// <returns>0 if the log is trusted.</returns>
    private long LastDistrustedIndex(GroupReplica? replica)
    {
        if (replica is not null && Condition.Checks.Damage == ReplicaDamage.Outvoted)
        {
            _distrustedIndex = Math.Min(_distrustedIndex ?? long.MaxValue, replica.Log.LastIndex);
        }

        return _distrustedIndex ?? 0;
    }

    /// <summary>Makes the condition durable, so that a restart does not hide damage.</summary>
    private void SaveCondition(ReplicaSupply supply)
    {
        ReplicaChecks checks = Condition.Checks;
        if (checks.Damage != _logged && checks.Damage != ReplicaDamage.None)
        {
            composer.Events.ReplicaDamaged(Identity.Group, Identity.Replica, checks.DamageReason);
        }

        _logged = checks.Damage;
        if (!ReferenceEquals(checks, _saved) && supply.TrySaveChecks(Identity.Group, checks))
        {
            _saved = checks;
        }
    }

    /// <summary>Reopening clears the store's error, and applies the entries after its last flush again.</summary>
    private async Task<TimeSpan> CloseAndReopenAsync(GroupReplica replica)
    {
        if (_reopened is var (at, _) && Parts.Time.GetElapsedTime(at) > 2 * Limits.ReopenDelayMax)
        {
            _reopening.Reset();
        }

        _open = null;
        await composer.CloseAsync(replica);
        _reopened = (Parts.Time.GetTimestamp(), _reopening.Next());
        return await ReopenAsync(founding: null);
    }

    /// <exception cref="SnapshotException">The source has no intact state. Nothing was deleted.</exception>
    private async Task<TimeSpan> RepairAsync(ReplicaSupply supply, GroupReplica replica)
    {
        if (replica.Log.LeaderReplica == Identity.Replica)
        {
            using CancellationTokenSource timeout = new(Parts.Groups.HandOverDuration, Parts.Time);
            await replica.HandOverAsync(timeout.Token);
        }

        await ReplaceAsync(supply, replica);
        return Limits.MaintenancePause;
    }
}
