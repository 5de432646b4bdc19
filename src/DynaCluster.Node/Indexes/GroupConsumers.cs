using System.Collections.Concurrent;
using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Errors;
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
    private readonly ConcurrentDictionary<uint, TableShipping> _shipping = new();

    /// <summary>The offset up to which all GSI destinations have confirmed the table's changes. Null if this replica
    /// does not know it, in which case all changes must be kept.</summary>
    public ChangeOffset? ConfirmedOf(uint table) => _shipping.GetValueOrDefault(table)?.Confirmed;

    public TableShipping? ShippingOf(uint table) => _shipping.GetValueOrDefault(table);

    /// <summary>The progress of an index's backfill, or null if it has not started on this replica.</summary>
    public BackfillResponse? Report(uint table, uint index) => _shipping.GetValueOrDefault(table)?.Report(index);

    /// <summary>Whether the table's GSIs have all of the group's changes up to a log index.</summary>
    public bool HasDelivered(uint table, long index) => core.State.AppliedIndex >= index
        && (core.Schemas.Find(table) is not { HasIndexEntries: true } || ShippingOf(table)?.ConfirmedIndex >= index);

    /// <summary>The lag of each table whose changes this replica ships to GSIs.</summary>
    public IEnumerable<(uint Table, ChangeLag Lag)> Lags => _shipping.Select(one => (one.Key, one.Value.Lag));

    protected override async Task ActAsync()
    {
        Task changed = core.SchemasChanged.Next;
        if (core.Sequencer.Leadership is { } leadership && !leadership.Lost.IsCancellationRequested)
        {
            await LeadAsync(leadership);
        }
        else
        {
            await changed.WaitAsync(Stopping);
        }
    }

    private async Task LeadAsync(Leadership leadership)
    {
        using CancellationTokenSource ending =
            CancellationTokenSource.CreateLinkedTokenSource(Stopping, leadership.Lost);
        await using KeyedTasks<uint> tasks =
            new(ShipAsync, (_, fault) => core.Failed(fault), restart: null, ending.Token);
        try
        {
            for (GroupTables seen = GroupTables.Empty; !ending.IsCancellationRequested;)
            {
                Task changed = core.SchemasChanged.Next;
                GroupTables earlier = seen;
                seen = core.State.Tables;
                await UpdateAsync(tasks, [.. seen.ChangedSince(earlier).Distinct()]);
                await changed.WaitAsync(ending.Token);
            }
        }
        catch (OperationCanceledException) when (ending.IsCancellationRequested)
        {
            // The leadership was lost, or the replica is stopping.
        }
    }

    /// <summary>Starts shipping for changed tables that have GSIs, and stops it for those that have none left.
    /// </summary>
    private async Task UpdateAsync(KeyedTasks<uint> tasks, uint[] changed)
    {
        SortedSet<uint> wanted = [.. changed.Where(table => core.Schemas.Find(table) is { HasIndexEntries: true })];
        SortedSet<uint> unwanted = [.. changed.Except(wanted).Where(_shipping.ContainsKey)];
        await tasks.StopAsync(unwanted.Contains);
        foreach (uint table in unwanted)
        {
            core.Backlog.Forget(table);
        }

        foreach (uint table in wanted)
        {
            ShippingOf(table)?.NoteSchemaChange();
        }

        tasks.Start(wanted);
    }

    /// <summary>A table that meets a damaged block pauses, and the others continue.</summary>
    private async Task ShipAsync(uint table, CancellationToken token)
    {
        while (!token.IsCancellationRequested)
        {
            try
            {
                await ShipOnceAsync(table, token);
                return;
            }
            catch (StoreException failure) when (failure.Fault == StoreFault.Damaged)
            {
                await Task.WhenAny(Task.Delay(Limits.ReopenDelayMax, core.Time, token).OnContext());
            }
        }
    }

    private async Task ShipOnceAsync(uint table, CancellationToken token)
    {
        TableShipping shipping = _shipping[table] = new TableShipping(table, core, parts);
        try
        {
            await shipping.RunAsync(token);
        }
        catch (OperationCanceledException)
        {
            // The shipping may notice the end of the leadership or the replica before its token is cancelled.
        }
        finally
        {
            _shipping.TryRemove(table, out _);
            core.Changes.Forget(table);
        }
    }
}
