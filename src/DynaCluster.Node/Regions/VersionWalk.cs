using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Time;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Regions;

/// <summary>
/// Iterates over a snapshot of a table's items and tombstones, merged in key order. Spans are valid until the next
/// move.
/// </summary>
internal sealed class VersionWalk : IDisposable
{
    private readonly IStorageCursor _items;
    private readonly IStorageCursor _tombstones;
    private bool _begun;
    private bool _hasItem;
    private bool _hasTombstone;

    /// <param name="low">The inclusive lower bound: a storage key without the table id, or a prefix of one. If empty,
    /// the scan starts at the first key.</param>
    /// <param name="highHash">The inclusive upper bound of the hashes.</param>
    public VersionWalk(PartitionState state, uint table, ReadOnlySpan<byte> low, ulong highHash)
    {
        byte[] edge = highHash == ulong.MaxValue ? [] : KeyCodec.HashPrefix(highHash + 1);
        (_items, _tombstones) = state.OpenCursors(
            new StateRange(
                ColumnFamily.Items,
                [.. KeyCodec.HashEdge(table, 0).AsSpan(0, sizeof(uint)), .. low],
                edge.Length == 0 ? KeyCodec.TableEnd(table) : KeyCodec.HashEdge(table, highHash + 1)),
            new StateRange(
                ColumnFamily.LocalIndex,
                TombstoneKeys.Edge(table, low),
                edge.Length == 0 ? TombstoneKeys.End(table) : TombstoneKeys.Edge(table, edge)));
    }

    public bool IsTombstone { get; private set; }

    /// <summary>The item's storage key without the table id.</summary>
    public ReadOnlySpan<byte> Key => IsTombstone ? TombstoneKey() : ItemKey();

    public VersionStamp Stamp => ItemHeader.Read(Current.Value).Stamp;

    /// <summary>The encoded item; empty for a tombstone.</summary>
    public ReadOnlySpan<byte> Item => ItemHeader.ItemOf(Current.Value);

    private IStorageCursor Current => IsTombstone ? _tombstones : _items;

    public bool MoveNext()
    {
        if (!_begun || !IsTombstone)
        {
            _hasItem = _items.MoveNext();
        }

        if (!_begun || IsTombstone)
        {
            _hasTombstone = _tombstones.MoveNext();
        }

        _begun = true;
        IsTombstone = _hasTombstone && (!_hasItem || TombstoneKey().SequenceCompareTo(ItemKey()) < 0);
        return _hasItem || _hasTombstone;
    }

    public void Dispose()
    {
        _items.Dispose();
        _tombstones.Dispose();
    }

    private ReadOnlySpan<byte> ItemKey() => _items.Key[sizeof(uint)..];

    private ReadOnlySpan<byte> TombstoneKey() => TombstoneKeys.RestOf(_tombstones.Key);
}
