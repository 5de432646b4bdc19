using System.Runtime.InteropServices;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Storage.Rows;

/// <summary>
/// The content of a block that has every row of the range [low, high), in ascending order:
/// <code>
/// content := record(low, high) | record(key, value)*
/// record  := key length i32 | value length i32 | key | value | record length i32
/// </code>
/// It exists only in memory, in the machine's byte order.
/// </summary>
internal readonly ref struct RangeRows
{
    private const int HeaderBytes = 2 * sizeof(int);

    private readonly ReadOnlySpan<byte> _content;

    public RangeRows(ReadOnlySpan<byte> content) => _content = content;

    public ReadOnlySpan<byte> Low => KeyAt(_content, 0);

    public ReadOnlySpan<byte> High => ValueAt(_content, 0);

    public static int LengthOf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
        => HeaderBytes + key.Length + value.Length + sizeof(int);

    /// <returns>The record's length.</returns>
    public static int Write(Span<byte> target, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        int length = LengthOf(key, value);
        MemoryMarshal.Write(target, key.Length);
        MemoryMarshal.Write(target[sizeof(int)..], value.Length);
        key.CopyTo(target[HeaderBytes..]);
        value.CopyTo(target[(HeaderBytes + key.Length)..]);
        MemoryMarshal.Write(target[(length - sizeof(int))..], length);
        return length;
    }

    public static ReadOnlySpan<byte> KeyAt(ReadOnlySpan<byte> records, int start)
        => records.Slice(start + HeaderBytes, NumberAt(records, start));

    public static ReadOnlySpan<byte> ValueAt(ReadOnlySpan<byte> records, int start)
        => records.Slice(start + HeaderBytes + NumberAt(records, start), NumberAt(records, start + sizeof(int)));

    public static int EndOf(ReadOnlySpan<byte> records, int start)
        => start + HeaderBytes + NumberAt(records, start) + NumberAt(records, start + sizeof(int)) + sizeof(int);

    public static int StartOf(ReadOnlySpan<byte> records, int end) => end - NumberAt(records, end - sizeof(int));

    public bool Contains(ReadOnlySpan<byte> key) => !Keys.IsBelow(key, Low) && Keys.IsBelow(key, High);

    public bool IsWithin(RangeRows other) => !Keys.IsBelow(Low, other.Low) && !Keys.IsBelow(other.High, High);

    /// <summary>Whether the range has the beginning of a read of [low, high).</summary>
    public bool Begins(ReadOnlySpan<byte> low, ReadOnlySpan<byte> high, bool reverse)
        => reverse ? Keys.IsBelow(Low, high) && !Keys.IsBelow(High, high) : Contains(low);

    /// <summary>Whether a read in this direction can continue in the range after it has reached a bound.</summary>
    public bool Passes(RangeRows other, bool reverse)
        => reverse ? Keys.IsBelow(Low, other.Low) : Keys.IsBelow(other.High, High);

    /// <summary>The offsets between which the rows of [low, high) are.</summary>
    public (int Start, int End) Find(ReadOnlySpan<byte> low, ReadOnlySpan<byte> high)
    {
        (int start, int end) = (Seek(low), _content.Length);
        while (end > start && !Keys.IsBelow(KeyAt(_content, StartOf(_content, end)), high))
        {
            end = StartOf(_content, end);
        }

        return (start, end);
    }

    /// <summary>The offsets between which a key's row is. They are equal, and where it belongs, if there is none.
    /// </summary>
    public (int Start, int End) Find(ReadOnlySpan<byte> key)
    {
        int start = Seek(key);
        bool exists = start < _content.Length && KeyAt(_content, start).SequenceEqual(key);
        return (start, exists ? EndOf(_content, start) : start);
    }

    private static int NumberAt(ReadOnlySpan<byte> records, int at) => MemoryMarshal.Read<int>(records[at..]);

    private int Seek(ReadOnlySpan<byte> key)
    {
        int start = EndOf(_content, 0);
        while (start < _content.Length && Keys.IsBelow(KeyAt(_content, start), key))
        {
            start = EndOf(_content, start);
        }

        return start;
    }
}
