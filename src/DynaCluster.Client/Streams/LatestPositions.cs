using System.Globalization;
using System.Numerics;
using DynaCluster.Client.Errors;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Client.Streams;

/// <summary>
/// Converts LATEST to positions that can be stored. A LATEST iterator is opaque and expires, so the newest record of
/// each shard is found by binary search over sequence numbers. The result is always a record that existed, so an
/// inexact search can deliver older changes but cannot skip a later one.
/// </summary>
internal static class LatestPositions
{
    /// <summary>Covers two billion log entries, far more than a group appends during the life of a shard.</summary>
    private const long FirstStep = 1L << 50;

    /// <returns>The position of each shard by its ID.</returns>
    public static async Task<AttributeMap> FindAsync(
        DynaClient client, StreamDescription stream, bool isOfTrigger, CancellationToken token)
    {
        ShardPosition[] found = await Task.WhenAll(stream.Shards.Select(shard => shard.EndingSequenceNumber.Length > 0
            ? Task.FromResult(ShardPosition.End)
            : SearchAsync(
                client, ShardPosition.Horizon.RequestFor(stream.StreamArn, shard.ShardId), isOfTrigger, token)));
        AttributeMap positions = new();
        foreach ((StreamShard shard, ShardPosition position) in stream.Shards.Zip(found))
        {
            positions[shard.ShardId] = position.Word;
        }

        return positions;
    }

    private static async Task<ShardPosition> SearchAsync(
        DynaClient client, GetShardIteratorRequest request, bool isOfTrigger, CancellationToken token)
    {
        if (await FirstRecordAsync(client, request, isOfTrigger, token) is not { } newest)
        {
            return ShardPosition.Horizon;
        }

        request.ShardIteratorType = "AT_SEQUENCE_NUMBER";
        for (long step = FirstStep; step > 0; step /= 2)
        {
            request.SequenceNumber = (BigInteger.Parse(newest, CultureInfo.InvariantCulture) + step)
                .ToString(CultureInfo.InvariantCulture).PadLeft(newest.Length, '0');
            newest = await FirstRecordAsync(client, request, isOfTrigger, token) ?? newest;
        }

        return ShardPosition.After(newest);
    }

    /// <returns>The sequence number of the record at a position; null if there is none yet.</returns>
    public static async Task<string?> FirstRecordAsync(
        DynaClient client, GetShardIteratorRequest request, bool isOfTrigger, CancellationToken token)
    {
        try
        {
            GetRecordsResponse page = new() { NextShardIterator = await client.GetShardIteratorAsync(request, token) };
            do
            {
                page = await client.GetRecordsAsync(
                    new() { ShardIterator = page.NextShardIterator, Limit = 1, IsOfTrigger = isOfTrigger }, token);
            }
            while (page is { Records.Count: 0, HasMore: true });

            return page.Records.FirstOrDefault()?.SequenceNumber;
        }
        catch (ValidationException)
        {
            return null; // the shard has just closed, and the number is beyond its end
        }
    }
}
