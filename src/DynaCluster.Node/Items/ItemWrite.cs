using System.Runtime.InteropServices;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using Google.Protobuf;

namespace DynaCluster.Node.Items;

/// <summary>
/// A write of one item: evaluates the condition, builds the new image, then stages the effects derived from the old and
/// new images.
/// </summary>
internal abstract class ItemWrite(WriteRequest request) : GroupWrite<WriteResponse>
{
    /// <summary>The bytes that a write counts in the queue in addition to its request's data.</summary>
    private const int OverheadBytes = 128;

    private readonly byte[] _key = ArrayOf(request.Key);
    private PrefetchedVersion _replaced;
    private ItemCondition _condition = new(request.Condition);
    private ReadOnlyMemory<byte> _after;
    private bool _isChange;

    public override TableVersion Table => new(request.Target.Table, request.Target.SchemaVersion);

    public override ulong RangeEpoch => request.Target.RangeEpoch;

    public override bool IsFromClient => true;

    public override bool IsOwnedBy(GroupMeta group) => group.Owns(request.Key.Span);

    public override int Bytes
        => OverheadBytes + request.Key.Length + request.Item.Length + request.Condition.Length + request.Update.Length;

    public override bool RespondsEarly => true;

    public override int PrefetchedBytes => _replaced.Item.Value?.Length ?? 0;

    public override bool AddsChanges => true;

    /// <summary>Returns the pending change for a prepared transaction. Valid after a successful evaluation.</summary>
    public PreparedItem ToPrepared() => new()
    {
        Table = Table.Table,
        Key = Wrap(_key),
        Item = _isChange ? Wrap(_after) : ByteString.Empty,
        Changes = _isChange,
    };

    protected WriteRequest Request => request;

    public static ItemWrite Of(WriteRequest request) => request.Kind switch
    {
        WriteKind.Put => new PutItemWrite(request),
        WriteKind.Update => new UpdateItemWrite(request),
        WriteKind.Delete => new DeleteItemWrite(request),
        WriteKind.Check => new CheckItemWrite(request),
        _ => throw new InvariantBrokenException("a write has one of the known kinds"),
    };

    public override void Prefetch(PartitionState state, GroupSchemas schemas)
    {
        _replaced = PrefetchedVersion.Read(state, schemas, _key);
        if (_replaced.Item.Value is { } stored)
        {
            _condition.Prefetch(stored.Memory);
        }

        if (request.BulkPosition is not null) // load the receipt into the cache
        {
            state.Read(ColumnFamily.LocalIndex, BulkReceipts.KeyOf(_key))?.Dispose();
        }
    }

    public override void Prepare() => _condition.EvaluatePending();

    public override void Evaluate(Evaluation evaluation)
    {
        ItemVersion replaced = evaluation.ReadVersion(_key, _replaced);
        if (_condition.IsOpen(replaced))
        {
            evaluation.IsPostponed = true;
            return;
        }

        var response = new WriteResponse { SizeBefore = (uint)replaced.Size };
        Evaluate(evaluation, replaced, response);
        if (!evaluation.Schema.Vectors.IsEmpty)
        {
            ItemEffects.Bill(evaluation.Schema, replaced.Item, _isChange ? _after : replaced.Item, response);
        }

        Decide(response);
        if (request.Returned != ReturnedImage.AllOld && !request.OldItemOnFailedCondition)
        {
            _replaced.Dispose(); // the response does not refer to this memory
        }

        _replaced = default;
    }

    private void Evaluate(Evaluation evaluation, ItemVersion replaced, WriteResponse response)
    {
        ReadOnlyMemory<byte> before = replaced.Item;
        if (request.IsThrottled)
        {
            Fail(response, ApiErrors.Throttled(new Throttle(ThrottleCause.Provisioned, Table.Table)));
            return;
        }

        bool isLocked = request.Kind == WriteKind.Check
            ? evaluation.Locks.BlocksRead(_key)
            : evaluation.Locks.BlocksWrite(_key);
        if (isLocked)
        {
            Fail(response, ApiErrors.TransactionConflict);
            return;
        }

        bool waits = evaluation.Schema.WaitsForIndexes && !request.IsEventual && request.Kind != WriteKind.Check;
        if (waits && evaluation.Deliveries.IsStuck(Table.Table, _key))
        {
            Fail(response, ApiErrors.EarlierWriteUndelivered);
            return;
        }

        if (request.BulkPosition is { } position && !MayWriteRecord(evaluation, position, replaced, response))
        {
            return;
        }

        if (!_condition.Holds(replaced) && !IsRepetition(replaced))
        {
            Fail(response, ApiErrors.ConditionalCheckFailed(request.OldItemOnFailedCondition ? before : default));
            response.AwaitsIndexes = waits; // the cause may be an earlier attempt of this write (hazard N1)
            return;
        }

        _isChange = false;
        if (request.Kind == WriteKind.Check)
        {
            response.SizeAfter = response.SizeBefore;
            return;
        }

        if (TryMakeImage(evaluation, before, out ReadOnlyMemory<byte> after) is { } rejection)
        {
            Fail(response, rejection);
            return;
        }

        response.AwaitsIndexes = waits;
        response.SizeAfter = ItemEffects.SizeOf(after);
        Stage(evaluation, replaced, new ItemImages(_key, before, after), response);
    }

