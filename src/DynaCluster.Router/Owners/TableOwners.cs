using System.Runtime.CompilerServices;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Routing.Items;
using DynaCluster.Routing.Transactions;

namespace DynaCluster.Router.Owners;

/// <summary>
/// Sends writes and strongly consistent reads to the owner of their table, which is this cluster unless the table is a
/// mirror. During a handover it waits and retries. Thread-safe.
/// </summary>
internal sealed class TableOwners(
    CatalogView catalog, PartitionClient partitions, GatewayCall gateways, TimeProvider time, Random random)
    : IItemStore
{
    /// <summary>How long a request waits for a handover to end.</summary>
    private static readonly TimeSpan s_handoverPatience = TimeSpan.FromSeconds(12);

    private static readonly TimeSpan s_retryPause = TimeSpan.FromMilliseconds(100);

    private readonly FormerOwners _formerOwners = new(gateways, time);

    private delegate ValueTask<Outcome<T>> StoreCall<TState, T>(
        IItemStore store, TState state, CancellationToken token);

    public LocalItems Local { get; } = new(partitions, new TransactionClient(partitions, random));

    public ValueTask<Outcome<WriteResponse>> WriteAsync(ulong hash, WriteRequest request, CancellationToken token)
        => RunAsync(
            new TableIds(request.Target.Table), (hash, request),
            static (store, call, cancel) => store.WriteAsync(call.hash, call.request, cancel), token);

    /// <summary>Retries a write whose item a transaction had locked.</summary>
    public ValueTask<Outcome<WriteResponse>> WriteAgainAsync(ulong hash, WriteRequest request, CancellationToken token)
        => Local.Transactions.WriteAgainAsync(() => WriteAsync(hash, request, token), token);

    public ValueTask<Outcome<GetResponse>> GetAsync(ulong hash, GetRequest request, CancellationToken token)
        => !request.Consistent ? Local.GetAsync(hash, request, token) : RunAsync(
            new TableIds(request.Target.Table), (hash, request),
            static (store, call, cancel) => store.GetAsync(call.hash, call.request, cancel), token);

    public ValueTask<Outcome<RangePart>> ReadRangeAsync(ulong lowHash, RangeRequest request, CancellationToken token)
        => !request.Consistent ? Local.ReadRangeAsync(lowHash, request, token) : RunAsync(
            new TableIds(request.Target.Table), (lowHash, request, request.High),
            static (store, call, cancel) =>
            {
                call.request.High = call.High; // an earlier attempt has narrowed it to one of this region's groups
                return store.ReadRangeAsync(call.lowHash, call.request, cancel);
            },
            token);

    public async ValueTask<Outcome<TransactResponse>> TransactAsync(
        TransactRequest request, IReadOnlyList<ulong> hashes, CancellationToken token)
    {
        TableIds tables = TableIds.Of(request.Actions.Select(static action => action.Target));
        Outcome<TransactResponse> outcome = await RunAsync(
            tables, (Owners: this, tables, request, hashes),
            static (store, call, cancel) => store is LocalItems
                ? call.Owners.TransactHereAsync(call.tables, call.request, call.hashes, cancel)
                : store.TransactAsync(call.request, call.hashes, cancel),
            token);
        if (outcome.Error != ApiErrors.StrongTransactionMixed)
        {
            return outcome;
        }

        // It may have been committed here before one of its tables was converted.
        Outcome<TransactResponse> earlier = await Local.Transactions.FindAsync(LookupOf(request, hashes), token);
        return earlier is { Error: null, Value.Verdict: not TransactVerdict.Repeated } ? outcome : earlier;
    }

    public ValueTask<Outcome<IReadOnlyList<GetResponse>>> TransactReadAsync(
        IReadOnlyList<GetRequest> items, IReadOnlyList<ulong> hashes, CancellationToken token)
        => RunAsync(
            TableIds.Of(items.Select(static item => item.Target)), (items, hashes),
            static (store, call, cancel) => store.TransactReadAsync(call.items, call.hashes, cancel), token);

    /// <summary>Makes a change in the catalog of a mirror's owner, and merges the result into this one.</summary>
    public async ValueTask<Outcome<TableDefinition>> ChangeAtOwnerAsync(
        uint table, CatalogRequest change, CancellationToken token)
    {
        await partitions.RefreshCatalogAsync(token); // the catalog's leader knows the table as a mirror
        Outcome<IItemStore> store = Find(new TableIds(table));
        Outcome<TableDefinition> changed = store switch
        {
            { Error: { } ownerless } => ownerless,
            { Value: GatewayItems owner } => await owner.ChangeAsync(change, token),
            _ => ApiErrors.NotOwner,
        };
        if (changed.Error is { } error)
        {
            return error.Code == ErrorCode.NotOwner ? ApiErrors.OwnerChanging : error;
        }

        MergeTableChange merge = new() { Theirs = changed.Value, EnforcesPolicies = true };
        Outcome<TableDefinition> merged = await partitions.ChangeCatalogAsync(new() { MergeTable = merge }, token);
        return merged.Error is null ? merged : ApiErrors.InternalFailure; // the change has been made
    }

    /// <returns>An error if the table is a mirror that cannot reach a quorum of its owner.</returns>
    public async ValueTask<ApiError?> CheckOwnerAsync(uint table, CancellationToken token)
        => Find(new TableIds(table)) is { Error: null, Value: GatewayItems owner }
            ? await owner.PingAsync(token)
            : null;

    private static TokenLookup LookupOf(TransactRequest request, IReadOnlyList<ulong> hashes)
        => new() { Token = request.Token, Digest = request.Digest, Hashes = { hashes } };

    private async ValueTask<Outcome<TransactResponse>> TransactHereAsync(
        TableIds tables, TransactRequest request, IReadOnlyList<ulong> hashes, CancellationToken token)
    {
        CatalogSnapshot known = catalog.Current;
        if (known.Find(tables.First) is { Definition.FormerOwners.Count: > 0 }
            && await _formerOwners.FindAsync(
                [.. tables.All.Select(id => known.Find(id)?.Definition ?? new())], RegionId.Of(known.Cluster.Region),
                LookupOf(request, hashes), token) is { } earlier)
        {
            return earlier;
        }

        return await Local.TransactAsync(request, hashes, token);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<Outcome<T>> RunAsync<TState, T>(
        TableIds tables, TState state, StoreCall<TState, T> call, CancellationToken token)
    {
        for (long? begun = null; ;)
        {
            Outcome<IItemStore> store = Find(tables);
            Outcome<T> outcome = store.Error is { } error ? error : await call(store.Value, state, token);
            if (outcome.Error?.Code != ErrorCode.NotOwner)
            {
                return outcome;
            }

            if (time.GetElapsedTime(begun ??= time.GetTimestamp()) > s_handoverPatience)
            {
                return ApiErrors.OwnerChanging;
            }

            await Task.WhenAny(catalog.Replaced, Task.Delay(s_retryPause, time, token).OnContext());
            token.ThrowIfCancellationRequested();
        }
    }

    /// <summary>A table that this node does not know is left to the groups, which report it as missing.</summary>
    private Outcome<IItemStore> Find(TableIds tables)
    {
        CatalogSnapshot known = catalog.Current;
        if (tables.Others.Length == 0 && known.Find(tables.First) is not { Schema.IsClosed: true })
        {
            return Local;
        }

        TableEntry[] entries = [.. tables.All.Select(known.Find).OfType<TableEntry>()];
        if (Array.Find(entries, one => one.Definition.IsReadOnly
            || one.Definition.Global?.IsOwnerless(known.Regions) == true) is { } ownerless)
        {
            return ApiErrors.TableWithoutOwner(ownerless.Schema.Name);
        }

        return entries.All(static one => one.Schema.RemoteOwner == 0) ? Local
            : entries.Length <= tables.Others.Length ? ApiErrors.ResourceMissing()
            : entries.DistinctBy(static one => one.Schema.RemoteOwner).Count() > 1 ? ApiErrors.StrongTransactionMixed
            : new GatewayItems(gateways, [.. entries.Select(static one => one.Definition)]);
    }

    /// <summary>The tables of a request. Most have one, which needs no array.</summary>
    private readonly record struct TableIds(uint First)
    {
        public uint[] Others { get; private init; } = [];

        public IEnumerable<uint> All => Others.Prepend(First);

        public static TableIds Of(IEnumerable<Target> targets)
        {
            uint[] all = [.. targets.Select(static target => target.Table).Distinct()];
            return new TableIds(all[0]) { Others = all[1..] };
        }
    }
}
