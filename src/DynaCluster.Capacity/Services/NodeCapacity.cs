using DynaCluster.Capacity.Coordinating;
using DynaCluster.Capacity.HotKeys;
using DynaCluster.Capacity.Metering;
using DynaCluster.Capacity.Overload;
using DynaCluster.Capacity.Patterns;
using DynaCluster.Capacity.Usage;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Capacity.Services;

/// <summary>
/// Everything about capacity that a node keeps in memory: its meters, the coordinators of the groups that it leads, its
/// samples of keys and its access patterns. It answers the requests of other nodes. Thread-safe.
/// </summary>
public sealed class NodeCapacity
{
    /// <summary>A key that is hot in the cluster may not be among the very hottest of each node.</summary>
    private const int KeysPerNode = 400;

    private readonly CatalogView _catalog;
    private readonly TimeProvider _time;
    private volatile bool _hasLostPatterns;

    /// <param name="leadershipOf">An object that is the same for as long as this node leads a group; otherwise null.
    /// </param>
    public NodeCapacity(CatalogView catalog, TimeProvider time, Func<uint, object?>? leadershipOf = null)
    {
        (_catalog, _time) = (catalog, time);
        Meters = new TableMeters(catalog, time);
        Keys = new HotKeyTracker(time);
        Patterns = new PatternStore(catalog, time);
        Requests = new RequestMonitor(Meters, Keys);
        Coordinators = new Coordinators(catalog, time, leadershipOf ?? (static _ => null));
    }

    public TableMeters Meters { get; }

    public HotKeyTracker Keys { get; }

    public PatternStore Patterns { get; }

    /// <summary>Set before the listeners are created; null unless this is a development server.</summary>
    public RecentRequests? Recent { get; set; }

    /// <summary>Whether the node has run before, and its patterns have not been reset since.</summary>
    public bool HasLostPatterns { get => _hasLostPatterns; set => _hasLostPatterns = value; }

    public RequestMonitor Requests { get; }

    internal Coordinators Coordinators { get; }

    /// <summary>Passes on what the meters have counted, and returns whether that has succeeded. It is set when the
    /// background tasks start.</summary>
    internal Func<FlushRequest, CancellationToken, Task<bool>> Flush { get; set; }
        = static (_, _) => Task.FromResult(true);

    /// <summary>Answers a request for this node, or for the coordinator of a group.</summary>
    /// <returns>Null if the node does not lead the group, or cannot do it now.</returns>
    public async Task<CapacityResponse?> AnswerAsync(CapacityRequest request, CancellationToken token)
    {
        TableDefinition? table = _catalog.Current.Find(request.HotKeys?.Table ?? request.HeatMap?.Table)?.Definition;
        return request switch
        {
            { Flush: { } flush } => await Flush(flush, token) ? new CapacityResponse() : null,
            { HotKeys: { Table: "" } all } => Keys.Read(all, null, KeysPerNode),
            { HotKeys: { } keys } => table is not null && CapacityResource.Find(table, keys.Index) is { } resource
                ? Keys.Read(keys, resource, KeysPerNode)
                : new CapacityResponse(),
            { HeatMap: { } heat } => table is null && heat.Table.Length > 0 ? new() : Keys.ReadHeat(table?.Id ?? 0),
            { Patterns: { } query } => new CapacityResponse { Patterns = Answer(query) },
            _ => Coordinators.Find(request.Group) is { } coordinator ? Answer(coordinator, request) : null,
        };
    }

    /// <summary>Answers a request for the catalog's leader. It may wait for the disk.</summary>
    public CapacityResponse Read(PartitionState catalog, CapacityRequest request)
    {
        long now = _time.GetUtcNow().ToUnixTimeMilliseconds();
        return request switch
        {
            { Usage: { } usage } => new CapacityResponse { Usage = UsageRecords.Query(catalog, usage, now) },
            { Activities: { } query }
                => new CapacityResponse { Activities = { ScalingActivities.Query(catalog, query) } },
            _ => UsageRecords.FindOldest(catalog, now),
        };
    }

    private static CapacityResponse Answer(CapacityCoordinator coordinator, CapacityRequest request)
        => request.Reports is { } reports
            ? new CapacityResponse { Grants = { coordinator.Answer(reports) } }
            : new CapacityResponse { Histories = { coordinator.LastHour(request.History?.Table ?? 0) } };

    private PatternReport Answer(PatternQuery query)
    {
        if (query.Resets)
        {
            Patterns.Reset(query.ResetMs);
            Keys.Reset();
            HasLostPatterns = false;
        }

        PatternReport report = Patterns.Read(query);
        report.HasLostCounts = HasLostPatterns;
        Keys.AddShares(query, report);
        return report;
    }
}
