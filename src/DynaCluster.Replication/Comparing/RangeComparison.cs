using DynaCluster.Protocol;

namespace DynaCluster.Replication.Comparing;

/// <summary>Returns one side's digests for a range of the hash ring.</summary>
internal delegate Task<RangeDigestResponse> DigestRange(RangeDigestRequest request, CancellationToken token);

/// <summary>
/// Finds the parts of a hash range in which two sides differ, using only digests: both sides read all their data but
/// exchange only a few numbers. The slice size adapts to the number of item versions, so that no request takes long.
/// </summary>
internal sealed class RangeComparison(DigestRange own, DigestRange other)
{
    /// <summary>The versions that a comparison of two regions digests at once, and log2 of the number of parts into
    /// which it divides them.</summary>
    private const int ComparedVersionsWanted = 100_000;
    private const int ComparedPartsLog2 = 6;

    private const int FirstSlices = 64;
    private const int RecheckedAtOnce = 64;

    /// <summary>Tombstones later than this time are compared too. If null, only items are compared.</summary>
    public ulong? TombstonesAbove { get; init; }

    /// <summary>The number of local item versions that have been compared so far.</summary>
    public ulong Versions { get; private set; }

    public ulong Digest { get; private set; }

    public ulong OtherDigest { get; private set; }

    /// <summary>Returns the ranges that differ, in ascending order. Adjacent ranges are merged.</summary>
    public async Task<List<HashRange>> FindAsync(HashRange range, CancellationToken token)
    {
        List<HashRange> differing = [];
        ulong width = ((range.High - range.Low) / FirstSlices) + 1;
        for (ulong low = range.Low; ;)
        {
            ulong high = range.High - low < width ? range.High : low + width - 1;
            ulong versions = await CompareAsync(new HashRange(low, high), differing, token);
            if (high == range.High)
            {
                return differing;
            }

            low = high + 1;
            width = (ulong)Math.Clamp(
                width * ((double)ComparedVersionsWanted / Math.Max(versions, 1)), 1, long.MaxValue);
        }
    }

    /// <summary>Compares ranges that have differed again, many at a time, and returns the parts that still differ.
    /// </summary>
    public async Task<List<HashRange>> RecheckAsync(List<HashRange> ranges, CancellationToken token)
    {
        List<HashRange> differing = [];
        foreach (HashRange[] some in ranges.Chunk(RecheckedAtOnce))
        {
            List<HashRange>[] found = [.. some.Select(static _ => new List<HashRange>())];
            await Task.WhenAll(some.Zip(
                found, (range, parts) => new RangeComparison(own, other).CompareAsync(range, parts, token)));
            differing.AddRange(found.SelectMany(static parts => parts));
        }

        return differing;
    }

    /// <returns>The number of versions in the slice, on the side that has more.</returns>
    private async Task<ulong> CompareAsync(HashRange slice, List<HashRange> differing, CancellationToken token)
    {
        RangeDigestRequest request = new()
        {
            LowHash = slice.Low,
            HighHash = slice.High,
            PartsLog2 = ComparedPartsLog2,
            Tombstones = TombstonesAbove is not null,
            TombstonesAbove = TombstonesAbove ?? 0,
        };
        RangeDigestResponse[] sides = await Task.WhenAll(own(request, token), other(request, token));
        (RangeDigestResponse local, RangeDigestResponse remote) = (sides[0], sides[1]);
        ulong width = ((slice.High - slice.Low) >> ComparedPartsLog2) + 1; // must match the groups' part size
        (ulong versions, ulong others) = (0, 0);
        for (int part = 0; part < local.Digests.Count; part++)
        {
            versions += local.Versions[part];
            others += remote.Versions[part];
            Digest = unchecked(Digest + local.Digests[part]);
            OtherDigest = unchecked(OtherDigest + remote.Digests[part]);
            if (local.Digests[part] != remote.Digests[part] || local.Versions[part] != remote.Versions[part])
            {
                ulong low = slice.Low + ((ulong)part * width);
                Add(differing, new HashRange(low, slice.High - low < width ? slice.High : low + width - 1));
            }
        }

        Versions += versions;
        return Math.Max(versions, others);
    }

    private static void Add(List<HashRange> ranges, HashRange next)
    {
        if (ranges.Count > 0 && ranges[^1].High + 1 == next.Low)
        {
            ranges[^1] = new HashRange(ranges[^1].Low, next.High);
        }
        else
        {
            ranges.Add(next);
        }
    }
}
