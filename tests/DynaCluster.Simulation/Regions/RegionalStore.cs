using System.Buffers.Binary;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Routing.Items;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Worlds;
using Google.Protobuf;

namespace DynaCluster.Simulation.Regions;

/// <summary>
/// A client of one table, which uses a router of its own region, or of another one while its own lacks the table. The
/// workloads build their requests for the first region, so this gives them the table's id in the region that it uses.
/// </summary>
internal sealed class RegionalStore(SimulatedRegions regions, int home, string name) : IItemStore
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    public ValueTask<Outcome<WriteResponse>> WriteAsync(ulong hash, WriteRequest request, CancellationToken token)
        => CallAsync((items, table, late) => items.WriteAsync(hash, For(table, request), late));

    public ValueTask<Outcome<GetResponse>> GetAsync(ulong hash, GetRequest request, CancellationToken token)
        => CallAsync((items, table, late) => items.GetAsync(hash, For(table, request), late));

    public ValueTask<Outcome<RangePart>> ReadRangeAsync(ulong lowHash, RangeRequest request, CancellationToken token)
        => throw new NotSupportedException("No workload of several regions reads ranges.");

    /// <summary>Loses the responses to some committed transactions, and retries much later, so that tokens are needed
    /// across handovers.</summary>
    public async ValueTask<Outcome<TransactResponse>> TransactAsync(
        TransactRequest request, IReadOnlyList<ulong> hashes, CancellationToken token)
    {
        Outcome<TransactResponse> outcome = await CallAsync((items, table, late) => items.TransactAsync(
            new() { Token = request.Token, Actions = { request.Actions.Select(one => For(table, one)) } }, hashes,
                late));
        if (regions.World.Random.Next(4) > 0)
        {
            return outcome;
        }

        await Task.Delay(TimeSpan.FromSeconds(regions.World.Random.Next(5)), regions.World.Time, token);
        return ApiErrors.InternalFailure;
    }

    public ValueTask<Outcome<IReadOnlyList<GetResponse>>> TransactReadAsync(
        IReadOnlyList<GetRequest> items, IReadOnlyList<ulong> hashes, CancellationToken token)
        => CallAsync((store, table, late)
            => store.TransactReadAsync([.. items.Select(item => For(table, item))], hashes, late));

    private static WriteRequest For(TableSchema table, WriteRequest request)
        => new(request) { Target = TargetOf(table), Key = KeyOf(table, request.Key) };

    private static Target TargetOf(TableSchema table) => new() { Table = table.Id, SchemaVersion = table.Version };

    private static ByteString KeyOf(TableSchema table, ByteString key)
    {
        byte[] own = key.ToByteArray();
        BinaryPrimitives.WriteUInt32BigEndian(own, table.Id);
        return ByteString.CopyFrom(own);
    }

    private GetRequest For(TableSchema table, GetRequest request) => new(request)
    {
        Target = TargetOf(table),
        Key = KeyOf(table, request.Key),
        Consistent = !regions.Mutant.ReadsMirrors,
    };

    private async ValueTask<Outcome<T>> CallAsync<T>(
        Func<IItemStore, TableSchema, CancellationToken, ValueTask<Outcome<T>>> call)
    {
        Outcome<T> outcome = ApiErrors.NotApplied;
        (SimulatedCluster Cluster, NodeLife Life, TableSchema Table)[] routers =
        [
            .. from cluster in regions.Clusters
               from life in cluster.Serving
               let table = life.Host!.Catalog.Current.Find(name) // it serves
               where table is { Definition: { Status: TableStatus.Active or TableStatus.Updating, IsReadOnly: false } }
               orderby cluster != regions.Clusters[home]
               select (cluster, life, table.Schema),
        ];
        if (routers is [var (region, router, schema), ..])
        {
            try
            {
                outcome = await router.Process.CallAsync(async () =>
                {
                    using CancellationTokenSource late = new(s_deadline, router.Process.Time);
                    router.Router ??= new SimulatedRouter(region, router, router.Host!);
                    return await call(router.Router.Items, schema, late.Token);
                }).OnContext();
            }
            catch (Exception lost) when (lost is ProcessLostException or OperationCanceledException)
            {
                return ApiErrors.InternalFailure;
            }
        }

        // The replica may have been deleted meanwhile.
        if (outcome.Error is not ({ Status: 503 } or { Type: "ResourceNotFoundException" }))
        {
            return outcome;
        }

        await Task.Delay(s_pause, regions.World.Time);
        return ApiErrors.NotApplied;
    }
}
