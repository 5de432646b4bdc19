using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Salvage;

/// <summary>A range of hashes whose items all come from one replica, or from none.</summary>
public sealed class SalvagedRange
{
    private const int PageBytes = 1024 * 1024;

    /// <summary>Less than the hashes that one block of a large store covers.</summary>
    private const ulong FirstSkip = 1UL << 32;

    private SalvagedRange(ulong low, ulong high, ReplayedReplica? replica)
        => (Low, High, Replica) = (low, high, replica);

    public ulong Low { get; }

    /// <summary>Inclusive.</summary>
    public ulong High { get; }

    /// <summary>The group and the data directory that have the range; null if it is missing.</summary>
    public (uint Group, string Folder)? Source
        => Replica is null ? null : (Replica.Origin.Group, Replica.Origin.NodeFolder);

    /// <summary>The last log entry that is applied.</summary>
    public long AppliedIndex => Replica?.State.AppliedIndex ?? 0;

    /// <summary>The hybrid time of the latest write.</summary>
    public ulong LatestStamp => Replica?.LatestStamp ?? 0;

    /// <summary>The Unix time from which acknowledged writes may be missing; null if none is.</summary>
    public long? UncertainFromMs
        => Replica is { IsComplete: true } ? null : HybridTime.Milliseconds(Replica?.CommittedStamp ?? 0);

    internal ReplayedReplica? Replica { get; }

    /// <summary>Reads a table's items in key order, and skips what is damaged. Thread-safe.</summary>
    /// <param name="unreadable">Called with the first and the last hash of each part whose items may be missing.
    /// </param>
    /// <returns>The storage keys without the table id, and the encoded items.</returns>
    public IEnumerable<(byte[] Key, byte[] Item)> Read(uint table, Action<ulong, ulong> unreadable)
    {
        (ulong hash, ulong skip, ulong? lostFrom) = (Low, 0, null);
        byte[] from = KeyCodec.HashEdge(table, Low);
        List<(byte[] Key, byte[] Item)> page = [];
        while (Replica is { State: var state })
        {
            bool isIntact = TryReadPage(state, from, EndOf(table), page);
            if (lostFrom is { } first && (isIntact || page.Count > 0))
            {
                unreadable(first, hash - 1);
                lostFrom = null;
            }

            foreach ((byte[] Key, byte[] Item) item in page)
            {
                yield return item;
            }

            if (page is [.., var last])
            {
                from = [.. from.AsSpan(0, sizeof(uint)), .. last.Key, 0];
                hash = KeyCodec.HashOf(from);
                continue;
            }

            skip = lostFrom is null ? FirstSkip : 2 * Math.Min(skip, ulong.MaxValue / 2);
            lostFrom ??= hash;
            if (isIntact || High - hash < skip)
            {
                if (!isIntact)
                {
                    unreadable(lostFrom.Value, High);
                }

                yield break;
            }

            from = KeyCodec.HashEdge(table, hash += skip);
        }
    }

    /// <summary>Gives each hash to the replica with the highest range epoch, so a parent that has missed a split loses
    /// those hashes to the child. The result covers all hashes, in ascending order.</summary>
    /// <param name="founding">The ranges of the groups that the cluster was created with.</param>
    internal static List<SalvagedRange> Divide(IEnumerable<ReplayedReplica> replicas, IList<GroupRange> founding)
    {
        (ulong Low, ulong High) HashesOf(PartitionState state) => state.Meta.HasSplit
            ? state.Meta.Hashes
            : (founding[(int)state.Group - 1].LowHash,
                state.Group < founding.Count ? founding[(int)state.Group].LowHash - 1 : ulong.MaxValue);

        (ReplayedReplica Replica, (ulong Low, ulong High) Hashes)[] claims = [.. replicas
            .Where(one => one.State.Meta.HasSplit || (one.State.Group > 0 && one.State.Group <= founding.Count))
            .OrderByDescending(static one => (one.State.Meta.RangeEpoch, one.State.Group))
            .Select(one => (one, HashesOf(one.State)))];
        ulong[] edges = [.. claims.SelectMany(static one => new[] { one.Hashes.Low, unchecked(one.Hashes.High + 1) })
            .Append(0UL).Distinct().Order()];
        List<SalvagedRange> ranges = [];
        foreach ((int at, ulong low) in edges.Index())
        {
            ulong high = at + 1 < edges.Length ? edges[at + 1] - 1 : ulong.MaxValue;
            ReplayedReplica? owner = Array.Find(claims, one => one.Hashes.Low <= low && low <= one.Hashes.High).Replica;
            if (ranges is [.., var previous] && previous.Replica == owner)
            {
                ranges[^1] = new SalvagedRange(previous.Low, high, owner);
            }
            else
            {
                ranges.Add(new SalvagedRange(low, high, owner));
            }
        }

        return ranges;
    }

    internal bool Contains(ulong hash) => Low <= hash && hash <= High;

    /// <returns>False if the page has ended at a damaged block.</returns>
    private static bool TryReadPage(PartitionState state, byte[] from, byte[] end, List<(byte[], byte[])> page)
    {
        page.Clear();
        try
        {
            using IStorageCursor cursor = state.OpenCursor(
                ColumnFamily.Items, from, end, reverse: false, new CursorUse(2 * PageBytes, IsScan: true));
            for (int bytes = 0; bytes < PageBytes && cursor.MoveNext(); bytes += cursor.Value.Length)
            {
                page.Add((cursor.Key[sizeof(uint)..].ToArray(), ItemHeader.ItemOf(cursor.Value).ToArray()));
            }

            return true;
        }
        catch (StoreException damage) when (damage.Fault == StoreFault.Damaged)
        {
            return false;
        }
    }

    private byte[] EndOf(uint table)
        => High == ulong.MaxValue ? KeyCodec.TableEnd(table) : KeyCodec.HashEdge(table, High + 1);
}
