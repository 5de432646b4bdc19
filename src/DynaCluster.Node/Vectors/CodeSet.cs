using System.IO.Hashing;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;

namespace DynaCluster.Node.Vectors;

/// <summary>The codes of the entries in one key range, in slices. One task changes it.</summary>
internal sealed class CodeSet(VectorSchema vector, CodeSpace space, VectorMemory memory, int sliceRowsMax) : IDisposable
{
    private const int RowBits = 15;
    private const int FirstSlots = 1024;

    private readonly ItemWriter _filterValues = new(256);

    /// <summary>A hash table with linear probing, from keys to one more than their slice and row.</summary>
    private NativeBuffer _slots = new(memory);
    private int _rows;

    public CodeSpace Space => space;

    /// <summary>Replaced when a slice is added.</summary>
    public CodeSlice[] Slices { get; private set; } = [];

    /// <summary>Whether a new set would be less than half as large.</summary>
    public bool IsWasteful => 2 * Slices.Sum(static slice => slice.WastedBytes) > Slices.Sum(static one => one.Bytes);

    /// <summary>Adds or replaces the row of an entry.</summary>
    /// <returns>False if there is no memory for it.</returns>
    public bool TryPut(ReadOnlySpan<byte> key, MapView entry, bool isBuilding)
    {
        if (2 * (_rows + 1) > _slots.As<int>().Length && !TryGrowSlots(isBuilding))
        {
            return false;
        }

        _filterValues.Reset();
        if (vector.Filters.Count > 0)
        {
            VectorEntries.WriteFilterValues(vector, entry, _filterValues);
        }

        ref int slot = ref SlotOf(key);
        int id = slot != 0 ? slot - 1 : NextId();
        if (!Slices[id >> RowBits].TryPut(
            RowOf(id), key, _filterValues.Written, VectorEntries.VectorOf(vector, entry), isBuilding))
        {
            return false;
        }

        _rows += slot == 0 ? 1 : 0;
        slot = id + 1;
        return true;
    }

    public void Delete(ReadOnlySpan<byte> key)
    {
        if (_rows > 0 && SlotOf(key) - 1 is var id and >= 0)
        {
            Slices[id >> RowBits].Delete(RowOf(id));
        }
    }

    public void Dispose()
    {
        Array.ForEach(Slices, static slice => slice.Dispose());
        _slots.Dispose();
        _filterValues.Dispose();
    }

    private static int RowOf(int id) => id & ((1 << RowBits) - 1);

    private int NextId()
    {
        if (Slices is [] or [.., { IsFull: true }])
        {
            int rows = Math.Min(Math.Min(sliceRowsMax, 1 << RowBits), CodeSlice.BytesMax / space.Stride);
            Slices = [.. Slices, new CodeSlice(space, memory, rows)];
        }

        return checked(((Slices.Length - 1) * (1 << RowBits)) + Slices[^1].Count);
    }

    /// <returns>The key's slot, or the empty one that it would get.</returns>
    private ref int SlotOf(ReadOnlySpan<byte> key)
    {
        Span<int> slots = _slots.As<int>();
        int at = (int)(XxHash3.HashToUInt64(key) & (uint)(slots.Length - 1));
        while (slots[at] - 1 is var id and >= 0 && !Slices[id >> RowBits].KeyOf(RowOf(id)).SequenceEqual(key))
        {
            at = (at + 1) & (slots.Length - 1);
        }

        return ref slots[at];
    }

    private bool TryGrowSlots(bool isBuilding)
    {
        long bytes = Math.Max(FirstSlots * sizeof(int), 2L * _slots.Length);
        NativeBuffer larger = new(memory);
        if (!larger.TryGrow(bytes, bytes, isBuilding))
        {
            larger.Dispose();
            return false;
        }

        _slots.Dispose();
        (_slots = larger).As<int>().Clear();
        for (int slice = 0; slice < Slices.Length; slice++)
        {
            for (int row = 0; row < Slices[slice].Count; row++)
            {
                SlotOf(Slices[slice].KeyOf(row)) = (slice << RowBits) + row + 1;
            }
        }

        return true;
    }
}
