using DynaCluster.Consensus;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model;
using DynaCluster.Model.Time;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;
using DynaCluster.Telemetry;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Hosting;

/// <summary>Fetches snapshots and log entries for the replica from other nodes.</summary>
internal sealed partial class HostedReplica
{
    /// <summary>The pause between fetches of a learner that has caught up.</summary>
    private static readonly TimeSpan s_learnerPause = TimeSpan.FromMilliseconds(50);

    private bool _hasFetchFailed;

    /// <summary>Runs only on a node that has a <see cref="ReplicaSupply"/>.</summary>
    protected override async Task ActAsync()
    {
        TimeSpan pause = await TryMaintainOnceAsync(Parts.Supply!);
        if (pause > TimeSpan.Zero)
        {
            await Parts.Time.PauseAsync(pause, Stopping);
        }
    }

    /// <returns>How long to wait before the next iteration.</returns>
    private async Task<TimeSpan> TryMaintainOnceAsync(ReplicaSupply supply)
    {
        try
        {
            TimeSpan pause = await MaintainOnceAsync(supply);
            _fetchOutage.End();
            return pause;
        }
        catch (SnapshotException failure)
        {
            TimeSpan pause = _backoff.Next();
            _fetchOutage.NoteFailure();
            _hasFetchFailed = true;
            LogLevel level = _fetchOutage.IsPersistent ? LogLevel.Warning : LogLevel.Information;
            composer.Events.FetchFailed(level, Identity.Group, Identity.Replica, _source, pause, failure.Message);
            SelectNextSource();
            return pause;
        }
    }

    private async Task<TimeSpan> MaintainOnceAsync(ReplicaSupply supply)
    {
        NoteFreshness();
        SaveCondition(supply);
        if (_open is not { } replica)
        {
            return await InitializeAsync(supply);
        }

        if (IsReopeningDue)
        {
            return await CloseAndReopenAsync(replica);
        }

        if (IsRepairable)
        {
            return await RepairAsync(supply, replica);
        }

        if (!replica.Log.Members.Voters.Contains(Identity.Replica))
        {
            // A leader with an outdated catalog would make a renewed replica a voter again if it caught up.
            GroupPlacement? placed = Parts.Catalog.Current.Placements.GetValueOrDefault(Identity.Group);
            return placed?.IsRenewed(Identity.Replica) == true
                ? Limits.MaintenancePause
                : await CatchUpAsLearnerAsync(supply, replica);
        }

        if (IsTimeToCheckRemoval(replica))
        {
            return await CheckRemovalAsync(supply, replica);
        }

        if (!replica.Log.NeedsSnapshot)
        {
            return Parts.Rebuilder is { } rebuilder && rebuilder.TryBegin(replica)
                ? await RebuildAsync(rebuilder, replica)
                : Limits.MaintenancePause;
        }

        _source = replica.Log.LeaderReplica;
        await ReplaceAsync(supply, replica);
        return Limits.MaintenancePause;
    }

    /// <summary>No leader notifies a voter that was removed while it was unreachable. If the catalog then keeps the
    /// replica after all, it must find out by itself that it is a learner again.</summary>
    private bool IsTimeToCheckRemoval(GroupReplica replica)
    {
        bool isSilent = replica.Log is { HearsLeader: false } && !replica.IsServing;
        _silentSince = isSilent ? _silentSince ?? Parts.Time.GetTimestamp() : null;
        if (_silentSince is not { } since
            || Parts.Time.GetElapsedTime(since) < Parts.Groups.Timing.Scale(Limits.VoterSilenceMax))
        {
            return false;
        }

        _silentSince = null;
        return true;
    }

    /// <summary>A removed voter fetches until it has the entry that removed it, and then continues as a learner.
    /// </summary>
    private async Task<TimeSpan> CheckRemovalAsync(ReplicaSupply supply, GroupReplica replica)
    {
        CatchUpOutcome outcome;
        do
        {
            (outcome, _) = await supply.CatchUpAsync(replica.Log, Source(), Stopping);
        }
        while (outcome == CatchUpOutcome.Advanced && replica.Log.Members.Voters.Contains(Identity.Replica));

        if (outcome == CatchUpOutcome.SnapshotNeeded)
        {
            await ReplaceAsync(supply, replica);
        }
        else if (outcome == CatchUpOutcome.TryAnother)
        {
            SelectNextSource();
        }

        return Limits.MaintenancePause;
    }

    /// <summary>
    /// Initializes a new replica: from the first log entry if the leader has the whole log, otherwise from a snapshot.
    /// </summary>
    private async Task<TimeSpan> InitializeAsync(ReplicaSupply supply)
    {
        if (!supply.Knows(Identity))
        {
            (CatchUpOutcome outcome, Membership? founding) = placement.IsSplitFounder
                ? (CatchUpOutcome.SnapshotNeeded, null)
                : await supply.FindFoundingAsync(Identity, Source(), Stopping);
            switch (outcome)
            {
                case CatchUpOutcome.Advanced:
                    return await ReopenAsync(founding);
                case CatchUpOutcome.SnapshotNeeded:
                    await ReplaceAsync(supply, null);
                    return TimeSpan.Zero;
                default:
                    SelectNextSource();
                    return _backoff.Next();
            }
        }

        // After a failed fetch, a damaged store is opened again, because its readable part may be all that is left.
        if (IsRepairable && !_hasFetchFailed)
        {
            await ReplaceAsync(supply, null);
            return TimeSpan.Zero;
        }

        _hasFetchFailed = false;
        return await ReopenAsync(founding: null);
    }

