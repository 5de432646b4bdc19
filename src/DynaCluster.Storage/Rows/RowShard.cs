using System.Runtime.InteropServices;

namespace DynaCluster.Storage.Rows;

/// <summary>
/// A part of the <see cref="RowCache"/>: a hash table in native memory, which evicts by the CLOCK algorithm. A block
/// that is not read again leaves at the hand's next pass. Callers hold <see cref="Gate"/>.
/// </summary>
internal sealed unsafe class RowShard
{
    private const int BucketsMin = 64;

    /// <summary>How many passes of the hand a block can outlast without a read.</summary>
    private const byte UsesMax = 3;

    private RowBlock** _buckets;
    private int _bucketCount;
    private int _blockCount;
    private int _hand;
    private long _hits;
    private long _misses;

    public Lock Gate { get; } = new();

    public long Bytes { get; private set; }

    /// <summary>Needs no lock.</summary>
    public (long Hits, long Misses) Reads => (Volatile.Read(ref _hits), Volatile.Read(ref _misses));

    /// <returns>The next block with the name; null if there is none.</returns>
    public static RowBlock* After(RowBlock* block, in RowName name) => Seek(block->Next, name);

    /// <summary>Gives the caller a reference.</summary>
    public static void NoteUse(RowBlock* block)
    {
        block->Uses = Math.Min((byte)(block->Uses + 1), UsesMax);
        block->UnreadChanges = 0;
        block->AddReference();
    }

    /// <summary>Needs no lock.</summary>
    public void CountRead(bool isHit) => Interlocked.Increment(ref isHit ? ref _hits : ref _misses);

    /// <returns>Null if no block has the name.</returns>
    public RowBlock* First(in RowName name) => _blockCount == 0 ? null : Seek(*BucketOf(name.Hash), name);

    /// <summary>Takes over the caller's reference. The block precedes those with the same name.</summary>
    public void Add(RowBlock* block)
    {
        if (_blockCount == _bucketCount)
        {
            Grow();
        }

        Link(block);
        _blockCount++;
        Bytes += block->Bytes;
    }

    /// <summary>Puts a newer version in a block's place, and takes over the caller's reference to it.</summary>
    public void Replace(RowBlock* block, RowBlock* newer)
    {
        newer->Next = block->Next;
        newer->Uses = block->Uses;
        newer->UnreadChanges = (byte)(block->UnreadChanges + 1);
        *LinkTo(block) = newer;
        Bytes += newer->Bytes - block->Bytes;
        RowBlock.Release(block);
    }

    public void Remove(RowBlock* block) => Unlink(LinkTo(block));

    /// <summary>Evicts blocks until the shard is within the limit, or empty.</summary>
    public void Trim(long bytesMax)
    {
        for (; Bytes > bytesMax && _blockCount > 0; _hand = (_hand + 1) & (_bucketCount - 1))
        {
            for (RowBlock** link = _buckets + _hand; *link is not null;)
            {
                if ((*link)->Uses == 0)
                {
                    Unlink(link);
                    continue;
                }

                (*link)->Uses--;
                link = &(*link)->Next;
            }
        }

        if (Bytes > bytesMax)
        {
            NativeMemory.Free(_buckets);
            _buckets = null;
            (_bucketCount, _hand, Bytes) = (0, 0, 0);
        }
    }

    private static RowBlock* Seek(RowBlock* block, in RowName name)
    {
        while (block is not null && !block->Has(name))
        {
            block = block->Next;
        }

        return block;
    }

    private RowBlock** BucketOf(ulong hash) => _buckets + (hash & (ulong)(_bucketCount - 1));

    private RowBlock** LinkTo(RowBlock* block)
    {
        RowBlock** link = BucketOf(block->Hash);
        while (*link != block)
        {
            link = &(*link)->Next;
        }

        return link;
    }

    private void Link(RowBlock* block)
    {
        RowBlock** bucket = BucketOf(block->Hash);
        block->Next = *bucket;
        *bucket = block;
    }

    private void Unlink(RowBlock** link)
    {
        RowBlock* block = *link;
        *link = block->Next;
        _blockCount--;
        Bytes -= block->Bytes;
        RowBlock.Release(block);
    }

    private void Grow()
    {
        RowBlock** former = _buckets;
        (int formerCount, int count) = (_bucketCount, Math.Max(2 * _bucketCount, BucketsMin));
        _buckets = (RowBlock**)NativeMemory.AllocZeroed((nuint)count, (nuint)sizeof(nint));
        _bucketCount = count;
        Bytes += (long)(count - formerCount) * sizeof(nint);
        for (int at = 0; at < formerCount; at++)
        {
            while (former[at] is not null)
            {
                RowBlock* block = former[at];
                former[at] = block->Next;
                Link(block);
            }
        }

        NativeMemory.Free(former);
    }
}
