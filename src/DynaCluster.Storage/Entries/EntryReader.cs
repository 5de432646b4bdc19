using System.Buffers.Binary;
using DynaCluster.Model;
using DynaCluster.Model.Log;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Storage.Entries;

/// <summary>
/// Reads an entry in place. The constructor rejects an entry that requires a newer version; MoveNext then enumerates
/// the mutations. All spans point into the payload.
/// </summary>
public ref struct EntryReader
{
    private readonly ReadOnlySpan<byte> _payload;
    private readonly int _mutationsEnd;
    private int _at;

    /// <exception cref="UnreadableEntryException">The entry needs a newer reader.</exception>
    public EntryReader(ReadOnlySpan<byte> payload)
    {
        Invariant.That(payload.Length > EntryFormat.MinimumReaderAt);
        byte kind = payload[EntryFormat.KindAt];
        byte format = payload[EntryFormat.FormatAt];
        byte minimumReader = payload[EntryFormat.MinimumReaderAt];
        if (minimumReader > EntryFormat.Reader || kind is 0 or > (byte)EntryKind.Split)
        {
            throw new UnreadableEntryException(kind, format, minimumReader);
        }

        Invariant.That(payload.Length >= EntryFormat.HeaderBytes);
        uint mutations = BinaryPrimitives.ReadUInt32LittleEndian(payload[EntryFormat.MutationsLengthAt..]);
        Invariant.That(mutations <= payload.Length - EntryFormat.HeaderBytes);
        _payload = payload;
        _mutationsEnd = EntryFormat.HeaderBytes + (int)mutations;
        _at = EntryFormat.HeaderBytes;
        Kind = (EntryKind)kind;
        MinimumReader = minimumReader;
        Header = new EntryHeader(
            BinaryPrimitives.ReadInt64LittleEndian(payload[EntryFormat.EpochAt..]),
            BinaryPrimitives.ReadInt64LittleEndian(payload[EntryFormat.PreviousAt..]),
            BinaryPrimitives.ReadUInt64LittleEndian(payload[EntryFormat.CommittedAtAt..]),
            BinaryPrimitives.ReadUInt64LittleEndian(payload[EntryFormat.HighestStampAt..]))
        {
            ResetsClock = (payload[EntryFormat.FlagsAt] & EntryFormat.ResetsClock) != 0,
        };
    }

    public EntryKind Kind { get; }

    public byte MinimumReader { get; }

    public EntryHeader Header { get; }

    /// <summary>The number of tables that an effects entry lists; 0 for other kinds.</summary>
    public readonly int TableCount
        => Kind == EntryKind.Effects ? (_payload.Length - _mutationsEnd) / EntryFormat.TableVersionBytes : 0;

    /// <summary>The table and version of a schema change, or the id of a dropped table.</summary>
    public readonly TableVersion Table => Kind switch
    {
        EntryKind.SchemaChange => TableAt(0),
        EntryKind.DropTable => new(BinaryPrimitives.ReadUInt32LittleEndian(_payload[_mutationsEnd..]), 0),
        _ => default,
    };

    public readonly ReadOnlySpan<byte> Schema => Kind == EntryKind.SchemaChange
        ? _payload[(_mutationsEnd + EntryFormat.TableVersionBytes)..]
        : default;

    /// <summary>Valid only for a split entry.</summary>
    public readonly SplitTail Split => new(_payload[_mutationsEnd..]);

    public static bool IsSplit(in LogEntry entry)
        => entry is { Kind: LogEntryKind.Application, Payload.Span: [(byte)EntryKind.Split, ..] };

    /// <summary>Whether the entry has effects, in a form that this version can read.</summary>
    public static bool IsEffects(ReadOnlySpan<byte> payload) => payload[EntryFormat.KindAt] == (byte)EntryKind.Effects
        && payload[EntryFormat.MinimumReaderAt] <= EntryFormat.Reader;

    public MutationKind Mutation { get; private set; }

    public ColumnFamily Family { get; private set; }

    /// <summary>The key, or the low end of a range.</summary>
    public ReadOnlySpan<byte> Key { get; private set; }

    /// <summary>The value of a put, or the high end of a range.</summary>
    public ReadOnlySpan<byte> Value { get; private set; }

    public readonly TableVersion TableAt(int at)
    {
        ReadOnlySpan<byte> table = _payload[(_mutationsEnd + (at * EntryFormat.TableVersionBytes))..];
        return new TableVersion(
            BinaryPrimitives.ReadUInt32LittleEndian(table),
            BinaryPrimitives.ReadUInt32LittleEndian(table[sizeof(uint)..]));
    }

    public bool MoveNext()
    {
        if (_at >= _mutationsEnd)
        {
            Invariant.That(_at == _mutationsEnd);
            return false;
        }

        Mutation = (MutationKind)_payload[_at++];
        Family = (ColumnFamily)_payload[_at++];
        Invariant.That(Mutation is >= MutationKind.Put and <= MutationKind.PutChange);
        Key = ReadLengthPrefixed();
        Value = Mutation == MutationKind.Delete ? default : ReadLengthPrefixed();
        return true;
    }

    private ReadOnlySpan<byte> ReadLengthPrefixed()
    {
        int length = EntryFormat.ReadVarint(_payload, ref _at);
        Invariant.That(length <= _mutationsEnd - _at);
        ReadOnlySpan<byte> bytes = _payload.Slice(_at, length);
        _at += length;
        return bytes;
    }
}
