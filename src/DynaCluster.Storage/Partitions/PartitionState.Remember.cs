using DynaCluster.Model;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Records;

namespace DynaCluster.Storage.Partitions;

public sealed partial class PartitionState
{
    private const int MetaMarks = 16;

    /// <summary>For each first byte of a Meta key, the last entry that has changed such a record or is about to.
    /// </summary>
    private readonly long[] _metaChangedAt = new long[MetaMarks];

    private readonly Remembered?[] _remembered = new Remembered[MetaMarks];

    /// <summary>Returns what a function computes from the Meta records of one kind, and calls it again only after one
    /// of them has changed. All callers share the result, and must not modify it.</summary>
    /// <param name="kind">A kind without a shared mark that entries write. Each kind has only one function.</param>
    public T Remember<T>(RecordKind kind, Func<PartitionState, T> read)
    {
        Invariant.That(kind.Family() == ColumnFamily.Meta && kind.SharedMark() == 0);
        int mark = kind.Mark();
        if (Volatile.Read(ref _remembered[mark]) is { } known && known.Index >= Volatile.Read(ref _metaChangedAt[mark]))
        {
            return (T)known.Value!; // null only if T allows it
        }

        long applied = AppliedIndex;
        T value = read(this);
        if (!CachedReads.IsDiscarded)
        {
            Volatile.Write(ref _remembered[mark], new Remembered(applied, value));
        }

        return value;
    }

    private void NoteMetaChange(ReadOnlySpan<byte> key, long index)
    {
        if (key is [< MetaMarks and var mark, ..])
        {
            Volatile.Write(ref _metaChangedAt[mark], index);
        }
    }

    /// <param name="Index">The value reflects at least the entries up to this one.</param>
    private sealed record Remembered(long Index, object? Value);
}
