using System.Buffers.Binary;
using DynaCluster.Model.Keys;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Records;

namespace DynaCluster.Storage.Partitions;

/// <summary>The common key prefix of one kind of record in one table or index.</summary>
public sealed record KeyPrefix(RecordKind Kind, byte[] Bytes)
{
    private static readonly RecordKind[] s_kinds = Enum.GetValues<RecordKind>();

    public StateRange All => new(Kind.Family(), Bytes, KeyCodec.PrefixEnd(Bytes));

    /// <summary>Finds the prefixes of all tables and indexes that have keys, with one seek for each.</summary>
    public static List<KeyPrefix> FindAll(PartitionState state)
    {
        byte shared = RecordKind.TableTotals.SharedMark();
        return
        [
            .. Find(state, new(ColumnFamily.Items, [], [])), .. Find(state, new(ColumnFamily.LocalIndex, [], [])),
            .. Find(state, new(ColumnFamily.Meta, [shared], [(byte)(shared + 1)])),
        ];
    }

    /// <summary>Finds the prefixes within a range. The first prefix may begin before the range.</summary>
    public static IEnumerable<KeyPrefix> Find(PartitionState state, StateRange range)
    {
        while (FirstKey(state, range) is { } key)
        {
            RecordKind kind = s_kinds.First(one => one.Family() == range.Family && one.Holds(key));
            int marks = kind is RecordKind.Item or RecordKind.GlobalIndexEntry ? 0 : 1;
            if (range.Family == ColumnFamily.Meta)
            {
                marks = 2; // the shared mark and the kind's own
            }

            KeyPrefix prefix = new(kind, key[..(sizeof(uint) + marks)]);
            yield return prefix;
            range = range with { Low = prefix.All.High };
        }
    }

    /// <summary>The keys with the hashes from low to high, for a kind that is split by hash.</summary>
    public StateRange Between(ulong low, ulong high)
        => new(Kind.Family(), LowerBoundOf(low), high == ulong.MaxValue ? All.High : LowerBoundOf(high + 1));

    public bool HasKeyOutside(PartitionState state, ulong low, ulong high) => Kind.OnSplit() == SplitRule.ByHash
        && ((low > 0 && FirstKey(state, Between(0, low - 1)) is not null)
            || (high < ulong.MaxValue && FirstKey(state, Between(high + 1, ulong.MaxValue)) is not null));

    private static byte[]? FirstKey(PartitionState state, StateRange range)
    {
        using IStorageCursor cursor = state.OpenCursor(range.Family, range.Low, range.High, reverse: false);
        return cursor.MoveNext() ? cursor.Key.ToArray() : null;
    }

    private byte[] LowerBoundOf(ulong hash)
    {
        byte[] key = [.. Bytes, .. stackalloc byte[sizeof(ulong)]];
        BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(Bytes.Length), hash);
        return key;
    }
}
