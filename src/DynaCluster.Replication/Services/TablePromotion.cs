using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Replication.Links;
using Google.Protobuf;

namespace DynaCluster.Replication.Services;

/// <summary>Promotes a replica of a strongly consistent table, unless a region that responds has promoted its own. It
/// also responds to the same question from other regions (hazard G26).</summary>
internal sealed class TablePromotion(ReplicatorParts parts, RegionLinks links)
{
    private CatalogSnapshot Catalog => parts.Catalog.Current;

    private uint Own => RegionId.Of(Catalog.Cluster.Region);

    public async Task<PromoteTableResponse> PromoteAsync(string name, CancellationToken token)
    {
        Outcome<Promotion> claim = await ClaimAsync(name, token);
        if (claim.Error is { } error)
        {
            return new() { Refusal = error.Message };
        }

        PromotionReport others = (await AskAsync([(name, claim.Value)], revokes: true, token))[0];
        if (others.PromotedIn is [var rival, ..])
        {
            return new() { Refusal = ApiErrors.PromotedElsewhere(name, rival).Message };
        }

        PromoteTableChange change = new() { Table = name, Step = PromotionStep.Finish, Claim = claim.Value.Claim };
        return (await ChangeAsync(change, token)).Error is { } failure
            ? new() { Refusal = failure.Message }
            : new() { Doubts = { others.Doubts } };
    }

    /// <summary>Asks about the tables that are promoted here, or can be. It changes nothing.</summary>
    public Task<PromotionReport[]> CheckAsync(CancellationToken token) => AskAsync(
        [
            .. from table in Catalog.UserTables()
               let claim = ClaimOf(table)
               where claim.Error is null
               select (table.Name, claim.Value),
        ],
        revokes: false,
        token);

    public async Task<ClaimsResponse> RespondAsync(ClaimsRequest request, CancellationToken token)
    {
        ClaimsResponse failed = new() { Refusal = "cannot respond, because its catalog is unavailable" };
        if (!await parts.Client.RefreshCatalogAsync(token))
        {
            return failed;
        }

        ClaimsResponse response = new();
        foreach ((string name, ByteString id) in request.Tables)
        {
            TableDefinition? table = Catalog.Find(name)?.Definition;
            if (request.Revokes && table is { Status: not TableStatus.Deleting, Promotion.IsDone: false })
            {
                Outcome<TableDefinition> revoked =
                    await ChangeAsync(new() { Table = name, Step = PromotionStep.Revoke, GlobalId = id }, token);
                if (revoked.Error is not null)
                {
                    return failed;
                }

                table = revoked.Value; // it may have been promoted since the refresh
            }

            if (table?.FinishedPromotion(Own)?.GlobalId == id)
            {
                response.Promoted.Add(name);
            }
            else if (table?.Global is { } global && global.Id == id && global.IsMirror()
                && !global.IsOwnerless(Catalog.Regions))
            {
                response.Owned.Add(name);
            }
            else if (table?.MayBeUnclaimed(id, Catalog.AbsentTables) == true)
            {
                response.Unclaimed.Add(name);
            }
        }

        return response;
    }

    private Outcome<Promotion> ClaimOf(TableDefinition table)
        => RegionRules.CheckPromotion(table, Catalog.Regions) is not { } error
            ? Promotions.Draft(table, Own, Catalog.AbsentTables)
            : table.FinishedPromotion(Own) is { } done ? done : error;

    private async Task<Outcome<Promotion>> ClaimAsync(string name, CancellationToken token)
    {
        ulong id = (ulong)parts.NewRandom().NextInt64(1, long.MaxValue);
        Outcome<TableDefinition> claimed =
            await ChangeAsync(new() { Table = name, Step = PromotionStep.Claim, Claim = id }, token);
        return claimed.Error is { } error ? error : claimed.Value.Promotion;
    }

    private async Task<Outcome<TableDefinition>> ChangeAsync(PromoteTableChange change, CancellationToken token)
        => await parts.Client.ChangeCatalogAsync(new CatalogRequest { PromoteTable = change }, token);

    /// <summary>A region that has been removed has no link, so its claims have ended.</summary>
    private async Task<PromotionReport[]> AskAsync(
        (string Name, Promotion Claim)[] tables, bool revokes, CancellationToken token)
    {
        static bool Concerns(Promotion claim, RegionLink link) => !claim.GlobalId.IsEmpty
            && (claim.Members.Count == 0 ? !link.Definition.IsStretch() : claim.Members.Contains(link.Id));
        (RegionLink Link, ClaimsResponse Response)[] regions = await Task.WhenAll(links.All.Select(async link =>
        {
            ClaimsRequest request = new() { Region = Own, Revokes = revokes };
            request.Tables.Add(tables.Where(one => Concerns(one.Claim, link))
                .ToDictionary(static one => one.Name, static one => one.Claim.GlobalId));
            return (link, request.Tables.Count == 0 ? new() : await AskAsync(link, request, token));
        }));
        return
        [
            .. from table in tables
               let asked = regions.Where(one => Concerns(table.Claim, one.Link))
                   .Select(static one => (one.Link.Definition.Name, one.Response))
               select new PromotionReport
               {
                   Table = table.Name,
                   IsPromoted = table.Claim.IsDone,
                   PromotedIn = { from one in asked where one.Response.Promoted.Contains(table.Name) select one.Name },
                   OwnedIn = { from one in asked where one.Response.Owned.Contains(table.Name) select one.Name },
                   Doubts =
                   {
                       from one in asked
                       let doubt = DoubtOf(one.Response, table.Name)
                       where doubt.Length > 0
                       select $"{one.Name} {doubt}.",
                   },
               },
        ];
    }

    /// <returns>The rest of a sentence that begins with the region's name; empty if there is no doubt.</returns>
    private static string DoubtOf(ClaimsResponse response, string table)
        => response.Owned.Contains(table)
            ? "accepts writes to the table whenever its stretch cluster runs, until you remove that cluster there too"
        : response.Unclaimed.Contains(table)
            ? "has a writable table of this name, which an earlier version may have promoted"
        : response.Refusal;

    private static async Task<ClaimsResponse> AskAsync(RegionLink link, ClaimsRequest request, CancellationToken token)
    {
        try
        {
            return await link.Channel.AskClaimsAsync(request, token);
        }
        catch (RegionUnreachableException e)
        {
            return new() { Refusal = $"is unreachable ({e.Message.TrimEnd('.')})" };
        }
    }
}
