using System.Buffers;
using System.Buffers.Binary;
using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Items;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Records;

namespace DynaCluster.Storage.Entries;

/// <summary>
/// Builds entries one at a time in a reused buffer: call Begin, add mutations, then call Finish, which copies the entry
/// once into its own array. Not thread-safe.
/// </summary>
public sealed class EntryWriter : IDisposable
{
    private const int InitialBytes = 16 * 1024;

    /// <summary>A larger buffer is returned to the pool after the entry that needed it.</summary>
    private const int KeptBytesMax = 4 * 1024 * 1024;

    private readonly List<TableVersion> _tables = [];
    private byte[] _buffer = ArrayPool<byte>.Shared.Rent(InitialBytes);
    private int _length;
    private EntryKind _kind;
    private TableVersion _table;
    private byte[] _tail = [];
    private bool _readsState;

    /// <summary>The entry's current length in bytes, without the tail that <see cref="Finish"/> appends.</summary>
    public int Length => _length;

    public int MutationCount { get; private set; }

    public void BeginBarrier() => Begin(EntryKind.Barrier);

    public void BeginEffects() => Begin(EntryKind.Effects);

    /// <param name="schema">Opaque bytes, which <c>PartitionState.FindTable</c> returns after the entry is
    /// applied.</param>
    public void BeginSchemaChange(TableVersion table, ReadOnlySpan<byte> schema)
    {
        Begin(EntryKind.SchemaChange);
        _table = table;
        _tail = schema.ToArray();
    }

    /// <param name="tail">From <see cref="SplitTail.Encode"/>.</param>
    public void BeginSplit(byte[] tail)
    {
        Begin(EntryKind.Split);
        _tail = tail;
    }

    /// <summary>Deletes all items, index entries and other records of the table; more mutations may be added.</summary>
    public void BeginDropTable(uint table)
    {
        Begin(EntryKind.DropTable);
        _table = new TableVersion(table, 0);
        foreach ((ColumnFamily family, byte[] low, byte[] high) in RangesOf(table))
        {
            DeleteRange(family, low, high);
        }
    }

    /// <summary>The ranges that dropping a table deletes.</summary>
    public static DeletedRange[] RangesOf(uint table)
    {
        (byte[] low, byte[] high) = (new byte[sizeof(uint)], new byte[sizeof(uint)]);
        BinaryPrimitives.WriteUInt32BigEndian(low, table);
        BinaryPrimitives.WriteUInt32BigEndian(high, table + 1);
        (byte[] lowRecord, byte[] highRecord) = MetaKeys.OfTable(table);
        return
        [
            new(ColumnFamily.Items, low, high),
            new(ColumnFamily.LocalIndex, low, high),
            new(ColumnFamily.Meta, lowRecord, highRecord),
        ];
    }

    /// <summary>
    /// Records the schema version under which a table's effects were evaluated. It may be called repeatedly for a
    /// table, but always with the same version.
    /// </summary>
    public void NameTable(TableVersion table)
    {
        Invariant.That(_kind == EntryKind.Effects);
        foreach (TableVersion named in _tables)
        {
            if (named.Table == table.Table)
            {
                Invariant.That(named.Version == table.Version);
                return;
            }
        }

        _tables.Add(table);
    }

