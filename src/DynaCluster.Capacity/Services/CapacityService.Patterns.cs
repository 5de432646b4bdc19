using DynaCluster.Capacity.Patterns;
using DynaCluster.Model;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using Grpc.Core;

namespace DynaCluster.Capacity.Services;

/// <summary>Access patterns and recent requests.</summary>
public sealed partial class CapacityService
{
    private const int FindingsOfKindMax = 50;

    /// <summary>The nodes share this, so that the sum of their reports fits into one node's memory.</summary>
    private const int ReportBytesMax = 16 * 1024 * 1024;

    public override async Task<AccessPatternsResponse> AccessPatterns(
        AccessPatternsRequest request, ServerCallContext context)
    {
        if (request.Limit is < 0 or > Limits.PatternsListedMax || !Enum.IsDefined(request.Order))
        {
            return new()
            {
                Refusal = $"The number of patterns must be from 1 to {Limits.PatternsListedMax}, and their order must "
                    + "be by units, requests, time, errors or discarded items.",
            };
        }

        await RefreshAsync(context.CancellationToken);
        CatalogSnapshot catalog = _context.Catalog.Current;
        PatternQuery query =
            new() { Table = request.Table, BytesMax = ReportBytesMax / Math.Max(1, catalog.Nodes.Count) };
        NodeAnswers nodes = await AskNodesAsync(new CapacityRequest { Patterns = query }, context.CancellationToken);
        PatternReport[] reports = [.. nodes.Answers.Select(static one => one.Patterns).Where(IsCounting)];
        AccessPatternsResponse response = new()
        {
            NowMs = _context.UnixMs,
            UnreachableNodes = { nodes.Unreachable },
            UncountingNodes = { nodes.Reached.Where((_, at) => !IsCounting(nodes.Answers[at].Patterns)) },
            DroppedRequests = reports.Sum(static one => one.DroppedRequests),
        };
        Func<string, string, bool> isVisible = VisibilityOf(context, () => response.HasHiddenTables = true);
        ClusterPatterns observed =
            new(reports, (table, index) => IsOfApplication(catalog, table) && isVisible(table, index));
        response.LateNodes.Add(nodes.Reached
            .Where((_, at) => nodes.Answers[at].Patterns is var own && IsCounting(own) && observed.IsLate(own)));
        bool isComplete = response.UnreachableNodes.Count + response.UncountingNodes.Count == 0;
        if (isComplete && observed.Patterns.Count == 0 && MissingTable(request.Table) is { Length: > 0 } missing)
        {
            return new() { Refusal = missing };
        }

        PatternFinding[] findings = [.. new PatternAdvisor(observed, catalog, response.NowMs).Find(isComplete)];
        response.Findings.Add(
            findings.GroupBy(static one => one.Kind).SelectMany(static kind => kind.Take(FindingsOfKindMax)));
        response.Patterns.Add(
            observed.Top(request.Order, request.Limit == 0 ? Limits.PatternsListedDefault : request.Limit, catalog));
        (response.TotalPatterns, response.TotalFindings) = (observed.Patterns.Count, findings.Length);
        response.TotalRequests = observed.Patterns.Sum(static one => one.Requests);
        response.SinceMs = reports.Length == 0 ? response.NowMs : observed.SinceMs;
        return response;
    }

    public override async Task<ResetPatternsResponse> ResetPatterns(
        ResetPatternsRequest request, ServerCallContext context)
    {
        await RefreshAsync(context.CancellationToken);
        PatternQuery reset = new() { Resets = true, ResetMs = _context.UnixMs };
        NodeAnswers nodes = await AskNodesAsync(new CapacityRequest { Patterns = reset }, context.CancellationToken);
        return new ResetPatternsResponse { UnreachableNodes = { nodes.Unreachable } };
    }

    public override Task<RecentRequestsResponse> RecentRequests(
        RecentRequestsRequest request, ServerCallContext context)
    {
        Func<string, string, bool> isVisible = VisibilityOf(context, static () => { });
        return Task.FromResult(new RecentRequestsResponse
        {
            IsRecorded = _node.Recent is not null,
            Requests =
            {
                (_node.Recent?.Read() ?? []).Where(one => one.Tables.All(table => isVisible(table, ""))
                    && one.Shapes.All(shape => isVisible(shape.Table, shape.Index))),
            },
        });
    }

    private static bool IsCounting(PatternReport? report) => report is { IsOff: false };

    private static bool IsOfApplication(CatalogSnapshot catalog, string table)
        => table != SystemTables.AttributeLists
            && (catalog.Find(table) is not { } entry || TriggerTag.Of(entry.Definition) is null);

    /// <summary>Evaluates the caller's policies once for each table and index.</summary>
    private static Func<string, string, bool> VisibilityOf(ServerCallContext context, Action noteHidden)
    {
        TableFilter? filter = context.FindTableFilter();
        Dictionary<(string, string), bool> known = [];
        return (table, index) =>
        {
            if (!known.TryGetValue((table, index), out bool isVisible)
                && !(known[(table, index)] = isVisible = filter?.Invoke(table, index) != false))
            {
                noteHidden();
            }

            return isVisible;
        };
    }
}