    private void Stage(Evaluation evaluation, in ItemVersion replaced, in ItemImages images, WriteResponse response)
    {
        (ReadOnlyMemory<byte> before, ReadOnlyMemory<byte> after) = (images.Before, images.After);
        if (before.IsEmpty && after.IsEmpty)
        {
            _after = default;
            _isChange = request.Kind == WriteKind.Delete && ItemEffects.StageAbsentDelete(evaluation, replaced, images);
            if (_isChange && evaluation.Disk.LacksSpace)
            {
                evaluation.Discard();
                _isChange = false;
                Fail(response, ApiErrors.DeleteFreesNothing);
                return;
            }

            SecondaryState.Measure(evaluation, request.Item.Span, request.CollectionMetrics ? response : null);
            return;
        }

        if ((ItemEffects.Stage(evaluation, replaced, images, request.CollectionMetrics, response)
            ?? CheckIndexCapacity(response) ?? CheckIndexGroups(evaluation, images, response)) is { } error)
        {
            evaluation.Discard();
            bool isTooLarge = request.Kind == WriteKind.Update && error == ApiErrors.ItemTooLarge();
            Fail(response, isTooLarge ? ApiErrors.ItemToUpdateTooLarge() : error);
            return;
        }

        if (request.BulkPosition is { } position)
        {
            BulkReceipts.Stage(evaluation, _key, position);
        }

        _isChange = true;
        _after = after;
        response.Attributes = Wrap(Returned(evaluation, before, after));
    }

    /// <summary>Builds the new image, or returns the error that rejects the write.</summary>
    /// <param name="before">Empty if the item does not exist.</param>
    /// <param name="after">Empty if the item does not exist afterwards. The bytes must never change again.</param>
    protected abstract ApiError? TryMakeImage(
        Evaluation evaluation, ReadOnlyMemory<byte> before, out ReadOnlyMemory<byte> after);

    /// <summary>Returns the attributes that ReturnValues requests; empty if there are none.</summary>
    protected virtual ReadOnlyMemory<byte> Returned(
        Evaluation evaluation, ReadOnlyMemory<byte> before, ReadOnlyMemory<byte> after)
        => request.Returned switch
        {
            ReturnedImage.AllOld => before,
            ReturnedImage.AllNew => after,
            _ => default,
        };

    protected override WriteResponse Failure(RequestError error) => new() { Error = error };

    // Images never change, so messages can refer to them without a copy.
    private static ByteString Wrap(ReadOnlyMemory<byte> bytes) => UnsafeByteOperations.UnsafeWrap(bytes);

    private static byte[] ArrayOf(ByteString bytes)
        => MemoryMarshal.TryGetArray(bytes.Memory, out ArraySegment<byte> whole) && whole.Array is { } array
            && whole.Count == array.Length
                ? array
                : bytes.ToByteArray();

    /// <returns>False if the response is final, and nothing must be written.</returns>
    private bool MayWriteRecord(
        Evaluation evaluation, BulkPosition position, ItemVersion replaced, WriteResponse response)
    {
        if (position.BulkPut != evaluation.Schema.BulkPut)
        {
            Fail(response, ApiErrors.BulkPutEnded);
            return false;
        }

        // A record that comes later in the input replaces this one, unless this one's condition is false.
        ulong? written = BulkReceipts.Read(evaluation, _key);
        if (written == position.Record || (written > position.Record && _condition.Holds(replaced)))
        {
            (_isChange, response.SizeAfter) = (false, ItemEffects.SizeOf(request.Item.Memory));
            return false;
        }

        return true;
    }

    private bool IsRepetition(ItemVersion replaced) => request.RepeatedSince != 0
        && replaced.Stamp.Time >= request.RepeatedSince && replaced.Item.Span.SequenceEqual(request.Item.Span);

    /// <summary>A GSI without write capacity holds back only the writes that change it.</summary>
    private ApiError? CheckIndexCapacity(WriteResponse response)
    {
        for (int i = 0; request.ExhaustedIndexes.Count > 0 && i < response.IndexUnits.Count; i++)
        {
            if (response.IndexUnits[i].Index is var index && request.ExhaustedIndexes.Contains(index))
            {
                return ApiErrors.Throttled(new Throttle(ThrottleCause.Provisioned, Table.Table, index));
            }
        }

        return null;
    }

    private static ApiError? CheckIndexGroups(Evaluation evaluation, in ItemImages images, WriteResponse response)
        => response.AwaitsIndexes && ConsistentIndexWrites.NeedsDownGroup(evaluation, images, response)
            ? ApiErrors.IndexGroupDown
            : null;

    private static void Fail(WriteResponse response, ApiError error)
        => (response.Error, response.AwaitsIndexes) = (RequestErrors.Refused(error), false);
}
