using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Routing.Transactions;

namespace DynaCluster.Routing.Items;

/// <summary>Keeps a transaction that an earlier owner has committed from being committed again, if that owner could not
/// hand its tokens over (hazard G18).</summary>
public sealed class FormerOwners(GatewayCall gateways, TimeProvider time)
{
    /// <param name="tables">The transaction's tables, in the catalog of the cluster that owns them now.</param>
    /// <param name="own">The id of that cluster, which finds its own tokens when it evaluates the transaction.</param>
    /// <returns>The response to the transaction; null if it may be evaluated.</returns>
    public async ValueTask<Outcome<TransactResponse>?> FindAsync(
        IReadOnlyList<TableDefinition> tables, uint own, TokenLookup lookup, CancellationToken token)
    {
        long now = time.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (FormerOwner former in TransactionClient.IsGenerated(lookup.Token) ? [] : tables[0].FormerOwners)
        {
            // A token travels with any one of its transaction's tables.
            FormerOwner?[] entries = [.. tables.Select(
                table => table.FormerOwners.FirstOrDefault(one => one.Region == former.Region && one.UntilMs > now))];
            if (former.Region == own || entries.Contains(null)
                || entries.All(static one => one is { HasHandedOver: true }))
            {
                continue;
            }

            GatewayResponse response = await gateways(former.Region, new GatewayRequest { Token = lookup }, token);
            if (response.Error is { Code: not (uint)ErrorCode.RegionNotFound }) // an operator may have removed it
            {
                return ApiErrors.FormerOwnerUnreachable;
            }

            if (response.Transact is { Verdict: not TransactVerdict.Unspecified } found)
            {
                return found;
            }
        }

        return null;
    }
}
