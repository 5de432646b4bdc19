using DynaCluster.Model.Items;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Node.Sequencing;

/// <summary>
/// The effects in flight, layered over the stored state: key → newest value and the batch that writes it. Lookups check
/// the overlay, then the store. Bounded by the in-flight limits. Used only by the sequencer's task.
/// </summary>
internal sealed class Overlay
{
    private readonly Dictionary<byte[], OverlayValue>[] _families;

    public Overlay()
    {
        _families = new Dictionary<byte[], OverlayValue>[(int)ColumnFamily.Catalog + 1];
        for (int i = 0; i < _families.Length; i++)
        {
            _families[i] = new Dictionary<byte[], OverlayValue>(ByteKeyComparer.Instance);
        }
    }

    /// <summary>True when an effect in flight writes the key; the value is null when it deletes it.</summary>
    public bool TryGet(ColumnFamily family, ReadOnlySpan<byte> key, out ReadOnlyMemory<byte>? value)
    {
        bool found = _families[(int)family].GetAlternateLookup<ReadOnlySpan<byte>>()
            .TryGetValue(key, out OverlayValue entry);
        value = entry.Value;
        return found;
    }

    /// <summary>
    /// Like <see cref="TryGet"/>, for an item. If an effect in flight deletes the item, the version is empty.
    /// </summary>
    public bool TryGetItem(ReadOnlySpan<byte> key, out ItemVersion version)
    {
        bool found = _families[(int)ColumnFamily.Items].GetAlternateLookup<ReadOnlySpan<byte>>()
            .TryGetValue(key, out OverlayValue entry);
        version = new ItemVersion(entry.Header.Stamp, entry.Header.Size, entry.Value.GetValueOrDefault());
        return found;
    }

    /// <summary>Whether an effect in flight writes the item, in an entry after this log index.</summary>
    public bool ChangesItemAfter(ReadOnlySpan<byte> key, long index)
        => _families[(int)ColumnFamily.Items].GetAlternateLookup<ReadOnlySpan<byte>>()
                .TryGetValue(key, out OverlayValue entry)
            && (entry.Batch.Position == default || entry.Batch.Position.Index > index);

    /// <param name="header">The item's header, if the value is an item.</param>
    public void Set(
        ColumnFamily family,
        byte[] key,
        ReadOnlyMemory<byte>? value,
        SequencedBatch batch,
        ItemHeader header = default)
        => _families[(int)family][key] = new OverlayValue(value, batch, header);

    /// <summary>Removes a value after its batch was applied, unless a later batch has replaced the value.</summary>
    public void RemoveIfFrom(ColumnFamily family, byte[] key, SequencedBatch batch)
    {
        Dictionary<byte[], OverlayValue> values = _families[(int)family];
        if (values.TryGetValue(key, out OverlayValue entry) && ReferenceEquals(entry.Batch, batch))
        {
            values.Remove(key);
        }
    }

    private readonly record struct OverlayValue(
        ReadOnlyMemory<byte>? Value, SequencedBatch Batch, ItemHeader Header);
}