    public void Put(ColumnFamily family, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
        => Put(family, key, default, value);

    /// <summary>Puts a value that comes in two parts.</summary>
    public void Put(
        ColumnFamily family, ReadOnlySpan<byte> key, ReadOnlySpan<byte> header, ReadOnlySpan<byte> value)
    {
        Append(MutationKind.Put, family, key, header.Length + value.Length);
        header.CopyTo(_buffer.AsSpan(_length));
        _length += header.Length;
        value.CopyTo(_buffer.AsSpan(_length));
        _length += value.Length;
    }

    /// <summary>
    /// Adds a change record of a table. If its flags refer to an item's image, it must directly follow the mutation of
    /// that item.
    /// </summary>
    public void PutChange(uint table, ReadOnlySpan<byte> record)
    {
        Span<byte> key = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(key, table);
        _readsState |= (ChangeRecord.FlagsOf(record) & ChangeFlags.OldImageInState) != 0;
        Append(MutationKind.PutChange, ColumnFamily.Changes, key, record.Length);
        record.CopyTo(_buffer.AsSpan(_length));
        _length += record.Length;
    }

    public void Delete(ColumnFamily family, ReadOnlySpan<byte> key) => Append(MutationKind.Delete, family, key, -1);

    /// <summary>Deletes [low, high).</summary>
    public void DeleteRange(ColumnFamily family, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high)
    {
        Append(MutationKind.DeleteRange, family, low, high.Length);
        high.CopyTo(_buffer.AsSpan(_length));
        _length += high.Length;
    }

    /// <summary>
    /// Returns the complete entry in an array that the caller owns. The writer can then begin the next entry.
    /// </summary>
    public byte[] Finish(in EntryHeader header)
    {
        Invariant.That(_kind != 0);
        BinaryPrimitives.WriteUInt32LittleEndian(
            _buffer.AsSpan(EntryFormat.MutationsLengthAt), (uint)(_length - EntryFormat.HeaderBytes));
        EntryFormat.WriteHeader(_buffer, _kind, header);
        _buffer[EntryFormat.FlagsAt] |= _readsState ? EntryFormat.ReadsState : (byte)0;
        int tail = TailBytes();
        byte[] entry = GC.AllocateUninitializedArray<byte>(_length + tail);
        _buffer.AsSpan(0, _length).CopyTo(entry);
        WriteTail(entry.AsSpan(_length));
        Reset();
        return entry;
    }

    public void Dispose()
    {
        ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = [];
    }

    private void Begin(EntryKind kind)
    {
        Reset();
        _kind = kind;
        _length = EntryFormat.HeaderBytes;
    }

    private void Reset()
    {
        _kind = 0;
        _length = 0;
        MutationCount = 0;
        _tables.Clear();
        _tail = [];
        _readsState = false;
        if (_buffer.Length > KeptBytesMax)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = ArrayPool<byte>.Shared.Rent(InitialBytes);
        }
    }

    private int TailBytes() => _kind switch
    {
        EntryKind.Effects => _tables.Count * EntryFormat.TableVersionBytes,
        EntryKind.SchemaChange => EntryFormat.TableVersionBytes + _tail.Length,
        EntryKind.DropTable => sizeof(uint),
        EntryKind.Split => _tail.Length,
        _ => 0,
    };

    private void WriteTail(Span<byte> tail)
    {
        switch (_kind)
        {
            case EntryKind.Effects:
                foreach (TableVersion table in _tables)
                {
                    BinaryPrimitives.WriteUInt32LittleEndian(tail, table.Table);
                    BinaryPrimitives.WriteUInt32LittleEndian(tail[sizeof(uint)..], table.Version);
                    tail = tail[EntryFormat.TableVersionBytes..];
                }

                break;
            case EntryKind.SchemaChange:
                BinaryPrimitives.WriteUInt32LittleEndian(tail, _table.Table);
                BinaryPrimitives.WriteUInt32LittleEndian(tail[sizeof(uint)..], _table.Version);
                _tail.CopyTo(tail[EntryFormat.TableVersionBytes..]);
                break;
            case EntryKind.Split:
                _tail.CopyTo(tail);
                break;
            case EntryKind.DropTable:
                BinaryPrimitives.WriteUInt32LittleEndian(tail, _table.Table);
                break;
        }
    }

    /// <param name="valueLength">The length of the value that the caller writes after the key, for which space is
    /// reserved; -1 if there is no value.</param>
    private void Append(MutationKind kind, ColumnFamily family, ReadOnlySpan<byte> key, int valueLength)
    {
        Invariant.That(_kind is not (0 or EntryKind.Barrier));
        Reserve(2 + (2 * EntryFormat.VarintBytesMax) + key.Length + Math.Max(valueLength, 0));
        _buffer[_length++] = (byte)kind;
        _buffer[_length++] = (byte)family;
        _length += ItemFormat.WriteVarint(_buffer.AsSpan(_length), key.Length);
        key.CopyTo(_buffer.AsSpan(_length));
        _length += key.Length;
        if (valueLength >= 0)
        {
            _length += ItemFormat.WriteVarint(_buffer.AsSpan(_length), valueLength);
        }

        MutationCount++;
    }

    private void Reserve(int bytes)
    {
        if (_buffer.Length - _length >= bytes)
        {
            return;
        }

        byte[] larger = ArrayPool<byte>.Shared.Rent(Math.Max(_buffer.Length * 2, _length + bytes));
        _buffer.AsSpan(0, _length).CopyTo(larger);
        ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = larger;
    }
}
