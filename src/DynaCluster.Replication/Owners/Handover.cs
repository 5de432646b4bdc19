using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Replication.Comparing;
using DynaCluster.Replication.Links;
using DynaCluster.Replication.Receiving;
using DynaCluster.Replication.Sync;
using DynaCluster.Replication.Telemetry;
using DynaCluster.Telemetry;

namespace DynaCluster.Replication.Owners;

/// <summary>
/// Hands one table over to its successor: compares, seals, drains and commits. Every step names the epoch that it was
/// decided under, so the task may stop at any time, and several may run at once.
/// </summary>
internal sealed class Handover(uint tableId, HandoverParts parts)
{
    /// <summary>A handover begins only if every remaining member lags less.</summary>
    private static readonly TimeSpan s_handoverLagMax = TimeSpan.FromSeconds(1);

    /// <summary>An owner that has been sealed for this long is unsealed.</summary>
    private static readonly TimeSpan s_sealDurationMax = TimeSpan.FromSeconds(10);

    /// <summary>Items that are being written differ until their changes arrive, so a few rounds exclude most.</summary>
    private const int RechecksMax = 4;

    private static readonly TimeSpan s_drainPause = TimeSpan.FromMilliseconds(20);

    private readonly ReplicatorParts _role = parts.Role;
    private (ulong Epoch, long At) _seal;
    private uint _repaired;

    /// <summary>The tables that this node should hand over.</summary>
    public static uint[] Choose(ReplicatorParts role, CatalogSnapshot catalog, BusyTables busy)
        => catalog.IsRolledBack || !role.IsResponsibleFor(catalog, 0) ? [] :
        [
            .. busy.Tables.Where(IsLeaving).Select(static table => table.Schema.Id).Order(),
        ];

    /// <summary>Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken token)
    {
        while (true)
        {
            TimeSpan pause = Limits.RegionSyncPauseMin;
            if (Find() is { Definition.Global.Ownership: var ownership } table)
            {
                if (ownership.Sealed)
                {
                    await UnsealIfAbandonedAsync(table.Definition, token);
                }
                else if (IsReady(table) && !await TryAsync(table.Definition, token))
                {
                    pause = s_sealDurationMax; // the table must not be sealed most of the time
                }
            }

            await Task.Delay(pause, _role.Time, token);
        }
    }

    private static bool IsLeaving(TableEntry table)
        => table.Definition is { Status: not TableStatus.Deleting, Global: { Ownership.Successor: not 0 } global }
            && global.IsOwner();

    private static IEnumerable<TableReplica> Remaining(TableDefinition table)
        => table.Global.Others().Where(member => !table.Global.IsDeparting(member));

    private TableEntry? Find() => _role.Catalog.Current.Find(tableId) is { } table && IsLeaving(table) ? table : null;

    /// <summary>Whether every remaining member has the table with all of its older items, and lags little.</summary>
    private bool IsReady(TableEntry table)
    {
        DestinationNews[] progress = [.. parts.Survey.DestinationsOf(table)];
        return Remaining(table.Definition).All(member
            => parts.Links.Find(member.RegionId) is { Health.IsReachable: true } link
                && link.News.GetValueOrDefault(table.Definition.Global.Id) is { LacksZones: false } news
                && news.Definition.Global is { Ownership: not null } theirs
                && theirs.Own() is { } own && own.IsDestination() && own.Version == member.Version
                && Array.Find(progress, one => one.Region == member.RegionId) is { Copied: true } lane
                && lane.LagMs < s_handoverLagMax.TotalMilliseconds);
    }

    private async Task UnsealIfAbandonedAsync(TableDefinition table, CancellationToken token)
    {
        ulong epoch = table.Global.Ownership.Epoch;
        _seal = _seal.Epoch == epoch ? _seal : (epoch, _role.Time.GetTimestamp());
        if (_role.Time.GetElapsedTime(_seal.At) >= s_sealDurationMax)
        {
            await StepAsync(table, HandoverStep.Unseal, token);
        }
    }

    /// <returns>False if the table was sealed, and has opened again.</returns>
    private async Task<bool> TryAsync(TableDefinition table, CancellationToken token)
    {
        if (parts.Links.Find(table.Global.Ownership.Successor) is not { } successor)
        {
            return true;
        }

        // A successor that was restored from an old disk may have lost items without anyone noticing (hazard G19).
        RangeComparison comparison = new(
            (range, cancel) => parts.Ranges.DigestAsync(tableId, range, cancel),
            (range, cancel) => successor.DigestAsync(table.Global.Id, range, cancel));
        TokenHandover tokens = new(_role, table, successor.Definition);
        List<HashRange> suspects;
        try
        {
            suspects = await comparison.FindAsync(new HashRange(0, ulong.MaxValue), token);
            for (int round = 0; round < RechecksMax && suspects.Count > 0; round++)
            {
                suspects = await comparison.RecheckAsync(suspects, token);
            }

            await tokens.SendAsync(token); // so that only the latest ones are left for the seal
        }
        catch (Exception e) when (e is RegionUnreachableException or TimeoutException)
        {
            return true;
        }

        if (Find() is not { } current || !IsReady(current)
            || await StepAsync(table, HandoverStep.Seal, token) is not { } closed)
        {
            return true;
        }

        _seal = (closed.Global.Ownership.Epoch, _role.Time.GetTimestamp());
        HandoverStep step =
            await DecideAsync(closed, tokens, cancel => comparison.RecheckAsync(suspects, cancel), token);
        bool isChecked = closed.Global.Ownership is { Sealed: true } seal && seal.Successor == successor.Id;
        if (step == HandoverStep.Commit && !_role.Log.Allows(
            isChecked, $"hand table {table.Name} over", "a table is sealed, and goes to the region that was compared"))
        {
            step = HandoverStep.Unseal;
        }

        await EndSealAsync(closed, step, successor, tokens.IsPossible, token);
        return step != HandoverStep.Unseal || Find() is { Definition.Global.Ownership.Sealed: true };
    }

