using System.Collections.Concurrent;
using DynaCluster.Model;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;
using Google.Protobuf;

namespace DynaCluster.Node.Sequencing;

/// <summary>This group's prepared part of a multi-group transaction, waiting for commit or abort.</summary>
/// <param name="Place">The slot of its record. A few slots are reused, so that a new leader finds all records
/// quickly.</param>
/// <param name="Since">When it was prepared; null if that was under an earlier leader.</param>
internal sealed record PreparedAttempt(uint Place, PreparedTransaction Record, long? Since);

/// <summary>
/// The locks that multi-group transactions hold in this group. A lock takes effect as soon as it is in an entry, before
/// the entry is applied. Items to be written are locked exclusively; items that are only checked have shared locks.
/// Lives for one epoch. Used by the sequencer's task; looking up an attempt is thread-safe.
/// </summary>
internal sealed class LockTable
{
    /// <summary>The prepared parts of multi-group transactions in one group at a time, and their bytes.</summary>
    private const int PreparedTransactionsMax = 4096;
    private const long PreparedTransactionsBytesMax = 64 * 1024 * 1024;

    /// <summary>How long a rejected write has priority over transactions that only check its item.</summary>
    internal static readonly TimeSpan WantedItemWait = TimeSpan.FromMilliseconds(50);

    private readonly HashSet<byte[]> _exclusiveLocks = new(ByteKeyComparer.Instance);
    private readonly Dictionary<byte[], int> _sharedLocks = new(ByteKeyComparer.Instance);
    private readonly Dictionary<byte[], long> _writerBlockedAt = new(ByteKeyComparer.Instance);
    private readonly Dictionary<ByteString, int> _tokens = [];
    private readonly ConcurrentDictionary<ByteString, PreparedAttempt> _attempts = new();
    private readonly SortedSet<uint> _usedSlots = [];
    private readonly TimeProvider _time;
    private long _bytes;

    /// <summary>Rebuilds the locks from the records that are stored when the epoch begins.</summary>
    public LockTable(PartitionState state, TimeProvider time)
    {
        _time = time;
        (byte[] low, byte[] high) = MetaKeys.All(RecordKind.PreparedTransaction);
        using IStorageCursor cursor = state.OpenCursor(ColumnFamily.Meta, low, high, reverse: false);
        while (cursor.MoveNext())
        {
            // Both halves of a split have the record, and each settles its own items (hazard E39).
            PreparedTransaction record = PreparedTransaction.Parser.ParseFrom(cursor.Value);
            PreparedItem[] own = [.. record.Items.Where(item => state.Meta.Owns(item.Key.Span))];
            record.Items.Clear();
            record.Items.Add(own);
            Add(new PreparedAttempt(MetaKeys.TableOf(cursor.Key), record, Since: null));
        }
    }

    public ClusterTiming Timing { get; init; } = ClusterTiming.Local;

    /// <summary>The size of the prepared records.</summary>
    public long Bytes => _bytes;

    public ICollection<PreparedAttempt> Tries => _attempts.Values;

    /// <summary>The age of the oldest lock by the wall clock; zero if there is no lock.</summary>
    public TimeSpan AgeOfOldest(TimeProvider time)
    {
        DateTimeOffset now = time.GetUtcNow();
        return Tries.Select(one => now - DateTimeOffset.FromUnixTimeMilliseconds(
            HybridTime.Milliseconds(one.Record.PreparedAt))).Append(TimeSpan.Zero).Max();
    }

    public static byte[] KeyOf(uint slot) => MetaKeys.Of(RecordKind.PreparedTransaction, slot);

    /// <summary>Whether a transaction holds a shared or an exclusive lock on the item.</summary>
    public bool IsLocked(ReadOnlySpan<byte> key) => IsChanging(key) || Find(_sharedLocks, key) > 0;

    /// <summary>
    /// Like <see cref="IsLocked"/>, for a write that changes the item. If a shared lock blocks the write, new shared
    /// locks on the item are denied for a while, so that the writer does not starve.
    /// </summary>
    public bool BlocksWrite(ReadOnlySpan<byte> key)
    {
        if (IsChanging(key))
        {
            return true;
        }

        if (Find(_sharedLocks, key) == 0)
        {
            return false;
        }

        _writerBlockedAt[key.ToArray()] = _time.GetTimestamp();
        return true;
    }

