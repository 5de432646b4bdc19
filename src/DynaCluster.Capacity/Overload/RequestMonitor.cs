using DynaCluster.Capacity.HotKeys;
using DynaCluster.Capacity.Metering;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Keys;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Capacity.Overload;

/// <summary>
/// Sees the clients' reads and writes at the node that serves them. It sheds those of other routers while the node is
/// overloaded, enforces the limits of key ranges, and samples keys. Thread-safe.
/// </summary>
public sealed class RequestMonitor(TableMeters meters, HotKeyTracker keys)
{
    /// <summary>What a request costs in addition to its units, in half units.</summary>
    internal const int RequestLoad = 2;

    /// <summary>A search consumes no units, and reads codes far faster than a Scan reads items.</summary>
    private const int SearchBytesPerLoad = 128 * 1024;

    private readonly KeyRangeLimiter _ranges = new(meters);

    /// <summary>For a request of another node's router, before any work is done for it.</summary>
    /// <returns>Null if it may be served.</returns>
    public Throttle? Shed(IGroupRequest request)
        => request is { IsSheddable: true, Target.Table: var table } && meters.Find(table) is { IsShed: true }
            ? new Throttle(ThrottleCause.Overload, table)
            : null;

    /// <summary>Counts the work for another node's router towards the table's share of this node.</summary>
    public void NoteRemote(IGroupRequest request, IGroupAnswer answer)
    {
        if (request is { IsSheddable: true, Target.Table: var table } && meters.Find(table) is { } meter)
        {
            long bytes = answer is RangeResponse range ? (long)range.ScannedBytes : answer.ValueBytes;
            meter.Of(0).Cells.Add(Slots.RemoteLoad, RequestLoad + (bytes / 4096) + (request.ValueBytes / 512));
        }
    }

    /// <returns>Null unless strict mode finds that a key range of the request has no capacity left.</returns>
    public Throttle? Admit(IGroupRequest request) => request switch
    {
        { IsSheddable: false } => null,
        GetRequest get => Admit(get.Target, 0, get.Key, isWrite: false),
        WriteRequest write => Admit(write.Target, 0, write.Key, isWrite: true),
        RangeRequest range => Admit(range.Target, range.Index, StartOf(range), isWrite: false),
        TransactRequest transaction => transaction.Actions
            .Select(one => one.IsThrottled ? null : Admit(one.Target, 0, one.Key, isWrite: true))
            .FirstOrDefault(static one => one is not null),
        TransactReadRequest read => read.Items.Select(one => Admit(one.Target, 0, one.Key, isWrite: false))
            .FirstOrDefault(static one => one is not null),
        _ => null,
    };

    public void NoteServed(IGroupRequest request, IGroupAnswer answer)
    {
        if (answer.Error is { Fate: RequestFate.NotApplied } or { Throttle: not null })
        {
            return;
        }

        switch (request, answer)
        {
            case (GetRequest get, GetResponse item):
                Note(get.Target, get.Key, isWrite: false, ReadUnits(item.Size, get.Consistent));
                break;
            case (WriteRequest write, WriteResponse written):
                Note(write.Target, write.Key, isWrite: true, WriteUnits(written));
                break;
            case (RangeRequest range, RangeResponse page):
                NoteRange(range, ReadUnits((long)page.ScannedBytes, range.Consistent));
                break;
            case (VectorSearchRequest search, VectorSearchResponse found)
                when meters.Find(search.Target.Table) is { } searched:
                searched.Of(0).Cells.Add(Slots.RemoteLoad, (long)found.ScannedBytes / SearchBytesPerLoad);
                break;
            case (TransactRequest { Step: not TransactStep.Look } transaction, TransactResponse done)
                when done.Verdict is TransactVerdict.Done or TransactVerdict.Refused:
                foreach ((WriteRequest action, WriteResponse result) in
                    transaction.Actions.Zip(done.Actions).Where(static one => !one.First.IsThrottled))
                {
                    Note(action.Target, action.Key, isWrite: true, 2 * WriteUnits(result));
                }

                break;
            case (TransactReadRequest { Seen: 0 } read, TransactReadResponse items):
                foreach ((GetRequest get, GetResponse item) in read.Items.Zip(items.Items))
                {
                    Note(get.Target, get.Key, isWrite: false, 2 * ReadUnits(item.Size, isConsistent: true));
                }

                break;
            case (IndexBatchRequest batch, _) when meters.Find(batch.Table) is { } meter:
                foreach (IndexEntryChange change in batch.Changes)
                {
                    keys.Note(meter, change.Index, change.Key.Memory, isWhole: true);
                }

                break;
        }
    }

    private static ByteString StartOf(RangeRequest range) => range.After.IsEmpty ? range.Low : range.After;

    private static double ReadUnits(long bytes, bool isConsistent) => CapacityUnits.OfPage(bytes, isConsistent);

    private static double WriteUnits(WriteResponse written)
        => CapacityUnits.OfWrite(written.SizeBefore, written.SizeAfter);

    private Throttle? Admit(Target target, uint index, ByteString key, bool isWrite)
        => meters.Find(target.Table) is { Mode: ThroughputMode.Strict } meter && !Charge(meter, index, key, isWrite, 0)
            ? new Throttle(ThrottleCause.KeyRange, target.Table, meter.Of(index).IndexName.Length > 0 ? index : 0)
            : null;

    private bool Charge(TableMeter meter, uint index, ByteString key, bool isWrite, double units)
        => meter.Mode != ThroughputMode.Strict || key.Length < StorageKeyParts.HeadLength(index)
            || _ranges.Charge(meter.Of(index), StorageKeyParts.HashOf(key.Span, index), isWrite, units);

    private void Note(Target target, ByteString key, bool isWrite, double units)
    {
        if (meters.Find(target.Table) is { } meter)
        {
            Charge(meter, 0, key, isWrite, units);
            keys.Note(meter, 0, key.Memory, isWhole: true);
        }
    }

    private void NoteRange(RangeRequest range, double units)
    {
        if (meters.Find(range.Target.Table) is { } meter)
        {
            Charge(meter, range.Index, StartOf(range), isWrite: false, units);
            if (KeyCodec.HaveSameHash(range.Low.Span, range.High.Span)) // a Scan has no key
            {
                keys.Note(meter, range.Index, range.Low.Memory, isWhole: false);
            }
        }
    }
}
