using System.Collections.Immutable;
using DynaCluster.Consensus;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Indexes;

/// <summary>
/// Consumes a group's change log while this replica is the leader, with one <see cref="TableShipping"/> for each table
/// that has GSIs. Its owner starts it; disposal stops and awaits it.
/// </summary>
internal sealed class GroupConsumers(GroupCore core, ConsumerParts parts) : BackgroundTask(core.Failed)
{
    private volatile ImmutableDictionary<uint, TableShipping> _shipping =
        ImmutableDictionary<uint, TableShipping>.Empty;

    /// <summary>Up to where all destinations of the table's global indexes have its changes; null: that is not known
    /// here, and everything has to be kept.</summary>
    public ChangeOffset? ConfirmedOf(uint table) => _shipping.GetValueOrDefault(table)?.Confirmed;

    public TableShipping? ShippingOf(uint table) => _shipping.GetValueOrDefault(table);

    /// <summary>Null: nothing has begun here yet.</summary>
    public BackfillResponse? Report(uint table, uint index) => _shipping.GetValueOrDefault(table)?.Report(index);

    /// <summary>Whether the table's GSIs have all of the group's changes up to a log index.</summary>
    public bool HasDelivered(uint table, long index) => core.State.AppliedIndex >= index
        && (core.Schemas.Find(table) is not { GlobalIndexes.Count: > 0 } || ShippingOf(table)?.ConfirmedIndex >= index);

    /// <summary>Of the tables whose changes this replica brings to their global indexes.</summary>
    public IEnumerable<(uint Table, ChangeLag Lag)> Lags => _shipping.Select(one => (one.Key, one.Value.Lag));

    protected override async Task ActAsync()
    {
        Task began = core.SchemasChanged.Next;
        if (core.Sequencer.Leadership is { } leadership && !leadership.Lost.IsCancellationRequested)
        {
            await LeadAsync(leadership);
        }
        else
        {
            await began.WaitAsync(Stopping);
        }
    }

    private async Task LeadAsync(Leadership leadership)
    {
        using CancellationTokenSource ending =
            CancellationTokenSource.CreateLinkedTokenSource(Stopping, leadership.Lost);
        Dictionary<uint, (CancellationTokenSource Ending, Task Running)> running = [];
        try
        {
            for (GroupTables seen = GroupTables.Empty; !ending.IsCancellationRequested;)
            {
                Task changed = core.SchemasChanged.Next;
                GroupTables earlier = seen;
                seen = core.State.Tables;
                await UpdateAsync(running, [.. seen.ChangedSince(earlier).Distinct()], ending.Token);
                await changed.WaitAsync(ending.Token);
            }
        }
        catch (OperationCanceledException) when (ending.IsCancellationRequested)
        {
            // The leadership or the replica ends.
        }
        finally
        {
            foreach (uint table in running.Keys.Order().ToArray())
            {
                await EndAsync(running, table);
            }
        }
    }

    /// <summary>Begins for tables that have indexes now, and ends for those that have none any more.</summary>
    private async Task UpdateAsync(
        Dictionary<uint, (CancellationTokenSource Ending, Task Running)> running, uint[] changed,
        CancellationToken token)
    {
        HashSet<uint> wanted = [.. changed.Where(table => core.Schemas.Find(table) is { GlobalIndexes.Count: > 0 })];
        foreach (uint table in changed.Except(wanted).Where(running.ContainsKey).Order().ToArray())
        {
            await EndAsync(running, table);
            core.Backlog.Forget(table);
        }

        foreach (uint table in wanted.Order())
        {
            if (ShippingOf(table) is { } begun)
            {
                begun.NoteSchemaChange();
                continue;
            }

            var shipping = new TableShipping(table, core, parts);
            CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(token);
            _shipping = _shipping.SetItem(table, shipping);
            running.Add(table, (ending, GuardAsync(shipping.RunAsync(ending.Token))));
        }
    }

    private async Task EndAsync(Dictionary<uint, (CancellationTokenSource Ending, Task Running)> running, uint table)
    {
        (CancellationTokenSource ending, Task task) = running[table];
        _shipping = _shipping.Remove(table);
        await ending.CancelOnContextAsync();
        await task;
        ending.Dispose();
        running.Remove(table);
        core.Changes.Forget(table);
    }

    /// <summary>Never faults: a fault ends the node.</summary>
    private async Task GuardAsync(Task shipping)
    {
        try
        {
            await shipping;
        }
        catch (OperationCanceledException)
        {
            // It was ended.
        }
        catch (Exception fault)
        {
            core.Failed(fault);
        }
    }
}
