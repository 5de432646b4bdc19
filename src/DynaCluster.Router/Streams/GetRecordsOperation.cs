using DynaCluster.Capacity.Metering;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Streams;

/// <summary>GetRecords: returns the changes from an iterator's position on, and the next iterator.</summary>
internal sealed class GetRecordsOperation(RouterContext context)
    : ControlOperation<GetRecordsWire, RecordsPage>("GetRecords")
{
    /// <summary>The size of one GetRecords response.</summary>
    private const int StreamBytesMax = 1024 * 1024;

    private static readonly TimeSpan s_shardIteratorDuration = TimeSpan.FromMinutes(15);
    private readonly StreamLag _lag = new();

    public override bool IsOfStreams => true;

    public override bool IsRead => true;

    protected override Outcome<GetRecordsWire> Read(RequestBody body) => GetRecordsWire.Read(body);

    /// <summary>An iterator proves nothing, so every call is authorized. An invalid one is reported as such.</summary>
    protected override IEnumerable<Demand> DemandsOf(GetRecordsWire input)
        => ShardIterator.Decode(input.ShardIterator, context.Catalog.Current.Cluster.ClusterId) is { } iterator
            ? [new(Name, iterator.Arn)]
            : [];

    protected override void Write(RecordsPage result, ResponseWriter response)
        => RecordsJson.Write(response, result, context.Options.Region);

    protected override async ValueTask<Outcome<RecordsPage>> ActAsync(
        GetRecordsWire input, RequestAccess access, CancellationToken token)
    {
        string cluster = context.Catalog.Current.Cluster.ClusterId;
        DateTimeOffset now = context.Time.GetUtcNow();
        if (ShardIterator.Decode(input.ShardIterator, cluster) is not { } iterator)
        {
            return ApiErrors.InvalidShardIterator;
        }

        if (now - DateTimeOffset.FromUnixTimeMilliseconds(iterator.IssuedMs) > s_shardIteratorDuration)
        {
            return ApiErrors.ExpiredIterator;
        }

        Outcome<StreamDefinition> stream = StreamArns.Find(context, access, iterator.Arn);
        if (stream.Error is not null)
        {
            return stream.Error;
        }

        Outcome<ChangesResponse> read = await ReadAsync(stream.Value, iterator, input.Limit, token);
        if (read.Error is not null)
        {
            return read.Error;
        }

        ChangesResponse changes = read.Value;
        if (!input.IsOfTrigger)
        {
            context.Capacity.Meters.Find(stream.Value.Table)?.Count(MeteredOperation.GetRecords);
        }

        _lag.Read(stream.Value.TableName, changes.Changes, now);
        string? next = changes.Ended
            ? null
            : new ShardIterator(
                iterator.Arn,
                iterator.Shard,
                new ChangeOffset(changes.Next.Index, changes.Next.Ordinal),
                IsHorizon: false,
                now.ToUnixTimeMilliseconds()).Encode(cluster);
        return new RecordsPage(stream.Value, iterator.Shard.Group, changes.Changes, next)
        {
            Cluster = cluster,
            HasMore = changes.HasMore,
        };
    }

    private async ValueTask<Outcome<ChangesResponse>> ReadAsync(
        StreamDefinition stream, ShardIterator iterator, int limit, CancellationToken token)
    {
        var request = new ChangesRequest
        {
            Group = iterator.Shard.Group,
            Table = stream.Table,
            Stream = stream.Id,
            Shard = iterator.Shard.Start,
            From = new ChangePosition { Index = iterator.Place.Index, Ordinal = iterator.Place.Ordinal },
            Start = ChangeStart.At,
            Limit = (uint)limit,
            MaxBytes = StreamBytesMax,
        };
        Outcome<ChangesResponse> read = await context.Partitions.AskAsync(request, token);
        if (read.Error is null && read.Value.Trimmed && iterator.IsHorizon)
        {
            // The horizon is where the kept part begins now.
            request.From = read.Value.FirstKept;
            read = await context.Partitions.AskAsync(request, token);
        }

        return read.Error is null && (read.Value.Trimmed || read.Value.NoShard) ? ApiErrors.TrimmedData : read;
    }
}

/// <param name="NextIterator">Null: the shard is closed and drained.</param>
internal sealed record RecordsPage(
    StreamDefinition Stream, uint Group, IReadOnlyList<Change> Changes, string? NextIterator)
{
    /// <summary>Id of the cluster: part of what makes an event unique.</summary>
    public required string Cluster { get; init; }

    public bool HasMore { get; init; }
}
