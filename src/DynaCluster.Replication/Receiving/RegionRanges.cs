using System.Buffers.Binary;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Topology;
using DynaCluster.Protocol;
using DynaCluster.Routing;

namespace DynaCluster.Replication.Receiving;

/// <summary>
/// Reads ranges of a table's hash ring across all groups of this region as if they were one group. Thread-safe.
/// </summary>
internal sealed class RegionRanges(ReplicatorParts parts)
{
    /// <summary>Returns the digests of a range, summed over all groups that own a part of it.</summary>
    /// <param name="range">The range to read. Its table field is ignored.</param>
    /// <exception cref="TimeoutException">A group did not respond in time.</exception>
    public async Task<RangeDigestResponse> DigestAsync(uint table, RangeDigestRequest range, CancellationToken token)
    {
        RangeDigestRequest request = new(range) { Table = table };
        ReplicationResponse[] responses = await Task.WhenAll(GroupsIn(range.LowHash, range.HighHash).Select(
            one => CallGroupAsync(new() { Group = one.Group, RangeEpoch = one.Epoch, Digest = request }, token)));
        if (responses.Any(static one => one.Error is not null))
        {
            return await DigestAsync(table, range, token);
        }

        RangeDigestResponse sum = new();
        sum.Digests.Add(new ulong[1 << (int)range.PartsLog2]);
        sum.Versions.Add(new ulong[1 << (int)range.PartsLog2]);
        foreach (RangeDigestResponse one in responses.Select(static response => response.Digest))
        {
            for (int part = 0; part < sum.Digests.Count; part++)
            {
                sum.Digests[part] = unchecked(sum.Digests[part] + one.Digests[part]);
                sum.Versions[part] += one.Versions[part];
            }
        }

        return sum;
    }

    /// <summary>Returns the digests of a range in a single group.</summary>
    /// <inheritdoc cref="DigestAsync(uint, RangeDigestRequest, CancellationToken)"/>
    public async Task<RangeDigestResponse> DigestAsync(
        uint table, uint group, RangeDigestRequest range, CancellationToken token)
    {
        RangeDigestRequest request = range.Clone();
        request.Table = table;
        return (await CallGroupAsync(new ReplicationRequest { Group = group, Digest = request }, token)).Digest;
    }

    /// <summary>
    /// Lists the item versions in a range. The groups are read in ring order, which is also key order.
    /// </summary>
    /// <inheritdoc cref="DigestAsync(uint, RangeDigestRequest, CancellationToken)" path="/exception"/>
    public async Task<VersionsResponse> ListAsync(uint table, VersionsRequest range, CancellationToken token)
    {
        VersionsRequest request = range.Clone();
        request.Table = table;
        request.Limit = Math.Clamp(range.Limit, 1, Limits.VersionsListedMax);
        VersionsResponse all = new();
        ulong first = range.After.Length >= sizeof(ulong)
            ? Math.Max(range.LowHash, BinaryPrimitives.ReadUInt64BigEndian(range.After.Span))
            : range.LowHash;
        foreach ((uint group, ulong epoch) in GroupsIn(first, range.HighHash))
        {
            if (request.Limit == 0)
            {
                all.More = true;
                break;
            }

            if (await CallGroupAsync(new() { Group = group, RangeEpoch = epoch, Versions = request }, token)
                is not { Error: null, Versions: var page })
            {
                return await ListAsync(table, range, token);
            }

            all.Versions.Add(page.Versions);
            all.More = page.More;
            if (page.More)
            {
                break;
            }

            request.Limit -= (uint)page.Versions.Count;
        }

        return all;
    }

    private IEnumerable<(uint Group, ulong Epoch)> GroupsIn(ulong low, ulong high)
    {
        PartitionMap map = parts.Catalog.Current.Map!; // the table exists, so the cluster has a map
        for (int position = map.PositionOf(low); position < map.Count && map.At(position).Low <= high; position++)
        {
            yield return map.OwnerOf(map.At(position).Low);
        }
    }

    /// <returns>An error only if the group has split since the request's epoch, and the map shows it.</returns>
    private async Task<ReplicationResponse> CallGroupAsync(ReplicationRequest request, CancellationToken token)
    {
        using CancellationTokenSource timeout = new(Limits.RegionReadDuration, parts.Time);
        using CancellationTokenSource linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, token);
        Backoff backoff = new(parts.NewRandom(), Limits.RoutingDelayFirst, Limits.RoutingDelayMax);
        try
        {
            while (true)
            {
                ReplicationResponse response = await parts.Partitions.AskAsync(request, linked.Token);
                if (response.Error is null || (request.RangeEpoch != 0
                    && parts.Catalog.Current.Map?.EpochOf(request.Group) > request.RangeEpoch))
                {
                    return response;
                }

                await Task.Delay(backoff.Next(), parts.Time, linked.Token);
            }
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            throw new TimeoutException($"group {request.Group} did not respond in time");
        }
    }
}
