using DynaCluster.Model.Keys;

namespace DynaCluster.Routing.Caching;

/// <summary>
/// For each tag of one group, a log index at or after its last change that this router knows of. Tags share marks,
/// which only invalidates more than necessary. Marks never fall (hazard D9). Thread-safe.
/// </summary>
/// <param name="count">A power of two.</param>
internal sealed class GroupMarks(int count)
{
    private readonly long[] _marks = new long[count];
    private long _floor;

    /// <summary>The index that a read which depends on the tag must show.</summary>
    public long NeedOf(uint tag) => Math.Max(Volatile.Read(ref _floor), Volatile.Read(ref MarkOf(tag)));

    public void Raise(uint tag, long index) => Raise(ref MarkOf(tag), index);

    public void Raise(ChangeTags tags, long index)
    {
        Raise(tags.Key, index);
        Raise(tags.Hash, index);
        Raise(tags.Table, index);
    }

    public void RaiseAll(long index) => Raise(ref _floor, index);

    private static void Raise(ref long mark, long index)
    {
        for (long known = Volatile.Read(ref mark); index > known;)
        {
            long before = Interlocked.CompareExchange(ref mark, index, known);
            known = before == known ? index : before;
        }
    }

    private ref long MarkOf(uint tag) => ref _marks[tag & (uint)(_marks.Length - 1)];
}
