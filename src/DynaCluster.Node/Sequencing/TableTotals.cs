using System.Buffers.Binary;
using DynaCluster.Model;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Sequencing;

/// <summary>
/// The item (or entry) count and DynamoDB size of a table and its indexes in one group. On-disk format, little-endian
/// and pinned by a test:
/// <code>format u8 = 1 | { count i64 | bytes i64 } of the base table, then of the indexes 1 to 5 [, then of the change
/// log]</code>
/// The change log part is present if the table has other regions or a Kinesis destination, and only grows. It counts
/// the changes accepted here, and the bytes of all changes ever written to the log.
/// </summary>
internal sealed class TableTotals
{
    private const byte Format = 1;
    private const int PartBytes = 2 * sizeof(long);

    /// <summary>The index of the change log's totals.</summary>
    public const int ChangeLog = Limits.LocalIndexesMax + 1;

    private readonly long[] _counts = new long[ChangeLog + 1];
    private readonly long[] _bytes = new long[ChangeLog + 1];

    public static byte[] Key(uint table) => MetaKeys.Of(RecordKind.TableTotals, table);

    /// <summary>Index 0 is the base table.</summary>
    public long Count(int index) => _counts[index];

    public long Bytes(int index) => _bytes[index];

    /// <summary>Only the sum over all groups is exact: a split leaves the totals with the parent, so the child's fall
    /// below zero if it deletes items that it has inherited.</summary>
    public void Add(TableTotals change)
    {
        for (int i = 0; i < _counts.Length; i++)
        {
            NoteChange(i, change._counts[i], change._bytes[i]);
        }
    }

    /// <summary>Adds to one count and size. Both amounts may be negative.</summary>
    public void NoteChange(int index, long count, long bytes)
    {
        _counts[index] += count;
        _bytes[index] += bytes;
    }

    public bool IsAny => _counts.AsSpan().ContainsAnyExcept(0) || _bytes.AsSpan().ContainsAnyExcept(0);

    public void Clear()
    {
        Array.Clear(_counts);
        Array.Clear(_bytes);
    }

    public byte[] Encode()
    {
        int parts = _bytes[ChangeLog] > 0 ? ChangeLog + 1 : ChangeLog;
        byte[] encoded = new byte[1 + (PartBytes * parts)];
        encoded[0] = Format;
        Span<byte> rest = encoded.AsSpan(1);
        for (int i = 0; i < parts; i++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(rest[(i * PartBytes)..], _counts[i]);
            BinaryPrimitives.WriteInt64LittleEndian(rest[((i * PartBytes) + sizeof(long))..], _bytes[i]);
        }

        return encoded;
    }

    /// <param name="encoded">Empty for a table that has no stored totals yet.</param>
    public static TableTotals Decode(ReadOnlySpan<byte> encoded)
    {
        var totals = new TableTotals();
        if (encoded.IsEmpty)
        {
            return totals;
        }

        Invariant.That(encoded[0] == Format);
        ReadOnlySpan<byte> rest = encoded[1..];
        for (int i = 0; i < totals._counts.Length && rest.Length >= PartBytes; i++, rest = rest[PartBytes..])
        {
            totals._counts[i] = BinaryPrimitives.ReadInt64LittleEndian(rest);
            totals._bytes[i] = BinaryPrimitives.ReadInt64LittleEndian(rest[sizeof(long)..]);
        }

        return totals;
    }
}
