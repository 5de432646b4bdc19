using System.Buffers.Binary;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Replication;

/// <summary>What one side has of a table, summed up and listed as groups do it.</summary>
internal sealed class StoredVersions(params VersionedItem[] versions)
{
    private VersionedItem[] _versions = versions;

    public void Set(params VersionedItem[] changed) => _versions = changed;

    public RangeDigestResponse Sum(RangeDigestRequest request)
    {
        ulong width = ((request.HighHash - request.LowHash) >> (int)request.PartsLog2) + 1;
        RangeDigestResponse sum = new();
        sum.Digests.Add(new ulong[1 << (int)request.PartsLog2]);
        sum.Versions.Add(new ulong[1 << (int)request.PartsLog2]);
        foreach (VersionedItem version in In(request.LowHash, request.HighHash))
        {
            int part = (int)((HashOf(version) - request.LowHash) / width);
            sum.Digests[part] = unchecked(sum.Digests[part] + (HashOf(version) * 31) + version.Time);
            sum.Versions[part]++;
        }

        return sum;
    }

    public VersionsResponse List(VersionsRequest request)
    {
        VersionedItem[] found = [.. In(request.LowHash, request.HighHash)
            .Where(version => version.Key.Span.SequenceCompareTo(request.After.Span) > 0)
            .OrderBy(HashOf)];
        VersionsResponse response = new() { More = found.Length > request.Limit };
        response.Versions.Add(found.Take((int)request.Limit));
        return response;
    }

    private static ulong HashOf(VersionedItem version) => BinaryPrimitives.ReadUInt64BigEndian(version.Key.Span);

    private IEnumerable<VersionedItem> In(ulong low, ulong high)
        => _versions.Where(version => HashOf(version) >= low && HashOf(version) <= high);
}
