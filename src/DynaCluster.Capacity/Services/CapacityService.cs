using DynaCluster.Capacity.HotKeys;
using DynaCluster.Capacity.Metering;
using DynaCluster.Capacity.Usage;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Routing;
using Grpc.Core;

namespace DynaCluster.Capacity.Services;

/// <summary>The operator's service for capacity, usage and hot keys. It collects the answers of all nodes.</summary>
public sealed partial class CapacityService : CapacityAdmin.CapacityAdminBase
{
    private const int KeysDefault = 10;
    private const int KeysMax = 100;

    private readonly NodeCapacity _node;
    private readonly CapacityContext _context;
    private readonly HoldingSampler _sampler;

    internal CapacityService(NodeCapacity node, CapacityContext context, HoldingSampler sampler)
        => (_node, _context, _sampler) = (node, context, sampler);

    public override async Task<SetThroughputModeResponse> SetThroughputMode(
        SetThroughputModeRequest request, ServerCallContext context)
    {
        ApiError? error = !Enum.IsDefined(request.Mode) ? ApiErrors.Validation("The mode must be off, on or strict.")
            : await _context.ChangeAsync(
                new CapacityChange { Mode = request.Mode }, context.CancellationToken, context.FindOrigin());
        return new SetThroughputModeResponse { Refusal = RefusalOf(error) };
    }

    public override async Task<UsageResponse> Usage(UsageRequest request, ServerCallContext context)
    {
        CancellationToken token = context.CancellationToken;
        string refusal = request.Days is < 1 or > Limits.UsageDaysMax
            ? $"The number of days must be from 1 to {Limits.UsageDaysMax}."
            : !Enum.IsDefined(request.By) ? "Usage can be grouped by table, index, operation or region."
            : await CheckAsync("", token);
        if (refusal.Length > 0)
        {
            return new UsageResponse { Refusal = refusal };
        }

        (_, ulong[] unreachable) = await AskNodesAsync(new CapacityRequest { Flush = new() { Books = true } }, token);
        await _sampler.SampleAsync(_context.UnixMs, request.Table, token);
        Outcome<CapacityResponse> answer = await _context.AskAsync(new CapacityRequest { Usage = request }, token);
        UsageResponse response = answer.Error is null
            ? answer.Value.Usage
            : new() { Refusal = RefusalOf(answer.Error) };
        response.Region = _context.Catalog.Current.Cluster.Region;
        response.UnreachableNodes.Add(unreachable);
        return response;
    }

    public override async Task<HotKeysResponse> HotKeys(HotKeysRequest request, ServerCallContext context)
    {
        CatalogSnapshot authorized = _context.Catalog.Current;
        string refusal = await CheckAsync(request.Table, context.CancellationToken);
        CatalogSnapshot catalog = request.Table.Length > 0 ? _context.Catalog.Current : authorized;
        refusal = refusal.Length > 0 ? refusal : Check(request, catalog.Find(request.Table)?.Definition);
        if (refusal.Length > 0)
        {
            return new HotKeysResponse { Refusal = refusal };
        }

        (CapacityResponse[] answers, ulong[] unreachable) =
            await AskNodesAsync(new CapacityRequest { HotKeys = request }, context.CancellationToken);

        // The sketches may still have keys of deleted tables, and of tables that were created after the request was
        // authorized.
        CapacityResource? Find(KeyCount counter)
            => catalog.Find(counter.Table) is { } table
                ? CapacityResource.Find(table.Definition, counter.Resource)
                : null;
        IEnumerable<KeyCount> counters = answers.SelectMany(static one => one.Keys).Where(one => Find(one) is not null);
        HotKeysResponse response =
            new() { Total = answers.Sum(static one => one.Total), UnreachableNodes = { unreachable } };
        foreach (KeyCount counter in KeySketch.Merge(counters, request.Limit == 0 ? KeysDefault : request.Limit))
        {
            HotKey key = StorageKeyParts.Describe(counter, Find(counter)!.Value); // selected above
            (key.Requests, key.Overcount) = (counter.Count, counter.Overcount);
            key.Group = catalog.Map!.GroupOf(counter.Hash); // there are tables
            key.LeaderNode = _context.Partitions.Cluster.LeaderOf(key.Group);
            response.Keys.Add(key);
        }

        return response;
    }

