using System.Collections.Immutable;
using DynaCluster.Model;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;

namespace DynaCluster.Replication.Sync;

/// <summary>
/// Tracks the replication progress of this region's tables to other regions, as last reported by the group leaders. One
/// task polls; any task may read.
/// </summary>
internal sealed class GroupSurvey(ReplicatorParts parts)
{
    private readonly RecentLags _lags = new();

    /// <summary>By group, then by table.</summary>
    private volatile ImmutableDictionary<uint, GroupReport> _groups = ImmutableDictionary<uint, GroupReport>.Empty;

    /// <summary>When each lane with lag samples was last open. Only the polling task uses it.</summary>
    private readonly Dictionary<LaneKey, long> _laggedAt = [];

    /// <summary>The tables for which all drains are done.</summary>
    private object? _drained;
    private long? _passedAt;

    /// <summary>By table: the deletes under earlier TTL settings. The dictionary is replaced, never changed.</summary>
    private volatile Dictionary<uint, (TableTtl Ttl, LaneDrain Drain)> _expiries = [];

    /// <summary>The writes that precede each disassociation. Only the polling task uses it.</summary>
    private Dictionary<(uint Table, uint Version, long SinceMs), LaneDrain> _leaving = [];

    public BusyTables Busy { get; } = new(parts);

    /// <summary>The lanes that are not settled.</summary>
    public IEnumerable<(LaneKey Lane, ShippingState State)> Open
        => from report in _groups.OrderBy(static one => one.Key)
           from state in report.Value.Open
           select (new LaneKey(state.Table, report.Key, state.Region), state);

    /// <summary>
    /// Polls every group. If a group does not respond, its previous report is kept, which is safe because progress only
    /// increases.
    /// </summary>
    /// <param name="horizonOf">A table's purge horizon, which a settled lane or a mirror gets in no other way.</param>
    public async Task PollAsync(Func<TableEntry, ulong> horizonOf, CancellationToken token)
    {
        CatalogSnapshot catalog = parts.Catalog.Current;
        TableEntry[]? busy = Busy.List(withAsked: true);
        ShippingStatusRequest request = new();
        if (Busy.IsPassDue(_passedAt))
        {
            (busy, _passedAt) = (null, parts.Time.GetTimestamp());
            request.PurgeHorizons.Add(
                catalog.GlobalTables.Values.ToDictionary(static table => table.Schema.Id, horizonOf));
        }

        (uint Group, ulong Epoch)[] groups = [.. catalog.Map?.Owners ?? []];
        ImmutableDictionary<uint, GroupReport> before = _groups;
        GroupReport?[] reports = await Task.WhenAll(groups.Select(async one =>
        {
            GroupReport known = before.GetValueOrDefault(one.Group) ?? GroupReport.None;
            ShippingStatusRequest own = known.Narrow(request, busy);
            return await FetchStatusAsync(one.Group, one.Epoch, own, token) is { } status
                ? known.With(own, status)
                : null;
        }));
        _groups = groups.Select(static one => one.Group).Zip(reports)
            .Where(one => one.Second is not null || before.ContainsKey(one.First))
            .ToImmutableDictionary(static one => one.First, one => one.Second ?? before[one.First].Outdated());
        foreach (uint table in before.Values.Concat(_groups.Values)
            .SelectMany(static report => report.Open).Select(static state => state.Table).Distinct())
        {
            if (catalog.Find(table)?.Definition.Global is { } global)
            {
                Busy.Note(global.Id);
            }
        }

        RecordLags();
        if (reports.All(static report => report is not null) && !ReferenceEquals(_drained, catalog.GlobalTables))
        {
            UpdateDrains(catalog);
        }
    }

    /// <summary>Whether all groups of the table's region have applied its TTL setting.</summary>
    public static bool HasAppliedTtl(TableDefinition table)
        => table.Ttl is not { Status: TtlStatus.Enabling or TtlStatus.Disabling };

    /// <summary>Whether deletes under an earlier TTL setting may still be on their way to other regions.</summary>
    public bool MaySendExpiries(TableDefinition table) => table.Ttl is not null && DrainOf(table)?.IsDone != true;

    /// <summary>Whether the other regions have all writes from before the table's disassociation began. Call it from
    /// the polling task.</summary>
    public bool HasDrained(TableEntry table)
        => _leaving.GetValueOrDefault(LeavingKey(table.Definition))?.IsDone == true;

