using DynaCluster.Capacity.Metering;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Grpc.Core;

namespace DynaCluster.Capacity.Services;

/// <summary>The limits of the tables, and what they have consumed in the last hour.</summary>
public sealed partial class CapacityService
{
    public override async Task<CapacityStatusResponse> CapacityStatus(
        CapacityStatusRequest request, ServerCallContext context)
    {
        CancellationToken token = context.CancellationToken;
        await RefreshAsync(token);
        CatalogSnapshot catalog = _context.Catalog.Current;
        CapacityStatusResponse status =
            new() { Mode = catalog.Cluster.Throughput, Refusal = MissingTable(request.Table) };
        if (status.Refusal.Length > 0)
        {
            return status;
        }

        TableDefinition? only = catalog.Find(request.Table)?.Definition;
        Dictionary<(uint, bool), BucketHistory> lastHours = await CollectAsync(status, catalog, only, token);
        BucketStatus BucketOf(CapacityResource resource, bool isWrite)
        {
            BucketStatus bucket =
                new() { Limit = resource.Limit(isWrite), Scaling = resource.Target(isWrite)?.Clone() };
            bucket.LastHour = lastHours.GetValueOrDefault((resource.Id, isWrite)) ?? new BucketHistory();
            bucket.Scaling?.Tags.Clear();
            return bucket;
        }

        status.Resources.Add(
            from table in only is null ? catalog.UserTables() : [only]
            from resource in CapacityResource.AllOf(table)
            select new ResourceStatus
            {
                Table = table.Name,
                Index = resource.IndexName,
                Resource = resource.Id,
                Mode = catalog.ModeOf(table),
                RefuseEvery = CapacityTags.IntervalOf(table),
                IsOnDemand = resource.IsOnDemand,
                HasInsights = resource.State.Insights is { IsEnabled: true },
                Reads = BucketOf(resource, isWrite: false),
                Writes = BucketOf(resource, isWrite: true),
            });
        return status;
    }

    /// <summary>Adds what the catalog's leader knows to the status, and returns what the coordinators know.</summary>
    private async Task<Dictionary<(uint, bool), BucketHistory>> CollectAsync(
        CapacityStatusResponse status, CatalogSnapshot catalog, TableDefinition? only, CancellationToken token)
    {
        status.UnreachableNodes.Add((await AskNodesAsync(new CapacityRequest { Flush = new() }, token)).Unreachable);
        ActivityQuery activities = new() { Limit = Limits.ScalingActivitiesMax };
        activities.Resources.Add(only is null ? [] : CapacityResource.AllOf(only).Select(static one => one.Id));
        CapacityRequest[] requests =
        [
            only is null ? new() { OldestUsage = true } : new() { Activities = activities },
            .. catalog.Cluster.Groups
                .Where(range => only is null
                    || range.Group == CapacityContext.GroupOf(catalog.Map!, only.Id)) // a table
                .Select(range
                    => new CapacityRequest { Group = range.Group, History = new() { Table = only?.Id ?? 0 } }),
        ];
        Outcome<CapacityResponse>[] answers = await Task.WhenAll(requests.Select(one => _context.AskAsync(one, token)));
        status.UnreachableGroups.Add(requests.Where((_, i) => answers[i].Error is not null).Select(one => one.Group));
        if (answers[0].Error is null)
        {
            status.Activities.Add(answers[0].Value.Activities);
            status.PeakReadUnits = (answers[0].Value.UsageState?.PeakReadHalves ?? 0) / 120.0;
            status.PeakWriteUnits = (answers[0].Value.UsageState?.PeakWriteHalves ?? 0) / 120.0;
        }

        return answers.Where(static one => one.Error is null).SelectMany(static one => one.Value.Histories)
            .DistinctBy(static one => (one.Resource, one.IsWrite))
                .ToDictionary(static one => (one.Resource, one.IsWrite));
    }
}
