using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Routing.Items;

namespace DynaCluster.Router.Owners;

/// <summary>The items of some mirrors, at the stretch cluster that owns them.</summary>
internal sealed class GatewayItems(GatewayCall gateways, IReadOnlyList<TableDefinition> mirrors) : IItemStore
{
    public ValueTask<Outcome<WriteResponse>> WriteAsync(ulong hash, WriteRequest request, CancellationToken token)
        => CallAsync(new() { Write = request }, static response => response.Write, token);

    public ValueTask<Outcome<GetResponse>> GetAsync(ulong hash, GetRequest request, CancellationToken token)
        => CallAsync(new() { Get = request }, static response => response.Get, token);

    public ValueTask<Outcome<RangePart>> ReadRangeAsync(ulong lowHash, RangeRequest request, CancellationToken token)
        => CallAsync(
            new() { Range = new() { Request = request, LowHash = lowHash } },
            static response => new RangePart(response.Range, response.LastHash), token);

    public ValueTask<Outcome<TransactResponse>> TransactAsync(
        TransactRequest request, IReadOnlyList<ulong> hashes, CancellationToken token)
        => CallAsync(new() { Transact = request }, static response => response.Transact, token);

    public ValueTask<Outcome<IReadOnlyList<GetResponse>>> TransactReadAsync(
        IReadOnlyList<GetRequest> items, IReadOnlyList<ulong> hashes, CancellationToken token)
        => CallAsync<IReadOnlyList<GetResponse>>(
            new() { TransactRead = new() { Items = { items } } }, static response => response.TransactRead.Items,
            token);

    /// <summary>Changes a table in its owner's catalog.</summary>
    /// <returns>The owner's definition after the change.</returns>
    public ValueTask<Outcome<TableDefinition>> ChangeAsync(CatalogRequest change, CancellationToken token)
        => CallAsync(new() { Change = change }, static response => response.Table, token);

    /// <returns>Null if the owner has a quorum.</returns>
    public async ValueTask<ApiError?> PingAsync(CancellationToken token)
        => (await CallAsync(new() { Ping = new() }, static response => response, token)).Error;

    private async ValueTask<Outcome<T>> CallAsync<T>(
        GatewayRequest request, Func<GatewayResponse, T> read, CancellationToken token)
    {
        request.Tables.Add(mirrors.Select(GatewayCalls.Describe));
        GatewayResponse response = await gateways(mirrors[0].Global.Ownership.Owner, request, token);
        return GatewayCalls.ErrorOf(response) is { } error ? error : read(response);
    }
}