    public override async Task<HeatMapResponse> HeatMap(HeatMapRequest request, ServerCallContext context)
    {
        if (await CheckAsync(request.Table, context.CancellationToken) is { Length: > 0 } refusal)
        {
            return new HeatMapResponse { Refusal = refusal };
        }

        (CapacityResponse[] answers, ulong[] unreachable) =
            await AskNodesAsync(new CapacityRequest { HeatMap = request }, context.CancellationToken);
        IEnumerable<HeatMinute> minutes = answers.SelectMany(static one => one.Heat)
            .GroupBy(static one => one.StartMs, static (start, same) => new HeatMinute
            {
                StartMs = start,
                Requests =
                    { Enumerable.Range(0, same.First().Requests.Count).Select(i => same.Sum(one => one.Requests[i])) },
            });
        return new HeatMapResponse
        {
            Minutes = { minutes.OrderBy(static one => one.StartMs) },
            UnreachableNodes = { unreachable },
        };
    }

    private static string RefusalOf(ApiError? error) => error is null ? ""
        : error.Status >= 500 ? "The catalog's leader did not answer. Run dyna status, and try again."
        : error.Message;

    private static string Check(HotKeysRequest request, TableDefinition? table)
    {
        CapacityResource? resource = table is null ? null : CapacityResource.Find(table, request.Index);
        InsightsSetting? insights = resource?.State.Insights;
        return request.Limit is < 0 or > KeysMax ? $"The number of keys must be from 1 to {KeysMax}."
            : request.Hours is < 0 or > HotKeyTracker.HoursMax
                ? $"The number of hours must be from 1 to {HotKeyTracker.HoursMax}."
            : request.Index.Length > 0 && resource is null
                ? $"There is no global secondary index {request.Index}. Name a table and one of its indexes."
            : request is { Hours: 0, HasSortKey: false } ? ""
            : insights is not { IsEnabled: true }
                ? "Sort keys and past hours need Contributor Insights. Name a table or index, and enable it there "
                    + "with UpdateContributorInsights."
            : insights.IsThrottledOnly && !request.IsThrottled
                ? "Contributor Insights records only throttled keys here. Ask for those, or change its mode."
            : "";
    }

    /// <param name="table">A table that must exist, or empty.</param>
    /// <returns>Why the request is rejected, or empty.</returns>
    private async Task<string> CheckAsync(string table, CancellationToken token)
    {
        await RefreshAsync(token);
        return MissingTable(table);
    }

    private string MissingTable(string table) => table.Length > 0 && _context.Catalog.Current.Find(table) is null
        ? $"There is no table {table}. Run dyna table list to list them."
        : "";

    /// <summary>Without a leader of the catalog, this node's copy has to do.</summary>
    private Task<Outcome<bool>> RefreshAsync(CancellationToken token) => _context.WithDeadlineAsync<bool>(
        async deadline => await _context.Partitions.RefreshCatalogAsync(deadline), token);

    private async Task<NodeAnswers> AskNodesAsync(CapacityRequest request, CancellationToken token)
    {
        ulong[] nodes =
        [
            .. _context.Catalog.Current.Nodes.Values.Where(static node => node.State == NodeState.Active)
                .Select(static node => node.Id).Order(),
        ];
        Outcome<CapacityResponse>[] answers = await Task.WhenAll(nodes.Select(node
            => _context.WithDeadlineAsync<CapacityResponse>(
                async deadline => _context.Partitions.Cluster.ChannelTo(node) is { } channel
                    && await channel.AskAsync(request, deadline) is { Error: null } answer
                    ? answer
                    : ApiErrors.NotApplied,
                token)));
        return new NodeAnswers(
            [.. answers.Where(static one => one.Error is null).Select(static one => one.Value)],
            [.. nodes.Where((_, i) => answers[i].Error is not null)])
        {
            Reached = [.. nodes.Where((_, i) => answers[i].Error is null)],
        };
    }

    private sealed record NodeAnswers(CapacityResponse[] Answers, ulong[] Unreachable)
    {
        /// <summary>The node of each answer.</summary>
        public required ulong[] Reached { get; init; }
    }
}
