using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Streams;

/// <summary>DescribeStream: the stream and its shards from all groups, sorted by shard id.</summary>
internal sealed class DescribeStreamOperation(RouterContext context)
    : ControlOperation<DescribeStreamWire, StreamAnswer>("DescribeStream")
{
    /// <summary>The shards of a DescribeStream without a Limit. As JSON, they take less than 1 MB.</summary>
    private const int ShardsUnlimitedPageMax = 3900;

    public override bool IsOfStreams => true;

    protected override Outcome<DescribeStreamWire> Read(RequestBody body) => DescribeStreamWire.Read(body);

    protected override IEnumerable<Demand> DemandsOf(DescribeStreamWire input) => [new(Name, input.StreamArn ?? "")];

    protected override void Write(StreamAnswer result, ResponseWriter response)
        => StreamDescriptionJson.Write(response.Json, result, context.Options);

    protected override async ValueTask<Outcome<StreamAnswer>> ActAsync(
        DescribeStreamWire input, RequestAccess access, CancellationToken token)
    {
        Outcome<StreamDefinition> stream = StreamArns.Find(context, access, input.StreamArn!); // required by the reader
        if (stream.Error is not null)
        {
            return stream.Error;
        }

        Outcome<List<StreamShard>> all = await ListAsync(context, stream.Value, token);
        if (all.Error is not null)
        {
            return all.Error;
        }

        StreamShard[] behind =
        [
            .. all.Value
                .Where(shard => input.FilterShardId is null || shard.ParentId == input.FilterShardId)
                .Where(shard => string.CompareOrdinal(shard.Id, input.AfterShardId) > 0)
                .OrderBy(shard => shard.Id, StringComparer.Ordinal),
        ];

        // Some connectors never ask for a second page, and even a small table has shards in every group.
        int limit = input.Limit ?? (context.Options.IsStrict ? Limits.ShardsPageMax : ShardsUnlimitedPageMax);
        StreamShard[] page = behind.Length > limit ? behind[..limit] : behind;
        return new StreamAnswer(stream.Value, page, behind.Length > limit ? page[^1].Id : null);
    }

    internal static async ValueTask<Outcome<List<StreamShard>>> ListAsync(
        RouterContext context, StreamDefinition stream, CancellationToken token)
    {
        Outcome<(uint Group, ShardsResponse Response)[]> all = await context.Partitions.AskAllAsync(
            (group, epoch)
                => new ShardsRequest { Group = group, RangeEpoch = epoch, Table = stream.Table, Stream = stream.Id },
            token);
        return all.Error is { } error
            ? error
            : all.Value.SelectMany(one => one.Response.Shards, (one, shard) => new StreamShard(one.Group, shard))
                .ToList();
    }
}

/// <param name="LastShardId">Null: there are no more shards.</param>
internal sealed record StreamAnswer(
    StreamDefinition Stream, IReadOnlyList<StreamShard> Shards, string? LastShardId);
