using DynaCluster.Expressions;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Disks;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using Google.Protobuf;

namespace DynaCluster.Node.Transactions;

/// <summary>
/// Reads several items of this group as of all earlier writes, including those in flight. Changes nothing, and responds
/// once everything that it read is committed and certain to apply.
/// </summary>
internal sealed class TransactRead(TransactReadRequest request) : GroupWrite<TransactReadResponse>
{
    private readonly List<Prefetched> _prefetched = [];
    private GroupSchemas? _schemas;
    private int _prefetchedBytes;

    public override TableVersion Table => new(request.Target.Table, request.Target.SchemaVersion);

    public override ulong RangeEpoch => request.Target.RangeEpoch;

    public override int Bytes { get; } = request.CalculateSize();

    public override bool RespondsEarly => true;

    public override bool IsCharged => true;

    /// <summary>Ensures that the reported log position precedes all writes that this read does not see.</summary>
    public override bool BeginsEntry => true;

    public override int PrefetchedBytes => _prefetchedBytes;

    public override void Prefetch(PartitionState state, GroupSchemas schemas)
    {
        _schemas = schemas;
        _prefetched.Clear();
        long tag = state.AppliedIndex;
        int bytes = 0;
        foreach (GetRequest item in request.Items)
        {
            ReadPool.NoteResultSize(bytes);

            // Items beyond the size limit are not prefetched. They are needed only if earlier items have shrunk.
            PooledValue? found = bytes > Limits.TransactionBytesMax ? null : state.Rows.Read(item.Key.Span);
            _prefetched.Add(bytes > Limits.TransactionBytesMax ? default : new Prefetched(tag, found));
            bytes += found?.Memory.Length ?? 0;
            if (bytes > Limits.KeptBufferBytesMax && !TryHold(bytes))
            {
                break;
            }
        }

        _prefetchedBytes = bytes;
    }

    /// <summary>Its router would retry while it holds the items of other groups.</summary>
    public override void EndWithoutMemory() => EndThrottled();

    public override void Evaluate(Evaluation evaluation)
    {
        TransactReadResponse response = new() { Seen = evaluation.NextIndex - 1 };
        long bytes = 0;
        for (int i = 0; i < _prefetched.Count && bytes <= Limits.TransactionBytesMax; i++)
        {
            ReadOnlySpan<byte> key = request.Items[i].Key.Span;
            response.Changed |= request.Seen == 0 || evaluation.HasItemChanged(key, request.Seen);
            if (evaluation.Locks.IsChanging(key))
            {
                response.Locked.Add((uint)i);
            }

            ItemVersion version = evaluation.ReadItem(key, _prefetched[i]);
            bytes += version.Size;
            response.Items.Add(ResponseOf(version, request.Items[i]));
        }

        foreach (Prefetched found in _prefetched)
        {
            found.Value?.Dispose(); // the response holds copies
        }

        if (request.Items.Any(item => _schemas?.Find(item.Target.Table) is { IsClosed: true }))
        {
            Refuse(ApiErrors.NotOwner);
        }
        else if (bytes > Limits.TransactionBytesMax)
        {
            Refuse(ApiErrors.TransactionReadsTooMuch);
        }
        else
        {
            Decide(response);
        }
    }

    protected override TransactReadResponse Failure(RequestError error) => new() { Error = error };

    private GetResponse ResponseOf(in ItemVersion version, GetRequest get)
    {
        if (version.Item.IsEmpty)
        {
            return new GetResponse();
        }

        int size = BilledSize.OfRead(_schemas?.Find(get.Target.Table), new MapView(version.Item.Span), version.Size);
        GetResponse response = new() { Found = true, Size = (uint)size, UnbilledBytes = version.Size - size };
        if (get.Projection.IsEmpty)
        {
            response.Item = ByteString.CopyFrom(version.Item.Span);
            return response;
        }

        using ItemWriter writer = new(version.Item.Length);
        ProjectionEvaluator.Project(get.Projection.Span, new MapView(version.Item.Span), writer);
        response.Item = ByteString.CopyFrom(writer.Written);
        return response;
    }
}
