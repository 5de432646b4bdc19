using DynaCluster.Model.Errors;
using DynaCluster.Node.Items;
using DynaCluster.Node.Recovery;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;
using Google.Protobuf;

namespace DynaCluster.Node.Transactions;

/// <summary>
/// Applies or discards a prepared transaction, and releases its locks. Nothing is rejected any more, because the limits
/// were checked when it was prepared. Index entries and change records are computed now, under the current schema, so
/// they can be far larger than they were then. In that case one write applies only the first items and stores the rest
/// as the prepared record, from which this or any later leader continues.
/// </summary>
/// <param name="tables">The tables that the transaction writes to, with the group's current schema versions.</param>
internal sealed class SettleWrite(SettleRequest request, TableVersion[] tables) : GroupWrite<SettleResponse>
{
    private GroupSchemas? _schemas;
    private PreparedAttempt? _settled;
    private PreparedTransaction? _remainder;

    public override TableVersion Table => tables.FirstOrDefault();

    public override ReadOnlySpan<TableVersion> OtherTables => tables.Length > 1 ? tables.AsSpan(1) : default;

    public override int Bytes => sizeof(ulong);

    public override bool RespondsEarly => true;

    public override bool EndsTransaction => true;

    /// <returns>A response without an error only when no item of the transaction is left in this group.</returns>
    public static async Task<SettleResponse> SubmitAsync(GroupCore core, SettleRequest request)
    {
        while (true) // each write applies at least one item
        {
            SettleWrite write = new(request, TablesOf(core, request));
            SettleResponse response = await core.Sequencer.SubmitAsync(write);
            if (response.Error is not null || write._remainder is null)
            {
                response.AwaitsIndexes = request.Tables.Any(table => core.Schemas.Find(table)?.WaitsForIndexes == true);
                return response;
            }
        }
    }

    public override void Prefetch(PartitionState state, GroupSchemas schemas) => _schemas = schemas;

    public override void Evaluate(Evaluation evaluation)
    {
        _settled = evaluation.Locks.Find(request.TryId);
        if (_settled is not null)
        {
            if (request.Committed && _settled.Record.Items.Any(IsInUnlistedTable))
            {
                // The attempt was prepared, or this leadership began, after the request's tables were looked up.
                _settled = null;
                Refuse(ApiErrors.NotApplied);
                return;
            }

            evaluation.FollowTime(request.Time);
            evaluation.CommitTime = request.Time;
            if (request is { Committed: true, Time: 0 })
            {
                // A decision in an old data directory lacks the coordinator's time.
                ulong decidedAt = request.DecidedAt != 0 ? request.DecidedAt : _settled.Record.PreparedAt;
                JournalRecords.NoteInexact(evaluation, decidedAt, evaluation.CommitTime);
            }

            _remainder = request.Committed ? Apply(evaluation, _settled.Record) : null;
            byte[] key = LockTable.KeyOf(_settled.Place);
            if (_remainder is null)
            {
                evaluation.Delete(RecordKind.PreparedTransaction, key);
            }
            else
            {
                evaluation.Put(RecordKind.PreparedTransaction, key, _remainder.ToByteArray());
            }
        }

        Decide(new SettleResponse());
    }

    public override void OnAddedToEntry(LeaderEpoch epoch)
    {
        if (_settled is not null && _remainder is not null)
        {
            epoch.Locks.Replace(_settled, _remainder);
        }
        else if (_settled is not null)
        {
            epoch.Locks.Remove(_settled);
        }
    }

    protected override SettleResponse Failure(RequestError error) => new() { Error = error };

    private static TableVersion[] TablesOf(GroupCore core, SettleRequest request)
    {
        IEnumerable<PreparedItem> items = request.Committed
            ? core.Sequencer.Locks?.Find(request.TryId)?.Record.Items ?? []
            : [];
        return [.. items.Where(static item => item.Changes).Select(static item => item.Table)
            .Distinct().Select(core.State.FindTable).OfType<GroupTable>()
            .Select(static table => new TableVersion(table.Id, table.Version))];
    }

    /// <summary>Stages items until their effects and the items that are left exceed the size that a transaction may
    /// have. The entry therefore exceeds that size by the effects of one item at most.</summary>
    /// <returns>The record of the items that are left, or null if all are staged.</returns>
    private PreparedTransaction? Apply(Evaluation evaluation, PreparedTransaction record)
    {
        PreparedItem[] items = [.. record.Items.Where(static item => item.Changes)];
        int bytesLeft = items.Sum(static item => item.CalculateSize());
        for (int done = 1; done <= items.Length; done++)
        {
            StageItem(evaluation, items[done - 1]);
            bytesLeft -= items[done - 1].CalculateSize();
            if (done < items.Length && evaluation.StagedBytes + bytesLeft > evaluation.Sizes.TransactionBytes)
            {
                PreparedTransaction remainder = record.Clone();
                remainder.Items.Clear();
                remainder.Items.Add(items[done..]);
                return remainder;
            }
        }

        return null;
    }

    private bool IsInUnlistedTable(PreparedItem item)
        => item.Changes && _schemas?.Find(item.Table) is not null && !tables.Any(one => one.Table == item.Table);

    private void StageItem(Evaluation evaluation, PreparedItem item)
    {
        TableVersion table = Array.Find(tables, one => one.Table == item.Table);
        if (table == default || _schemas?.Find(item.Table) is not { } schema)
        {
            return; // the table was dropped meanwhile
        }

        evaluation.SwitchTable(table, schema);
        ItemVersion replaced = evaluation.ReadVersion(item.Key.Span, default);
        ItemImages images = new(item.Key.ToByteArray(), replaced.Item, item.Item.Memory);
        if (images.Before.IsEmpty && images.After.IsEmpty)
        {
            ItemEffects.StageAbsentDelete(evaluation, replaced, images);
            return;
        }

        WriteResponse sizes = new() { SizeBefore = (uint)replaced.Size, SizeAfter = ItemEffects.SizeOf(images.After) };
        _ = ItemEffects.Stage(evaluation, replaced, images, collectionMetrics: false, sizes);
    }
}
