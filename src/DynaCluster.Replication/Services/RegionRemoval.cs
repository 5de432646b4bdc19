using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Replication.Links;
using Grpc.Core;

namespace DynaCluster.Replication.Services;

/// <summary>Disconnects this region from another one, which may be permanently lost.</summary>
internal sealed class RegionRemoval(ReplicatorParts parts, RegionTrust trust)
{
    public async Task<RemoveRegionResponse> RemoveAsync(RemoveRegionRequest request, CancellationToken token)
    {
        await parts.Client.RefreshCatalogAsync(token);
        CatalogSnapshot catalog = parts.Catalog.Current;
        if (catalog.Regions.FirstOrDefault(one => one.Name == request.Name) is not { } region)
        {
            return new RemoveRegionResponse { Refusal = ApiErrors.RegionNotFound(request.Name).Message };
        }

        RemoveRegionResponse response = request.Lost ? await CheckLostAsync(catalog, region, token) : new();
        if (response.Refusal.Length > 0)
        {
            return response;
        }

        string[] incomplete = [.. catalog.GlobalTables.Values.Select(static table => table.Definition)
            .Where(table => request.Lost && table.Global.Find(region.Id) is not null
                && table.Global.IsStranded(without: region.Id))
            .Select(static table => table.Name).Order(StringComparer.Ordinal)];
        RemoveRegionChange change =
            new() { Name = region.Name, Lost = request.Lost, AcceptsIncomplete = request.AcceptsIncomplete };
        if ((await parts.Client.ChangeCatalogAsync(new() { RemoveRegion = change }, token)).Error is { } error)
        {
            return new RemoveRegionResponse { Refusal = error.Message };
        }

        response.Warnings.Add(incomplete.Select(table
            => $"The table {table} is incomplete: it has only the items that had arrived from {region.Name}."));
        if (!request.Lost)
        {
            await LeaveAsync(OwnRegion.Of(catalog), region, response, token);
        }

        return response;
    }

    /// <summary>Whether a connected region responds. A new cluster at its endpoints does not count.</summary>
    public async Task<bool> ReachesAsync(string cluster, CancellationToken token)
        => parts.Catalog.Current.Regions.FirstOrDefault(one => one.ClusterId == cluster) is { } region
            && (await TryHelloAsync(region, new RegionHello(), token))?.Region?.ClusterId == cluster;

    /// <summary>
    /// Checks that no region can reach the lost one. A region that does not respond does not prevent the removal,
    /// because it may be lost too.
    /// </summary>
    private async Task<RemoveRegionResponse> CheckLostAsync(
        CatalogSnapshot catalog, RegionDefinition lost, CancellationToken token)
    {
        (string Region, bool? Reaches)[] views = await Task.WhenAll(catalog.Regions.Select(async one => one == lost
            ? (catalog.Cluster.Region, await ReachesAsync(lost.ClusterId, token))
            : (one.Name, await ProbeFromAsync(one, lost, token))));
        RemoveRegionResponse response = new();
        if (views.Where(static view => view.Reaches == true).Select(static view => view.Region).ToArray()
            is [_, ..] peers)
        {
            response.Refusal = $"{lost.Name} is not lost: it is still reachable from {string.Join(", ", peers)}. "
                + "Repair the connection to it. To retire it instead, delete its table replicas, then remove it "
                + "without --lost.";
        }

        response.Warnings.Add(views.Where(static view => view.Reaches is null).Select(view
            => $"{view.Region} could not confirm that {lost.Name} is unreachable, because it does not respond."));
        return response;
    }

    private async Task<bool?> ProbeFromAsync(RegionDefinition peer, RegionDefinition lost, CancellationToken token)
        => await TryHelloAsync(peer, new RegionHello { ProbedCluster = lost.ClusterId }, token)
            is { HasReachesProbed: true } response
            ? response.ReachesProbed
            : null;

    private async Task LeaveAsync(
        RegionDefinition own, RegionDefinition region, RemoveRegionResponse response, CancellationToken token)
    {
        string Advice(string reason) => $"{region.Name} may still list this region ({reason}). If it does, run "
            + $"`dyna region remove {own.Name}` there too.";
        using RegionClient client = new(region.Endpoints, parts.Time, trust.TlsTo(region));
        try
        {
            RegionHello hello = new() { Region = own, Leaves = true, Runs = new RollbackDetector(parts).Present() };
            RegionHelloResponse left = await client.HelloAsync(hello, token);
            if (left.Refusal.Length > 0 && (ErrorCode)left.RefusalCode != ErrorCode.RegionNotFound)
            {
                response.Notes.Add(Advice(left.Refusal));
            }
        }
        catch (RegionUnreachableException e)
        {
            // A region that has already removed this one no longer trusts its certificates.
            bool isDenied = e.InnerException is RpcException { StatusCode: StatusCode.PermissionDenied };
            (isDenied ? response.Warnings : response.Notes).Add(Advice(e.Message));
        }
    }

    private async Task<RegionHelloResponse?> TryHelloAsync(
        RegionDefinition region, RegionHello hello, CancellationToken token)
    {
        using RegionClient client = new(region.Endpoints, parts.Time, trust.TlsTo(region));
        try
        {
            return await client.HelloAsync(hello, token);
        }
        catch (RegionUnreachableException)
        {
            return null;
        }
    }
}
