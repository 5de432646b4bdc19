using System.Text.Json;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Streams;

/// <summary>GetShardIterator: returns a reader's starting position.</summary>
internal sealed class GetShardIteratorOperation(RouterContext context)
    : ControlOperation<GetShardIteratorWire, string>("GetShardIterator")
{
    /// <summary>A caller's present time may be slightly ahead of this node's.</summary>
    private static readonly TimeSpan s_clockTolerance = TimeSpan.FromSeconds(1);

    public override bool IsOfStreams => true;

    protected override Outcome<GetShardIteratorWire> Read(RequestBody body) => GetShardIteratorWire.Read(body);

    protected override IEnumerable<Demand> DemandsOf(GetShardIteratorWire input) => [new(Name, input.StreamArn ?? "")];

    protected override void Write(string result, ResponseWriter response)
    {
        Utf8JsonWriter json = response.Json;
        json.WriteStartObject();
        json.WriteString("ShardIterator"u8, result);
        json.WriteEndObject();
    }

    protected override async ValueTask<Outcome<string>> ActAsync(
        GetShardIteratorWire input, RequestAccess access, CancellationToken token)
    {
        if (context.Options.IsStrict && input is { NeedsNumber: false, SequenceNumber: not null })
        {
            return ApiErrors.SequenceNumberNotExpected;
        }

        if (input.TimestampMs > (context.Time.GetUtcNow() + s_clockTolerance).ToUnixTimeMilliseconds())
        {
            return ApiErrors.TimestampInFuture;
        }

        Outcome<StreamDefinition> stream = StreamArns.Find(context, access, input.StreamArn!); // required by the reader
        if (stream.Error is not null)
        {
            return stream.Error == ApiErrors.InvalidStreamArn ? stream.Error : ApiErrors.StreamMissing;
        }

        Outcome<FoundShard> shard = await FindShardAsync(stream.Value, input.ShardId!, token);
        if (shard.Error is not null)
        {
            return shard.Error;
        }

        Outcome<ChangeOffset> place = await PlaceAsync(stream.Value, input, shard.Value, token);
        return place.Error is not null
            ? place.Error
            : new ShardIterator(
                input.StreamArn!,
                shard.Value.Address,
                place.Value,
                input.Type is "TRIM_HORIZON" or "AT_TIMESTAMP",
                context.Time.GetUtcNow().ToUnixTimeMilliseconds())
            .Encode(context.Catalog.Current.Cluster.ClusterId);
    }

    private async ValueTask<Outcome<FoundShard>> FindShardAsync(
        StreamDefinition stream, string shardId, CancellationToken token)
    {
        bool isId = ShardIds.TryParse(shardId, out ShardIds id);

        // Another router may have listed the shard after a split that this one learns of by asking all groups.
        if (isId && context.Partitions.Map?.Find(id.Group) is null
            && (await DescribeStreamOperation.ListAsync(context, stream, token)).Error is { } error)
        {
            return error;
        }

        if (!isId || !context.Catalog.Current.Cluster.Groups.Any(range => range.Group == id.Group))
        {
            return ApiErrors.ShardNotFound;
        }

        Outcome<ShardsResponse> shards = await context.Partitions.AskAsync(
            new ShardsRequest { Group = id.Group, Table = stream.Table, Stream = stream.Id }, token);
        if (shards.Error is not null)
        {
            return shards.Error;
        }

        return shards.Value.Shards.FirstOrDefault(shard => ShardIds.Of(shard, id.Group) == id) is { } found
            ? new FoundShard(new ShardAddress(found.StartIndex, id.Group), found)
            : ApiErrors.ShardNotFound;
    }

    private async ValueTask<Outcome<ChangeOffset>> PlaceAsync(
        StreamDefinition stream, GetShardIteratorWire wire, FoundShard shard, CancellationToken token)
    {
        if (wire.Type == "TRIM_HORIZON")
        {
            return new ChangeOffset(shard.Shard.StartIndex, 0);
        }

        if (wire.TimestampMs is { } time)
        {
            return await new ShardTimeSearch(context, stream, shard.Address).FindAsync(time, token);
        }

        bool isLatest = wire.Type == "LATEST";
        ChangeOffset asked = default;
        if (!isLatest)
        {
            bool isNumber = ChangeOffset.TryParse(wire.SequenceNumber!, out asked); // required by the reader
            if (!isNumber || asked.Index < shard.Shard.StartIndex
                || (shard.Shard.EndIndex != 0 && asked.Index >= shard.Shard.EndIndex))
            {
                return ApiErrors.SequenceNumberOutside;
            }

            asked = wire.Type == "AFTER_SEQUENCE_NUMBER" ? asked.Next : asked;
        }

        Outcome<ChangesResponse> read = await context.Partitions.AskAsync(
            new ChangesRequest
            {
                Group = shard.Address.Group,
                Table = stream.Table,
                Stream = stream.Id,
                Shard = shard.Address.Start,
                From = new ChangePosition { Index = asked.Index, Ordinal = asked.Ordinal },
                Start = isLatest ? ChangeStart.Latest : ChangeStart.At,
                Limit = 1,
                MaxBytes = 1,
            },
            token);
        if (read.Error is not null)
        {
            return read.Error;
        }

        return read.Value.Trimmed || read.Value.NoShard ? ApiErrors.TrimmedData
            : isLatest ? new ChangeOffset(read.Value.Next.Index, read.Value.Next.Ordinal)
            : asked;
    }

    private sealed record FoundShard(ShardAddress Address, Shard Shard);
}