    /// <summary>
    /// Whether a shared lock on the item is denied, because a transaction has an exclusive lock on it or a shared lock
    /// has recently blocked a writer.
    /// </summary>
    public bool BlocksRead(ReadOnlySpan<byte> key)
        => IsChanging(key) || (Find(_writerBlockedAt, key) is > 0 and var since && IsRecent(since));

    public bool IsChanging(ReadOnlySpan<byte> key)
        => _exclusiveLocks.Count > 0 && _exclusiveLocks.GetAlternateLookup<ReadOnlySpan<byte>>().Contains(key);

    /// <summary>Whether a prepared attempt with this token holds locks.</summary>
    public bool IsInProgress(ByteString token) => _tokens.ContainsKey(token);

    public PreparedAttempt? Find(ByteString tryId) => _attempts.GetValueOrDefault(tryId);

    /// <returns>The lowest free slot, or null if the prepared transactions are too many or too large.</returns>
    public uint? FindPlace()
    {
        if (_usedSlots.Count >= PreparedTransactionsMax || _bytes >= PreparedTransactionsBytesMax)
        {
            return null;
        }

        uint slot = 0;
        foreach (uint used in _usedSlots)
        {
            if (used != slot)
            {
                break;
            }

            slot++;
        }

        return slot;
    }

    public void Add(uint slot, PreparedTransaction record)
        => Add(new PreparedAttempt(slot, record, _time.GetTimestamp()));

    private void Add(PreparedAttempt prepared)
    {
        Invariant.That(_usedSlots.Add(prepared.Place) && _attempts.TryAdd(prepared.Record.TryId, prepared));
        Lock(prepared);
    }

    private void Lock(PreparedAttempt prepared)
    {
        _bytes += prepared.Record.CalculateSize();
        Count(_tokens, prepared.Record.Token, 1);
        foreach (PreparedItem item in prepared.Record.Items)
        {
            byte[] key = item.Key.ToByteArray();
            if (item.Changes)
            {
                Invariant.That(_exclusiveLocks.Add(key));
            }
            else
            {
                Count(_sharedLocks, key, 1);
            }
        }
    }

    public void Remove(PreparedAttempt prepared)
    {
        Invariant.That(_usedSlots.Remove(prepared.Place) && _attempts.TryRemove(prepared.Record.TryId, out _));
        Unlock(prepared);
    }

    /// <summary>Keeps only the items of <paramref name="remainder"/> locked. Other threads find the transaction at
    /// every moment.</summary>
    public void Replace(PreparedAttempt prepared, PreparedTransaction remainder)
    {
        PreparedAttempt replacement = prepared with { Record = remainder };
        _attempts[remainder.TryId] = replacement;
        Unlock(prepared);
        Lock(replacement);
    }

    private void Unlock(PreparedAttempt prepared)
    {
        _bytes -= prepared.Record.CalculateSize();
        Count(_tokens, prepared.Record.Token, -1);
        foreach (PreparedItem item in prepared.Record.Items)
        {
            byte[] key = item.Key.ToByteArray();
            if (item.Changes)
            {
                _exclusiveLocks.Remove(key);
            }
            else
            {
                Count(_sharedLocks, key, -1);
            }
        }

        foreach (byte[] key in _writerBlockedAt.Where(blocked => !IsRecent(blocked.Value))
            .Select(static one => one.Key).ToArray())
        {
            _writerBlockedAt.Remove(key);
        }
    }

    private static void Count<TKey>(Dictionary<TKey, int> counts, TKey key, int change)
        where TKey : notnull
    {
        int count = counts.GetValueOrDefault(key) + change;
        if (count == 0)
        {
            counts.Remove(key);
        }
        else
        {
            counts[key] = count;
        }
    }

    private static T? Find<T>(Dictionary<byte[], T> all, ReadOnlySpan<byte> key)
        => all.Count > 0 && all.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out T? value)
            ? value
            : default;

    private bool IsRecent(long since) => _time.GetElapsedTime(since) < Timing.Scale(WantedItemWait);
}
