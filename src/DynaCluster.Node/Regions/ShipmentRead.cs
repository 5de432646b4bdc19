using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Time;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using Google.Protobuf;

namespace DynaCluster.Node.Regions;

/// <summary>
/// Reads a table's next shipment to a region from the group's applied state: changes that the group has accepted, in
/// log order, and the data that existed before them.
/// </summary>
internal sealed class ShipmentRead(PartitionState state, TableSchema schema, DestinationSchema destination)
{
    /// <summary>The bytes that are scanned for one response, including those that need not be sent.</summary>
    internal const int ShipmentLookedBytesMax = 8 * Limits.ShipmentBytesMax;

    private readonly ShipmentResponse _response = new();
    private readonly Dictionary<ByteString, VersionedItem> _changed = [];
    private ShippingPlace _next = new();
    private long _bytes;

    /// <summary>Whether the read reached the end of the change log.</summary>
    public bool IsAtEnd { get; private set; }

    public ShipmentResponse Read(ShippingPlace from, ShipmentRequest request)
    {
        _next = from.Clone();
        _response.Next = _next;
        long bytesMax = request.MaxBytes == 0 ? Limits.ShipmentBytesMax : Math.Min(
            request.MaxBytes, Limits.ShipmentBytesMax);
        bool copies = request.MayCopy && !from.Copied;
        ReadLog(copies ? bytesMax / 2 : bytesMax); // share the budget, so that neither changes nor copying starves
        if (copies)
        {
            Copy(
                Math.Max(bytesMax, _bytes + (bytesMax / 2)),
                request.HasCopyHighHash ? request.CopyHighHash : ulong.MaxValue);
        }

        return _response;
    }

    private void ReadLog(long bytesMax)
    {
        // Read the applied index first, so that the reads below see every change before the end.
        var end = new ChangeOffset(state.AppliedIndex + 1, 0);
        ChangeOffset from = ShippingPositions.LogOf(_next);
        IsAtEnd = true;
        if (from >= end)
        {
            return;
        }

        if (state.NewestChangeOf(schema.Id) is not { } newest || newest >= from)
        {
            using IStorageCursor cursor = state.OpenCursor(
                ColumnFamily.Changes, from.Key(schema.Id), end.Key(schema.Id), reverse: false);
            for (long scanned = 0; cursor.MoveNext(); scanned += cursor.Value.Length)
            {
                if (_bytes >= bytesMax || scanned >= ShipmentLookedBytesMax)
                {
                    IsAtEnd = false;
                    end = ChangeOffset.OfKey(cursor.Key);
                    break;
                }

                Add(new ChangeRecord(cursor.Value));
                _next.PassedBytes += (ulong)ChangeRecord.BacklogBytes(cursor.Value);
            }
        }

        _next.Log = ChangePositions.Of(end);
    }

    private void Add(ChangeRecord record)
    {
        if (!ChangeRecord.IsForRegions(record.Flags))
        {
            return;
        }

        _next.PassedChanges++;
        byte[] storageKey = ItemExtracts.StorageKey(schema, record.Keyed);
        if (!state.Meta.Owns(storageKey))
        {
            return; // the other half of a split has the change too, and ships it
        }

        if (_response.OldestAtMs == 0)
        {
            _response.OldestAtMs = HybridTime.Milliseconds(record.CommittedAt);
        }

        ByteString key = UnsafeByteOperations.UnsafeWrap(storageKey.AsMemory(sizeof(uint)));
        if (schema.OwnerEpoch != 0)
        {
            // The stream of a mirror has every version (hazard G6).
            Add(key, record.Stamp, record.NewImage.Encoded).Expired = (record.Flags & ChangeFlags.Expired) != 0;
            return;
        }

        if (_changed.TryGetValue(key, out VersionedItem? earlier))
        {
            _bytes += record.NewImage.Encoded.Length - earlier.Item.Length;
            Set(earlier, record.Stamp, record.NewImage.Encoded); // the later version would win in the region anyway
            return;
        }

        _changed.Add(key, Add(key, record.Stamp, record.NewImage.Encoded));
    }

    private void Copy(long bytesMax, ulong highHash)
    {
        // Start after the last copied key. Appending a zero byte gives the smallest key that is greater.
        byte[] low = _next.CopiedTo.IsEmpty ? [] : [.. _next.CopiedTo.Span, 0];
        using var walk = new VersionWalk(state, schema.Id, low, highHash);
        bool moved = false;
        for (long scanned = 0;
             _bytes < bytesMax && scanned < ShipmentLookedBytesMax;
             scanned += walk.Key.Length + walk.Item.Length) // a tombstone has only a key
        {
            if (!walk.MoveNext())
            {
                FinishCopyRange(highHash);
                return;
            }

            moved = true;
            _next.CopiedItems += walk.IsTombstone ? 0UL : 1;
            if (IsCopied(walk.Stamp))
            {
                Add(ByteString.CopyFrom(walk.Key), walk.Stamp, walk.Item);
            }
        }

        if (moved)
        {
            _next.CopiedTo = ByteString.CopyFrom(walk.Key);
        }
    }

    private void FinishCopyRange(ulong highHash)
    {
        if (highHash == ulong.MaxValue)
        {
            _next.Copied = true;
            _next.CopiedTo = ByteString.Empty;
            return;
        }

        byte[] edge = KeyCodec.HashPrefix(highHash + 1);
        if (_next.CopiedTo.Span.SequenceCompareTo(edge) < 0)
        {
            _next.CopiedTo = ByteString.CopyFrom(edge);
        }
    }

    /// <summary>
    /// Whether this region copies the version. The other replicas copy what they wrote themselves. Versions from a
    /// region that is no longer a replica are copied by every region that has them, as are TTL deletes, which belong to
    /// no region.
    /// </summary>
    private bool IsCopied(VersionStamp stamp)
    {
        if (destination.Copied != CopiedItems.WrittenHere)
        {
            return true;
        }

        foreach (DestinationSchema other in schema.Replication?.Destinations ?? [])
        {
            if (other.Region == stamp.Region && other.Copied == CopiedItems.None)
            {
                return false;
            }
        }

        return true;
    }

    private VersionedItem Add(ByteString key, VersionStamp stamp, ReadOnlySpan<byte> item)
    {
        VersionedItem version = new() { Key = key };
        Set(version, stamp, item);
        _response.Changes.Add(version);
        _bytes += key.Length + item.Length;
        return version;
    }

    private static void Set(VersionedItem version, VersionStamp stamp, ReadOnlySpan<byte> item)
    {
        version.Item = item.IsEmpty ? ByteString.Empty : ByteString.CopyFrom(item);
        version.Time = stamp.Time;
        version.Region = stamp.Region;
    }
}
