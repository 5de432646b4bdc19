using System.Runtime.CompilerServices;
using DynaCluster.Model;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Replication.Links;
using DynaCluster.Replication.Receiving;
using Google.Protobuf;

namespace DynaCluster.Replication.Comparing;

/// <summary>
/// Compares a table with its replica in another region and reports the keys that differ. Concurrent writes always cause
/// transient differences, so it rechecks the differing keys and reports only those that have not changed.
/// </summary>
internal sealed class TableVerification(
    ReplicatorParts parts, RegionRanges ranges, TableEntry table, RegionLink link)
{
    /// <summary>How many times a comparison rechecks the differences, and the pause before each check.</summary>
    private const int ComparisonLooksMax = 5;
    private static readonly TimeSpan s_comparisonPause = TimeSpan.FromSeconds(1);

    private readonly RangeComparison _comparison = new(
        (request, token) => ranges.DigestAsync(table.Schema.Id, request, token),
        (request, token) => link.DigestAsync(table.Definition.Global.Id, request, token));

    /// <param name="limit">The maximum number of differing keys to list.</param>
    /// <exception cref="RegionUnreachableException">The other region does not respond.</exception>
    /// <exception cref="TimeoutException">A group of this region does not respond.</exception>
    public async Task<VerifyTableResponse> RunAsync(int limit, CancellationToken token)
    {
        List<HashRange> differing = await _comparison.FindAsync(HashRange.All, token);
        VerifyTableResponse response = new()
        {
            Items = _comparison.Versions,
            Digest = _comparison.Digest,
            OtherDigest = _comparison.OtherDigest,
        };
        Dictionary<ByteString, Difference> found = await ListAsync(differing, token);
        for (int checks = 1; checks < ComparisonLooksMax && found.Count > 0; checks++)
        {
            await Task.Delay(s_comparisonPause, parts.Time, token);
            Dictionary<ByteString, Difference> rechecked = await ListAsync(differing, token);
            int before = found.Count;
            found = found.Where(one => rechecked.GetValueOrDefault(one.Key) == one.Value).ToDictionary();
            if (found.Count == before)
            {
                break;
            }
        }

        response.Differing = (ulong)found.Count;
        response.Keys.Add(found.Take(limit).Select(one => Describe(one.Key, one.Value)));
        return response;
    }

    private async Task<Dictionary<ByteString, Difference>> ListAsync(List<HashRange> differing, CancellationToken token)
    {
        Dictionary<ByteString, Difference> found = [];
        foreach (HashRange range in differing)
        {
            await ListAsync(range, found, token);
        }

        return found;
    }

    /// <summary>Reads the versions of both regions in key order, and records the keys that differ.</summary>
    private async Task ListAsync(HashRange range, Dictionary<ByteString, Difference> found, CancellationToken token)
    {
        await using IAsyncEnumerator<VersionedItem> local = WalkAsync(
            (request, callToken) => ranges.ListAsync(table.Schema.Id, request, callToken), range, token)
            .GetAsyncEnumerator(token);
        await using IAsyncEnumerator<VersionedItem> remote = WalkAsync(
            (request, callToken) => link.ListAsync(table.Definition.Global.Id, request, callToken), range, token)
            .GetAsyncEnumerator(token);
        bool hasLocal = await local.MoveNextAsync();
        bool hasRemote = await remote.MoveNextAsync();
        while ((hasLocal || hasRemote) && found.Count < Limits.DifferencesMax)
        {
            int order = hasLocal ? -1 : 1; // if one side has ended, the other side's key comes first
            if (hasLocal && hasRemote)
            {
                order = local.Current.Key.Span.SequenceCompareTo(remote.Current.Key.Span);
            }

            VersionedItem? own = order <= 0 ? local.Current : null;
            VersionedItem? other = order >= 0 ? remote.Current : null;
            if (Version.Of(own) != Version.Of(other))
            {
                found.Add((own ?? other)!.Key, new Difference(Version.Of(own), Version.Of(other))); // one is set
            }

            hasLocal = order <= 0 ? await local.MoveNextAsync() : hasLocal;
            hasRemote = order >= 0 ? await remote.MoveNextAsync() : hasRemote;
        }
    }

    private static async IAsyncEnumerable<VersionedItem> WalkAsync(
        Func<VersionsRequest, CancellationToken, Task<VersionsResponse>> list,
        HashRange range,
        [EnumeratorCancellation] CancellationToken token)
    {
        VersionsRequest request = new()
        {
            LowHash = range.Low,
            HighHash = range.High,
            Limit = Limits.VersionsListedMax,
        };
        bool hasMore = true;
        while (hasMore)
        {
            VersionsResponse page = await list(request, token);
            foreach (VersionedItem version in page.Versions)
            {
                yield return version;
            }

            hasMore = page.More && page.Versions.Count > 0;
            request.After = hasMore ? page.Versions[^1].Key : request.After;
        }
    }

    private KeyDifference Describe(ByteString key, Difference difference) => new()
    {
        Key = KeyText.Of(table.Schema, key.Span),
        OwnMs = HybridTime.Milliseconds(difference.Own.Time),
        OwnRegion = RegionNameOf(difference.Own.Region),
        OtherMs = HybridTime.Milliseconds(difference.Other.Time),
        OtherRegion = RegionNameOf(difference.Other.Region),
    };

    private string RegionNameOf(uint region)
        => table.Definition.Global.Find(region)?.Region ?? "";

    /// <summary>The version of one key on each side; default means that the side has none.</summary>
    private readonly record struct Difference(Version Own, Version Other);

    private readonly record struct Version(ulong Time, uint Region, ulong Digest)
    {
        public static Version Of(VersionedItem? item)
            => item is null ? default : new Version(item.Time, item.Region, item.Digest);
    }
}
