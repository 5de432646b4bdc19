using DynaCluster.Model.Flows;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Telemetry;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Hosting;

/// <summary>
/// Completes table status transitions. Once every data group has applied the schema, CREATING and UPDATING become
/// ACTIVE, and TTL's ENABLING and DISABLING finish; DELETING finishes once every group has dropped the table. Runs on
/// the catalog's leader and depends only on the catalog, so it resumes after a restart or a leader change.
/// </summary>
internal sealed class TableLifecycle(
    IPartitionChannel cluster, CatalogAuthority catalog, CatalogView view, NodeParts parts, ILogger events)
    : BackgroundTask(parts.Failed)
{
    /// <summary>How long a vector index that UpdateTable has added shows Backfilling as false. Applications wait for
    /// DynamoDB's phases, which last minutes, and their tests must be able to see each one.</summary>
    private static readonly TimeSpan s_vectorAllocationTime = TimeSpan.FromSeconds(1);

    /// <summary>How long such an index is CREATING at least.</summary>
    private static readonly TimeSpan s_vectorCreationTime = TimeSpan.FromSeconds(7);

    /// <summary>The maximum number of tables that are processed concurrently.</summary>
    private const int ConcurrentTablesMax = 16;

    /// <summary>
    /// A backfill's progress is stored when it has advanced by at least this many items, and by at least the stored
    /// count divided by <see cref="ProgressDivisor"/>.
    /// </summary>
    private const int ProgressItemsMin = 1000;
    private const int ProgressDivisor = 20;

    private static readonly TimeSpan s_retryPause = TimeSpan.FromMilliseconds(200);

    private bool _hasAdoptedTags;

    /// <summary>Runs until the node stops, then awaits the work in progress.</summary>
    protected override async Task ActAsync()
    {
        Dictionary<uint, Task> working = [];
        try
        {
            while (true)
            {
                Stopping.ThrowIfCancellationRequested(); // awaiting a completed task does not check the token
                Task replaced = view.Replaced;
                RemoveCompleted(working);
                if (catalog.IsLed)
                {
                    _hasAdoptedTags = _hasAdoptedTags || await AdoptTagsAsync();
                    StartWork(working);
                }

                bool isIdle = working.Count == 0 && view.Current.Tables.Unfinished.Count == 0;
                Task next = isIdle ? replaced
                    : Task.WhenAny(
                        [replaced, Task.Delay(s_retryPause, parts.Time, Stopping).OnContext(), .. working.Values]);
                await next.WaitAsync(Stopping);
            }
        }
        finally
        {
            await Task.WhenAll(working.Values);
        }
    }

    /// <summary>An earlier version has stored the tag for consistent indexes without following it.</summary>
    private async Task<bool> AdoptTagsAsync()
    {
        bool isDone = view.Current.Map is not null;
        foreach (TableEntry table in view.Current.Tables)
        {
            isDone &= !ConsistentIndexRules.IsBehindTag(table.Definition)
                || await DecideAsync(table.Definition, edit => ConsistentIndexRules.AdoptTag(edit, table.Schema.Name));
        }

        return isDone;
    }

    /// <summary>Starts one task for each table, so that a table that has to wait does not delay the others.</summary>
    private void StartWork(Dictionary<uint, Task> working)
    {
        foreach (TableEntry table in view.Current.Tables.Unfinished)
        {
            if (working.Count < ConcurrentTablesMax && !working.ContainsKey(table.Definition.Id))
            {
                working.Add(table.Definition.Id, WorkAsync(table.Definition));
            }
        }
    }

    private static void RemoveCompleted(Dictionary<uint, Task> working)
    {
        foreach (uint table in working.Keys.ToArray())
        {
            if (working[table].IsCompleted)
            {
                working.Remove(table);
            }
        }
    }

    /// <summary>Never throws: an exception stops the node instead.</summary>
    private async Task WorkAsync(TableDefinition table)
    {
        try
        {
            if (!await FinishAsync(table))
            {
                await Task.Delay(s_retryPause, parts.Time, Stopping);
            }
        }
        catch (OperationCanceledException) when (Stopping.IsCancellationRequested)
        {
            // Stopping.
        }
        catch (Exception fault)
        {
            parts.Failed(fault);
        }
    }

    private Task<bool> FinishAsync(TableDefinition table)
    {
        if (table.Status == TableStatus.Deleting)
        {
            return DropAsync(table);
        }

        if (KinesisFacts.Unchecked(table) is { } destination)
        {
            return CheckKinesisStreamAsync(table, destination);
        }

        return TableFacts.IsSchemaUnfinished(table) ? ActivateAsync(table) : FinishIndexesAsync(table);
    }

    private async Task<bool> CheckKinesisStreamAsync(TableDefinition table, KinesisDestination destination)
    {
        string? problem = await parts.Groups.Kinesis.Endpoint.CheckAsync(destination.StreamArn, Stopping);
        return await DecideAsync(table, edit => KinesisRules.NoteCheck(edit, table, problem));
    }

    private async Task<bool> ActivateAsync(TableDefinition table)
        => await SendSchemaAsync(table, dropped: false)
            && !table.GlobalIndexes.Any(index => StaysInPhase(index, s_vectorAllocationTime))
            && await DecideAsync(table, edit => TableRules.Activate(edit, table));

    private async Task<bool> DropAsync(TableDefinition table)
    {
        if (!MayDrop(table, table.Id) || !await SendSchemaAsync(table, dropped: true))
        {
            return false;
        }

        foreach (GlobalIndexDefinition index in table.GlobalIndexes)
        {
            if (!await DropEntriesAsync(table, index))
            {
                return false;
            }
        }

        return await DecideAsync(table, edit => TableRules.Remove(edit, table));
    }

    /// <summary>Completes the backfill or deletion of GSIs, once all groups have the latest schema.</summary>
    private async Task<bool> FinishIndexesAsync(TableDefinition table)
    {
        bool finished = table.ConsistentIndexes?.Phase != ConsistencyPhase.Draining || await DrainAsync(table);
        foreach (GlobalIndexDefinition index in table.GlobalIndexes)
        {
            finished &= index.Status switch
            {
                IndexStatus.Deleting => await RemoveIndexAsync(table, index),
                IndexStatus.Creating => await SettleIndexAsync(table, index),
                _ => true,
            };
        }

        return finished;
    }

    /// <summary>Consistent reads begin when the GSIs have the changes of all writes that did not wait.</summary>
    private async Task<bool> DrainAsync(TableDefinition table)
    {
        uint since = table.ConsistentIndexes.SinceVersion;
        BackfillResponse[] responses = await AskAllAsync((group, epoch)
            => new BackfillRequest { Group = group, RangeEpoch = epoch, Table = table.Id, DeliveredBefore = since });
        return responses.All(static response => response is { Error: null, Finished: true })
            && await DecideAsync(table, edit => ConsistentIndexRules.EndDraining(edit, table));
    }

    /// <summary>Every group has applied the schema without the index, so nothing writes to it any more.</summary>
    private async Task<bool> RemoveIndexAsync(TableDefinition table, GlobalIndexDefinition index)
        => await DropEntriesAsync(table, index)
            && await DecideAsync(table, edit => IndexRules.RemoveIndex(edit, table, index.Id));

    private async Task<bool> SettleIndexAsync(TableDefinition table, GlobalIndexDefinition index)
    {
        BackfillResponse[] responses = await AskAllAsync((group, epoch)
            => new BackfillRequest { Group = group, RangeEpoch = epoch, Table = table.Id, Index = index.Id });
        if (responses.All(static response => response is { Error: null, Finished: true }))
        {
            return !StaysInPhase(index, s_vectorCreationTime)
                && await DecideAsync(table, edit => IndexRules.SettleIndex(edit, table, index.Id));
        }

        long items = responses.Sum(static response => (long)response.Items);
        if (items >= index.BackfilledItems + Math.Max(ProgressItemsMin, index.BackfilledItems / ProgressDivisor))
        {
            await DecideAsync(table, edit => IndexRules.NoteBackfill(edit, table, index.Id, items));
        }

        return false;
    }

    private bool StaysInPhase(GlobalIndexDefinition index, TimeSpan phaseEnd)
        => VectorIndexRules.StaysInPhase(index, phaseEnd, parts.Time.GetUtcNow());

    /// <summary>An index is dropped like a table, under its own id.</summary>
    private async Task<bool> DropEntriesAsync(TableDefinition table, GlobalIndexDefinition index)
        => MayDrop(table, index.Id) && await SendSchemaAsync(
            new TableDefinition { Id = index.Id, Version = 1, Name = $"{table.Name}/index/{index.Name}" },
            dropped: true);

    /// <param name="id">That of the table, or of one of its GSIs.</param>
    private bool MayDrop(TableDefinition table, uint id) => events.Allows(
        view.Current.Find(table.Id)?.Definition is not { } now
            || now is { Status: TableStatus.Deleting, RecoveryWindow: null }
            || (id != now.Id && !now.GlobalIndexes.Any(one => one.Id == id && one.Status != IndexStatus.Deleting)),
        $"drop the keys with id {id} of table {table.Name}", "only a deleted and released table or index is dropped");

    private async Task<bool> SendSchemaAsync(TableDefinition table, bool dropped)
    {
        SchemaResponse[] responses = await AskAllAsync((group, epoch)
            => new SchemaRequest { Group = group, RangeEpoch = epoch, Table = table, Dropped = dropped });
        if (responses.FirstOrDefault(response => response.Error is not null) is { Error: { } error })
        {
            events.TableChangeDelayed(table.Name, table.Status.ToString(), $"{error.Fate} {error.Type}");
            return false;
        }

        return true;
    }

    /// <summary>A group that has split rejects its request, so responses without errors cover the ring (hazard E18).
    /// </summary>
    private Task<TAnswer[]> AskAllAsync<TAnswer>(Func<uint, ulong, IGroupRequest<TAnswer>> request)
        where TAnswer : class, IGroupAnswer, new()
        => Task.WhenAll(view.Current.Map!.Owners // there is a table
            .Select(one => cluster.AskAsync(request(one.Group, one.Epoch), Stopping).AsTask()));

    private async Task<bool> DecideAsync(TableDefinition table, Action<CatalogEdit> change)
    {
        CatalogAnswer result = await catalog.DecideAsync(
            (edit, _, _) =>
            {
                change(edit);
                return new CatalogResponse();
            },
            table.CalculateSize(),
            Stopping);
        return result.Error is null;
    }
}
