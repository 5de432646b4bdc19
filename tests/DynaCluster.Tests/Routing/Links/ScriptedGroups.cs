using DynaCluster.Protocol;
using DynaCluster.Routing;
using Google.Protobuf;

namespace DynaCluster.Tests.Routing.Links;

/// <summary>Groups that answer as the test says.</summary>
internal sealed class ScriptedGroups : IPartitionChannel
{
    public Func<WriteRequest, CancellationToken, Task<WriteResponse>> OnWrite { get; set; }
        = static (_, _) => Task.FromResult(new WriteResponse());

    public Func<GetRequest, GetResponse> OnGet { get; set; } = static _ => new GetResponse();

    public Func<CatalogRequest, CatalogResponse> OnCatalog { get; set; } = static _ => new CatalogResponse();

    public Func<IndexBatchRequest, IndexBatchResponse> OnIndex { get; set; }
        = static _ => throw new NotSupportedException();

    public Func<ReplicationRequest, CancellationToken, Task<ReplicationResponse>> OnReplicate { get; set; }
        = static (_, _) => Task.FromResult(new ReplicationResponse { Error = NotApplied() });

    public ByteString Page { get; set; } = ByteString.Empty;

    public bool HasLocks { get; set; }

    public async ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token) => request switch
    {
        WriteRequest write => await OnWrite(write, token),
        GetRequest get => OnGet(get),
        RangeRequest range => new RangeResponse { Count = range.Limit, Items = Page },
        TableStatisticsRequest statistics => new TableStatisticsResponse { ItemCount = statistics.Target.Table },
        ChangesRequest => new ChangesResponse { Ended = true },
        ShardsRequest shards => new ShardsResponse { Shards = { new Shard { StartIndex = shards.Stream } } },
        SchemaRequest => new SchemaResponse(),
        IndexBatchRequest batch => OnIndex(batch),
        ReplicationRequest replication => await OnReplicate(replication, token),
        CatalogRequest change => OnCatalog(change),
        LocksRequest => new LocksResponse { Any = HasLocks },
        _ => throw new NotSupportedException(request.Name),
    };

    public static RequestError NotApplied(ulong leader = 0)
        => new() { Fate = RequestFate.NotApplied, LeaderNode = leader };
}