    /// <summary>
    /// This region's replication progress for a table, to report to the other regions. A destination is included as
    /// soon as every group knows its current membership.
    /// </summary>
    public IEnumerable<DestinationNews> DestinationsOf(TableEntry table)
    {
        ImmutableDictionary<uint, GroupReport> groups = _groups;
        uint[] all = [.. parts.Catalog.Current.Cluster.Groups.Select(static range => range.Group)];
        if (table.Schema.Replication is not { } schema || !all.All(groups.ContainsKey))
        {
            return [];
        }

        ShippingState[][] states = [.. all.Select(group => groups[group][table.Schema.Id])];

        // A group may have heard of a replica that this node's copy of the catalog does not show yet.
        bool isBehind = states.Any(group => group.Any(state => !schema.Destinations.Any(
            destination => destination.Region == state.Region && destination.Membership == state.Place.Membership)));
        return from destination in schema.Destinations
               let shipped = states.Select(one => Array.Find(one, state => state.Region == destination.Region
                   && state.Place.Membership == destination.Membership)).ToArray()
               where shipped.All(static state => state is not null)
               select new DestinationNews
               {
                   Region = destination.Region,
                   Membership = destination.Membership,
                   Copied = !isBehind && shipped.All(static state => state!.Place.Copied), // none is null
                   Floor = isBehind ? 0 : shipped.Min(static state => state!.Floor),
                   LagMs = table.Schema.OwnerEpoch == 0 ? 0 : shipped.Max(state => LagOf(state!)),
               };
    }

    public bool HasReported(uint group, uint table) => _groups.GetValueOrDefault(group)?[table].Length > 0;

    /// <summary>Returns all lanes to a region, with their states.</summary>
    public IEnumerable<(LaneKey Lane, ShippingState State)> To(uint region)
        => from report in _groups
           from state in report.Value.All
           where state.Region == region
           select (new LaneKey(state.Table, report.Key, region), state);

    /// <summary>The recent lag of a lane in milliseconds, with one value per second and the newest last.</summary>
    public IReadOnlyList<long> LagsOf(LaneKey lane) => _lags.Of(lane) is { Count: > 0 } lags ? lags : [0];

    /// <summary>
    /// The age in milliseconds of the oldest change that the region has not confirmed; 0 if there is none.
    /// </summary>
    public long LagOf(ShippingState state) => state.OldestAtMs == 0
        ? 0
        : Math.Max(0, parts.Time.GetUtcNow().ToUnixTimeMilliseconds() - state.OldestAtMs);

    private static (uint, uint, long) LeavingKey(TableDefinition table)
        => (table.Id, table.Version, table.DisassociatingSinceMs);

    private LaneDrain? DrainOf(TableDefinition table)
        => _expiries.TryGetValue(table.Id, out (TableTtl Ttl, LaneDrain Drain) known) && known.Ttl.Equals(table.Ttl)
            ? known.Drain
            : null;

    /// <param name="catalog">As it was before the groups were polled.</param>
    private void UpdateDrains(CatalogSnapshot catalog)
    {
        // A drain of expiries begins when all groups have applied the TTL setting.
        _expiries = catalog.GlobalTables.Values.Select(static table => table.Definition)
            .Where(static table => table.Ttl is not null && HasAppliedTtl(table))
            .ToDictionary(static table => table.Id, table => (table.Ttl, DrainOf(table) ?? new LaneDrain()));

        // A disassociation waits until every group has a lane to every other replica, and none of these is new.
        _leaving = catalog.GlobalTables.Values
            .Where(table => table.Definition.DisassociatingSinceMs != 0
                && table.Definition.Global.Others().All(static one => one.Status != TableReplicaStatus.Creating)
                && DestinationsOf(table).Count() == (table.Schema.Replication?.Destinations.Count ?? 0))
            .Select(static table => LeavingKey(table.Definition))
            .ToDictionary(static key => key, key => _leaving.GetValueOrDefault(key) ?? new LaneDrain());
        foreach ((uint table, LaneDrain drain) in _expiries.Select(static one => (one.Key, one.Value.Drain))
            .Concat(_leaving.Select(static one => (one.Key.Table, one.Value))))
        {
            drain.Note(_groups.SelectMany(group => group.Value[table].Select(state => (group.Key, state))));
        }

        bool isDone = _expiries.Values.All(static one => one.Drain.IsDone)
            && catalog.GlobalTables.Values.All(static table => table.Definition.DisassociatingSinceMs == 0);
        _drained = isDone ? catalog.GlobalTables : null;
    }

    private void RecordLags()
    {
        long second = parts.Time.GetTimestamp() / parts.Time.TimestampFrequency;
        Dictionary<LaneKey, long> lags = Open.ToDictionary(static one => one.Lane, one => LagOf(one.State));
        foreach (LaneKey lane in lags.Keys)
        {
            _laggedAt[lane] = second;
        }

        foreach ((LaneKey lane, long last) in _laggedAt.ToArray())
        {
            _ = second - last > Limits.RecentLagSeconds ? _laggedAt.Remove(lane) : lags.TryAdd(lane, 0);
        }

        _lags.Note(second, lags);
    }

    private async Task<ShippingStatusResponse?> FetchStatusAsync(
        uint group, ulong epoch, ShippingStatusRequest request, CancellationToken token)
    {
        using CancellationTokenSource timeout = new(Limits.RegionAnswerDuration, parts.Time);
        using CancellationTokenSource linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, token);
        try
        {
            ReplicationResponse response = await parts.Partitions.AskAsync(
                new ReplicationRequest { Group = group, RangeEpoch = epoch, Status = request }, linked.Token);
            return response.Error is null ? response.Status : null;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return null;
        }
    }
}
