using DynaCluster.Model.Time;
using DynaCluster.Model.Topology;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Transactions;

/// <summary>
/// Lets an operator list the transaction locks in all groups, and release them if the coordinator group is permanently
/// lost.
/// </summary>
/// <param name="cluster">Channel to the leaders of all groups.</param>
internal sealed class TransactionAdmin(CatalogView view, IPartitionChannel cluster, ILogger events)
{
    public async Task<ListTransactionsResponse> ListAsync(CancellationToken token)
    {
        ListTransactionsResponse response = new();
        if (view.Current is not { Map: { } map } catalog)
        {
            return response;
        }

        foreach ((uint group, LocksResponse locks) in await ListLocksAsync(map, token))
        {
            if (locks.Error is not null)
            {
                response.SilentGroups.Add(group);
                continue;
            }

            response.Count += locks.Count;
            response.Transactions.AddRange(locks.Oldest.Select(prepared => new HeldTransaction
            {
                Id = IdOf(prepared),
                Group = group,
                DecidingGroup = map.GroupOf(prepared.DecidingHash),
                SinceMs = HybridTime.Milliseconds(prepared.PreparedAt),
                Items = (uint)prepared.Items.Count,
                Tables = { prepared.Items.Select(item => NameOf(catalog, item.Table)).Distinct() },
            }));
        }

        List<HeldTransaction> sorted = [.. response.Transactions.OrderBy(static one => one.SinceMs)];
        response.Transactions.Clear();
        response.Transactions.Add(sorted);
        return response;
    }

    public async Task<ReleaseTransactionResponse> ReleaseAsync(
        ReleaseTransactionRequest request, CancellationToken token)
    {
        if (view.Current.Map is not { } map)
        {
            return new ReleaseTransactionResponse { Refusal = "the cluster has no partition groups yet" };
        }

        (uint Group, PreparedTransaction Transaction)[] all = [.. (await ListLocksAsync(map, token))
            .SelectMany(static one => one.Locks.Oldest.Select(prepared => (one.Group, prepared)))
            .Where(one => IdOf(one.prepared) == request.Id)];
        if (all.Length == 0)
        {
            return new ReleaseTransactionResponse
            {
                Refusal = $"no reachable group holds locks for transaction {request.Id}",
            };
        }

        PreparedTransaction known = all[0].Transaction;
        uint coordinator = map.GroupOf(known.DecidingHash);
        OutcomeResponse outcome = await cluster.AskAsync(
            new OutcomeRequest { Group = coordinator, TryId = known.TryId, Token = known.Token }, token);
        if (outcome.Error is null)
        {
            return new ReleaseTransactionResponse
            {
                Refusal = $"the coordinator group {coordinator} is reachable and knows the outcome, so the locks will "
                    + "be released within seconds",
            };
        }

        ReleaseTransactionResponse response = new();
        foreach ((uint group, _) in all)
        {
            SettleResponse settled = await cluster.AskAsync(
                new SettleRequest { Group = group, TryId = known.TryId }, token);
            if (settled.Error is null)
            {
                response.Groups.Add(group);
                events.TransactionReleased(request.Id, group, coordinator, request.Operator);
            }
        }

        if (response.Groups.Count == 0)
        {
            response.Refusal = "no group confirmed the release; retry it";
        }

        return response;
    }

    /// <summary>
    /// The id that operators see: the first half of the attempt id, which is enough to tell them apart.
    /// </summary>
    private static string IdOf(PreparedTransaction prepared)
        => Convert.ToHexStringLower(prepared.TryId.Span[..Math.Min(prepared.TryId.Length, sizeof(ulong))]);

    private static string NameOf(CatalogSnapshot catalog, uint table)
        => catalog.Find(table)?.Definition.Name ?? $"(deleted table {table})";

    private async Task<(uint Group, LocksResponse Locks)[]> ListLocksAsync(PartitionMap map, CancellationToken token)
        => await Task.WhenAll(map.Owners.Select(async one => (one.Group, await cluster.AskAsync(
            new LocksRequest { Group = one.Group, RangeEpoch = one.Epoch, List = true }, token))));
}