    private async Task EndSealAsync(
        TableDefinition table, HandoverStep step, RegionLink successor, bool hasHandedOver, CancellationToken token)
    {
        TableDefinition? changed = null;
        try
        {
            changed = await StepAsync(table, step, token, hasHandedOver);
        }
        finally
        {
            // The commit cancels this task, and can do so before its response arrives.
            changed ??= token.IsCancellationRequested ? _role.Catalog.Current.Find(tableId)?.Definition : null;
            if (step == HandoverStep.Commit && changed?.Global?.Ownership?.Owner == successor.Id)
            {
                double milliseconds = _role.Time.GetElapsedTime(_seal.At).TotalMilliseconds;
                _role.Log.TableHandedOver(table.Name, successor.Definition.Name, milliseconds);
            }
        }
    }

    private async Task<HandoverStep> DecideAsync(
        TableDefinition table, TokenHandover tokens, Func<CancellationToken, Task<List<HashRange>>> recheck,
        CancellationToken token)
    {
        using CancellationTokenSource timeout = new(s_sealDurationMax, _role.Time);
        using CancellationTokenSource linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, token);
        uint successor = table.Global.Ownership.Successor;
        try
        {
            // A prepared transaction adds changes when it is settled, so the locks come first (hazard G15).
            await WaitAsync(IsUnlockedAsync, linked.Token);
            await Task.WhenAll(
                WaitAsync(cancel => IsDrainedAsync(table, cancel), linked.Token), tokens.SendAsync(linked.Token));
            if ((await recheck(linked.Token)).Count == 0)
            {
                return HandoverStep.Commit;
            }

            if (_repaired == successor)
            {
                return HandoverStep.Cancel;
            }

            // Nothing is pending, so the successor's stream loses nothing by the reset of its lanes.
            await WaitAsync(cancel => DetachAsync(successor, cancel), linked.Token);
            _repaired = successor;
            _role.Log.HandoverDelayed(table.Name, "the successor's items differ, and are being repaired");
        }
        catch (Exception e) when (e is RegionUnreachableException or TimeoutException
            || (e is OperationCanceledException && !token.IsCancellationRequested))
        {
            _role.Log.HandoverDelayed(table.Name, "a member or a partition group did not catch up in time");
        }

        return HandoverStep.Unseal;
    }

    private async Task WaitAsync(Func<CancellationToken, Task<bool>> isDone, CancellationToken token)
    {
        while (!await isDone(token))
        {
            await Task.Delay(s_drainPause, _role.Time, token);
        }
    }

    /// <summary>Whether every group has applied the seal, and holds no prepared part of the table.</summary>
    private Task<bool> IsUnlockedAsync(CancellationToken token)
        => Find() is { Schema: var schema } && schema.OwnerEpoch == _seal.Epoch
            ? new TableDrain(_role.Client, schema).IsUnlockedAsync(token)
            : throw new TimeoutException("The seal has been cancelled.");

    /// <summary>Whether every remaining member has all changes, so that the successor's cannot overtake them (hazard
    /// G17).</summary>
    private Task<bool> IsDrainedAsync(TableDefinition table, CancellationToken token)
        => new TableDrain(_role.Client, TableSchemas.From(table)).HasReachedAsync(Remaining(table), token);

    private async Task<bool> DetachAsync(uint region, CancellationToken token)
    {
        DetachRequest detach = new() { Table = tableId, Region = region };
        return (await _role.Client.AskAllAsync(
            (group, epoch) => new ReplicationRequest { Group = group, RangeEpoch = epoch, Detach = detach }, token))
            .Error is null;
    }

    /// <returns>The table after the step; null if the step is outdated, or its outcome is unknown.</returns>
    private async Task<TableDefinition?> StepAsync(
        TableDefinition table, HandoverStep step, CancellationToken token, bool hasHandedOver = false)
    {
        HandoverChange change =
            new() { Table = table.Name, TableId = tableId, Epoch = table.Global.Ownership.Epoch, Step = step };
        change.HasHandedOver = hasHandedOver;
        Outcome<TableDefinition> changed = await _role.Client.ChangeCatalogAsync(new() { Handover = change }, token);
        return changed.Error is null ? changed.Value : null;
    }
}

/// <summary>The dependencies shared by all handovers of a node.</summary>
internal sealed record HandoverParts(ReplicatorParts Role, RegionLinks Links, GroupSurvey Survey, RegionRanges Ranges);
