using DynaCluster.Model.Errors;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Topology;
using DynaCluster.Model.Vectors;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Routing.Items;
using DynaCluster.Simulation.Nodes;
using Google.Protobuf;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Routing;

/// <summary>Each group has one entry, whose score is the group's number.</summary>
public sealed class VectorSearchTests : IPartitionChannel
{
    private const ulong Quarter = 1UL << 62;

    private PartitionMap _known = new([(1, 0), (2, 2 * Quarter)]);
    private PartitionMap? _split;
    private uint _failing;

    [Fact]
    public async Task HazardV07_A_split_restarts_the_search_with_the_new_groups()
    {
        _split = new([(1, 0, 1), (2, 2 * Quarter, 2), (3, 3 * Quarter, 1)]);
        Assert.Equal([1f, 2, 3], (await SearchAsync()).Value.Items.Select(static item => item.Score));
    }

    [Fact]
    public async Task HazardV07_A_group_that_fails_fails_the_search()
    {
        _failing = 2;
        Assert.Equal(ApiErrors.InternalFailure.Type, (await SearchAsync()).Error?.Type);
    }

    [Fact]
    public async Task The_search_of_one_HASH_value_reads_one_group()
        => Assert.Equal(
            2, Assert.Single((await SearchAsync(KeyCodec.HashEdge(GlobalIndexSchema.FirstId, 3 * Quarter))).Value.Items)
                .Score);

    public ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
    {
        if (request is not VectorSearchRequest { Target: var target })
        {
            _known = _split!;
            return new(new CatalogResponse());
        }

        RequestError? error = target.Group == _failing
            ? new() { Fate = RequestFate.Refused, Type = ApiErrors.InternalFailure.Type }
            : target.RangeEpoch != (_split ?? _known).EpochOf(target.Group)
                ? new() { Fate = RequestFate.NotApplied, Type = PartitionClient.StaleRangeType }
            : null;
        VectorMatch match = new() { Score = target.Group, Key = ByteString.CopyFrom((byte)target.Group) };
        return new(error is null ? new VectorSearchResponse { Matches = { match } } : new() { Error = error });
    }

    private Task<Outcome<NearestItems>> SearchAsync(params byte[] low) => VectorSearch.RunAsync(
        new PartitionClient(this, new ScriptedView(() => _known), new FakeTimeProvider(), new Random(1)),
        new VectorSchema("emb", 1, VectorDistance.Euclidean),
        new() { Target = new(), Index = GlobalIndexSchema.FirstId, TopK = 10, Low = ByteString.CopyFrom(low) },
        TestContext.Current.CancellationToken);
}