    private async Task<TimeSpan> CatchUpAsLearnerAsync(ReplicaSupply supply, GroupReplica replica)
    {
        (CatchUpOutcome outcome, long lag) = await supply.CatchUpAsync(replica.Log, Source(), Stopping);
        switch (outcome)
        {
            case CatchUpOutcome.Advanced or CatchUpOutcome.CaughtUp:
                _backoff.Reset();
                Volatile.Write(ref _lag, lag);
                return outcome == CatchUpOutcome.Advanced ? TimeSpan.Zero : s_learnerPause;
            case CatchUpOutcome.SnapshotNeeded:
                await ReplaceAsync(supply, replica);
                return TimeSpan.Zero;
            default:
                SelectNextSource();
                return _backoff.Next();
        }
    }

    /// <summary>
    /// Fetches a snapshot and replaces the local state with it. The old replica keeps running until the download is
    /// complete, and the steps after that cannot be cancelled.
    /// </summary>
    /// <param name="old">The open replica; null if there is no local state yet.</param>
    private async Task ReplaceAsync(ReplicaSupply supply, GroupReplica? old)
    {
        long begun = Parts.Time.GetTimestamp();
        FetchProgress progress = new();
        _fetching = progress;
        try
        {
            long distrusted = LastDistrustedIndex(old);
            FetchedState fetched = await supply.FetchAsync(Identity, Source(), progress, Stopping);
            if (fetched.Start.Position.Index < distrusted)
            {
                supply.Discard(fetched);
                throw new SnapshotException(
                    $"The snapshot ends at index {fetched.Start.Position.Index}, but the log of this outvoted replica "
                    + $"may be wrong up to index {distrusted}. If this repeats, replace this node");
            }

            if (old is not null)
            {
                _open = null;
                await composer.CloseAsync(old);
            }

            // An intact state may have received log entries meanwhile. A damaged one accepts any snapshot from which
            // its log continues, because an idle group never has a newer one (hazard X9).
            if (Condition.IsDamaged
                ? !await supply.ContinuesFromAsync(Identity.Group, fetched.Start.Position)
                : fetched.Start.Position.Index <= old?.Log.CommitIndex || !composer.Events.Allows(
                    old is null || old.State.AppliedIndex < fetched.Start.Position.Index,
                    $"replace the state of group {Identity.Group}", "an intact state never goes back"))
            {
                supply.Discard(fetched);
                SelectNextSource();
            }
            else
            {
                if (Condition.Checks.Damage == ReplicaDamage.Outvoted)
                {
                    supply.SetAside(Identity); // the majority may be two copies of one wrong snapshot (hazard X10)
                }

                await supply.InstallAsync(Identity, fetched);
                NoteReplaced();
                double seconds = Parts.Time.GetElapsedTime(begun).TotalSeconds;
                composer.Events.StateReplaced(
                    Identity.Group, Identity.Replica, _source, fetched.Start.Position.Index, fetched.Bytes, seconds);
            }

            await ReopenAsync(founding: null);
            _backoff.Reset();
        }
        finally
        {
            _fetching = null;
        }
    }

    /// <summary>The snapshot was verified on arrival. It is compared with the other replicas when the old state would
    /// have been, and a dispute stays open until then.</summary>
    private void NoteReplaced()
    {
        Interlocked.Increment(ref _replacements);
        _distrustedIndex = null;
        ReplicaChecks checks = Condition.Checks.Clone();
        if (Condition.IsDamaged)
        {
            (checks.Damage, checks.DamageReason) = (ReplicaDamage.None, "");
            composer.Metrics.Repaired();
            composer.Events.ReplicaRepaired(Identity.Group, Identity.Replica, _source);
        }

        Condition.Reset(checks);
    }

    /// <summary>
    /// The replica to fetch from. It stays the same until a request fails; then the others are tried in turn.
    /// </summary>
    private ulong Source()
    {
        if (_source == 0 || _source == Identity.Replica)
        {
            SelectNextSource();
        }

        return _source;
    }

    /// <summary>The catalog is read each time, because a learner's log may name only replicas that have since left, and
    /// the group may be placed again while the learner waits.</summary>
    private void SelectNextSource()
    {
        IEnumerable<ulong> voters = _open?.Log.Members.Voters ?? [];
        IEnumerable<ulong> placed = Parts.Catalog.Current.Placements.GetValueOrDefault(Identity.Group)?.Replicas
            .Select(static replica => replica.Replica) ?? placement.Others;
        ulong[] others = [.. voters.Union(placed).Where(other => other != Identity.Replica).Order()];
        _source = others.FirstOrDefault(other => other > _source, others.FirstOrDefault());
    }
}
