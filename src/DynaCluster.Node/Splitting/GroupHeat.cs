using DynaCluster.Model;
using DynaCluster.Model.Keys;
using DynaCluster.Protocol;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Splitting;

/// <summary>Counts the clients' requests that a replica has served, and samples where on the ring they fall. It takes
/// no lock, so concurrent requests may be missed.</summary>
internal sealed class GroupHeat
{
    private const int SamplesMax = 1024;
    private const int SamplesMin = 128;
    private const int Stride = 7;
    private const int BytesPerCost = 4096;

    /// <summary>A split helps only if each half gets at least this share of the load.</summary>
    private const double SideShareMin = 0.3;

    private readonly (ulong Hash, long Cost)[] _samples = new (ulong, long)[SamplesMax];

    public long Requests { get; private set; }

    public void Note(IGroupRequest request, IGroupAnswer answer)
    {
        if (!request.IsSheddable || answer.Error is { Fate: RequestFate.NotApplied } or { Throttle: not null })
        {
            return;
        }

        (long number, long rest) = Math.DivRem(++Requests, Stride);
        if (rest == 0 && HashOf(request, number) is { } hash)
        {
            long bytes = answer is RangeResponse page ? (long)page.ScannedBytes : request.ValueBytes;
            _samples[number % SamplesMax] = (hash, 1 + (bytes / BytesPerCost));
        }
    }

    /// <returns>Median: a hash at which a split divides the load. Hot: the hash whose load is too large for any split
    /// to help. At most one of them is not 0; both are 0 if there are too few samples.</returns>
    public (ulong Median, ulong Hot) Locate(GroupMeta group)
    {
        (ulong Hash, long Cost)[] samples = [.. _samples.Where(one => one.Cost > 0 && group.Owns(one.Hash)).Order()];
        if (samples.Length < SamplesMin)
        {
            return default;
        }

        (long total, long passed) = (samples.Sum(static one => one.Cost), 0);
        ulong middle = samples.First(one => 2 * (passed += one.Cost) >= total).Hash;
        long below = samples.Where(one => one.Hash < middle).Sum(static one => one.Cost);
        long above = samples.Where(one => one.Hash > middle).Sum(static one => one.Cost);
        return Math.Max(below, above) < SideShareMin * total ? (0, middle) : (below >= above ? middle : middle + 1, 0);
    }

    private static ulong? HashOf(IGroupRequest request, long number) => request switch
    {
        WriteRequest write => KeyCodec.HashOf(write.Key.Span),
        GetRequest get => KeyCodec.HashOf(get.Key.Span),
        TransactRequest { Actions: var actions } => HashOf(actions[(int)(number % actions.Count)], number),
        TransactReadRequest { Items: var items } => HashOf(items[(int)(number % items.Count)], number),
        RangeRequest range when KeyCodec.HaveSameHash(range.Low.Span, range.High.Span) // a Query, not a Scan
            => KeyCodec.HashOf(range.Low.Span[(range.Index is > 0 and <= Limits.LocalIndexesMax ? 1 : 0)..]),
        VectorSearchRequest search when KeyCodec.HaveSameHash(search.Low.Span, search.High.Span)
            => KeyCodec.HashOf(search.Low.Span),
        _ => null,
    };
}
