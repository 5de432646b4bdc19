using System.Collections.Concurrent;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Routing.Items;
using DynaCluster.Routing.Transactions;
using Google.Protobuf;

namespace DynaCluster.Replication.Owners;

/// <summary>Copies the valid tokens of a table's transactions to its successor, which then needs this cluster no longer
/// to recognize a retry (hazard G18). One instance serves one attempt of a handover.</summary>
internal sealed class TokenHandover(ReplicatorParts parts, TableDefinition table, RegionDefinition successor)
{
    /// <summary>For each group, the commit time in milliseconds before which all of its tokens are sent.</summary>
    private readonly ConcurrentDictionary<uint, long> _sentBefore = new();

    /// <summary>False if the successor must look tokens up here, because it holds a low level and may not store
    /// them, or because an earlier version has stored one without its table.</summary>
    public bool IsPossible { get; private set; } = successor.Level >= FeatureLevels.Lowest;

    /// <summary>Stores tokens in the groups that would decide their retries.</summary>
    /// <param name="id">The table's id in this cluster.</param>
    public static async Task<ApiError?> StoreAsync(
        ReplicatorParts parts, uint id, IReadOnlyList<HandedToken> tokens, CancellationToken token)
    {
        if (tokens.Count > Limits.HandedTokensMax || !tokens.All(IsValid))
        {
            return ApiErrors.GatewayCallMalformed("its tokens");
        }

        if (parts.GatewayClient.Map is not { } map)
        {
            return ApiErrors.NotApplied;
        }

        Outcome<TokensResponse>[] stored = await Task.WhenAll(tokens.GroupBy(one => map.OwnerOf(one.LowHash))
            .Select(async part => await parts.GatewayClient.AskAsync(
                new TokensRequest
                {
                    Group = part.Key.Group,
                    RangeEpoch = part.Key.Epoch,
                    Table = id,
                    Stored = { part },
                },
                token)));
        Outcome<OutcomeResponse>[] registered = await Task.WhenAll(tokens
            .Where(one => TokenRegistry.IsNeeded(parts.GatewayClient, one.Token))
            .Select(
                async one => await TokenRegistry.RegisterAsync(parts.GatewayClient, one.Token, one.LowHash, token)));
        return Array.Find(stored, static one => one.Error is not null).Error
            ?? Array.Find(registered, static one => one.Error is not null).Error;
    }

    /// <summary>Sends the tokens that earlier calls have not sent.</summary>
    /// <exception cref="RegionUnreachableException">A group or the successor has failed.</exception>
    public Task SendAsync(CancellationToken token) => !IsPossible
        ? Task.CompletedTask
        : Task.WhenAll(parts.Client.Map!.Owners.Select(one => SendAsync(one.Group, one.Epoch, token))); // has a table

    /// <summary>The bounds keep a faulty caller from exceeding the size of a log entry (hazard G13).</summary>
    private static bool IsValid(HandedToken handed) => !handed.Token.IsEmpty && handed.AgeMs >= 0
        && handed.AgeMs < Limits.TransactionTokenLife.TotalMilliseconds && handed.CalculateSize() <= 1024;

    private async Task SendAsync(uint group, ulong epoch, CancellationToken token)
    {
        long? clockMs = null;
        for (ByteString? position = ByteString.Empty; position is not null && IsPossible;)
        {
            TokensRequest read = new() { Group = group, RangeEpoch = epoch, Table = table.Id, Position = position };
            read.SinceMs = _sentBefore.GetValueOrDefault(group);
            Outcome<TokensResponse> page = await parts.Client.AskAsync(read, token);
            if ((page.Error ?? await DeliverAsync(page.Value, token)) is { } error)
            {
                throw new RegionUnreachableException($"the tokens of group {group} were not sent: {error.Message}");
            }

            (clockMs, position) = (clockMs ?? page.Value.ClockMs, page.Value.Position);
            position = position.IsEmpty ? null : position;
            if (page.Value.HasUnassigned)
            {
                IsPossible = false;
            }
        }

        _sentBefore[group] = clockMs ?? 0;
    }

    private async Task<ApiError?> DeliverAsync(TokensResponse page, CancellationToken token)
    {
        GatewayRequest delivery = new()
        {
            Tables = { new GatewayTable { GlobalId = table.Global.Id } },
            Tokens = new TokenDelivery { Tokens = { page.Tokens } },
        };
        return page.Tokens.Count == 0
            ? null
            : GatewayCalls.ErrorOf(await parts.Gateways(successor.Id, delivery, token));
    }
}
