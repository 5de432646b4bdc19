using DynaCluster.Capacity.Metering;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Capacity.Coordinating;

/// <summary>
/// Adds up what all routers report for the tables that one group coordinates. It exists in memory for one leadership
/// of that group. Thread-safe.
/// </summary>
internal sealed class CapacityCoordinator(uint group, CatalogView view, TimeProvider time)
{
    private const int UnlimitedReportMs = 60_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<uint, Dictionary<(uint Resource, bool IsWrite), SharedBucket>> _tables = [];
    private readonly long _begun = time.GetTimestamp();

    /// <summary>Tells routers that the coordinator has changed. It is never 0.</summary>
    private readonly ulong _id = unchecked(((ulong)time.GetTimestamp() * 257) + group) | (1UL << 63);

    /// <summary>The first minute that this coordinator has seen from its start. Earlier ones are unknown.</summary>
    private readonly long _firstMinute = MinuteLog.MinuteAt(time.GetUtcNow().ToUnixTimeMilliseconds()) + 1;

    private long NowMs => (long)time.GetElapsedTime(_begun).TotalMilliseconds;

    private long CurrentMinute => MinuteLog.MinuteAt(time.GetUtcNow().ToUnixTimeMilliseconds());

    public IEnumerable<TableGrant> Answer(CapacityReports reports)
    {
        CatalogSnapshot catalog = view.Current;
        lock (_lock)
        {
            return [.. reports.Tables.Select(one => Answer(reports.Process, one, catalog)).OfType<TableGrant>()];
        }
    }

    /// <summary>Forgets deleted tables and indexes, and notes the limits of the current minute.</summary>
    /// <returns>The tables that have been used or have a scaling target.</returns>
    public List<TableDefinition> Tend()
    {
        CatalogSnapshot catalog = view.Current;
        List<TableDefinition> tables = [];
        lock (_lock)
        {
            foreach (uint id in _tables.Keys.Union(catalog.Tables.Scaled.Select(static one => one.Definition.Id))
                .Order().ToArray())
            {
                if (Find(catalog, id) is not { } table)
                {
                    _tables.Remove(id);
                    continue;
                }

                _tables[id] = CapacityResource.AllOf(table)
                    .SelectMany(static one => (IEnumerable<(CapacityResource, bool)>)[(one, false), (one, true)])
                    .ToDictionary(static one => (one.Item1.Id, one.Item2), one => Open(catalog, one.Item1, one.Item2));
                tables.Add(table);
            }
        }

        return tables;
    }

    /// <summary>The units per second in the minutes that have ended, newest first. A minute without traffic counts as
    /// zero, and the list ends at the first minute that is unknown.</summary>
    public double[] RecentRates(CapacityResource resource, bool isWrite, int minutes)
    {
        lock (_lock)
        {
            MinuteLog? log = _tables.GetValueOrDefault(resource.Table.Id)?.GetValueOrDefault((resource.Id, isWrite))
                ?.Minutes;
            long current = CurrentMinute;
            long first = Math.Max(_firstMinute, MinuteLog.MinuteAt(resource.Table.CreatedAtMs));
            return [.. Enumerable.Range(1, (int)Math.Clamp(current - first, 0, minutes))
                .Select(back => (log?.Find(current - back)?.Halves ?? 0) / 120.0)];
        }
    }

    /// <param name="table">0 for all tables, which come without their minutes.</param>
    public List<BucketHistory> LastHour(uint table)
    {
        lock (_lock)
        {
            return
            [
                .. _tables.Where(one => table == 0 || one.Key == table).SelectMany(static one => one.Value)
                    .Select(one => LastHourOf(one.Key.Resource, one.Key.IsWrite, one.Value.Minutes, table != 0)),
            ];
        }
    }

    private BucketHistory LastHourOf(uint resource, bool isWrite, MinuteLog log, bool hasMinutes)
    {
        BucketHistory hour = new() { Resource = resource, IsWrite = isWrite };
        long current = CurrentMinute;
        for (long number = current - MinuteLog.Length + 1; number <= current; number++)
        {
            if (log.Find(number) is not { } minute)
            {
                continue;
            }

            hour.Units += minute.Halves / 2.0;
            hour.ReplicatedUnits += minute.Replicated / 2.0;
            hour.Throttled += minute.Throttled;
            hour.ExcessUnits += minute.Excess / 2;
            hour.PeakPerSecond = Math.Max(hour.PeakPerSecond, minute.Halves / 120.0);
            hour.Minutes.Add(!hasMinutes ? [] :
            [
                new CapacityMinute
                {
                    StartMs = number * MinuteLog.MinuteMs,
                    Units = minute.Halves / 2.0,
                    ReplicatedUnits = minute.Replicated / 2.0,
                    Throttled = minute.Throttled,
                    Limit = minute.Limit,
                },
            ]);
        }

        return hour;
    }

    private TableGrant? Answer(ulong process, TableReport report, CatalogSnapshot catalog)
    {
        if (Find(catalog, report.Table) is not { } table)
        {
            return null;
        }

        (long now, long minute) = (NowMs, CurrentMinute);
        int routers = catalog.Nodes.Values.Count(static node => node.State == NodeState.Active);
        TableGrant answer = new() { Table = table.Id, Coordinator = _id, NextReportMs = UnlimitedReportMs };
        foreach (BucketReport one in report.Buckets)
        {
            if (CapacityResource.Find(table, one.Resource) is not { } resource)
            {
                continue;
            }

            SharedBucket bucket = Open(catalog, resource, one.IsWrite);
            if (one.HasBalance && report.Coordinator != _id)
            {
                bucket.Adopt(one.Balance, now - report.AnswerAgeMs, now);
            }

            if (!report.IsIdle)
            {
                bucket.Take(process, one, now, ref bucket.Minutes.Open(minute));
            }

            if (BucketLimit.Of(resource, one.IsWrite, catalog.ModeOf(table)).IsEnforced)
            {
                (BucketGrant grant, bool isTight) = report.IsIdle
                    ? (bucket.GrantIdle(process, routers, now), false)
                    : bucket.Grant(process, routers, now);
                answer.KeepReporting |= bucket.NeedsReportsOf(process, routers, now);
                (grant.Resource, grant.IsWrite) = (one.Resource, one.IsWrite);
                answer.Buckets.Add(grant);
                answer.NextReportMs =
                    Math.Min(answer.NextReportMs, isTight ? TableMeter.FastReportMs : SharedBucket.SlowReportMs);
            }
        }

        return answer;
    }

    /// <returns>Null if the table does not exist, or if another group coordinates it.</returns>
    private TableDefinition? Find(CatalogSnapshot catalog, uint table)
        => catalog.Map is { } map && CapacityContext.GroupOf(map, table) == group
            ? catalog.Find(table)?.Definition
            : null;

    /// <summary>Finds or creates a bucket, and brings it up to the current time and limit.</summary>
    private SharedBucket Open(CatalogSnapshot catalog, CapacityResource resource, bool isWrite)
    {
        BucketLimit limit = BucketLimit.Of(resource, isWrite, catalog.ModeOf(resource.Table));
        if (!_tables.TryGetValue(resource.Table.Id, out Dictionary<(uint, bool), SharedBucket>? buckets))
        {
            _tables[resource.Table.Id] = buckets = [];
        }

        if (!buckets.TryGetValue((resource.Id, isWrite), out SharedBucket? bucket))
        {
            buckets[(resource.Id, isWrite)] = bucket = new SharedBucket(limit, NowMs);
        }

        bucket.Advance(limit, NowMs);
        bucket.Minutes.Open(CurrentMinute).Limit = resource.Limit(isWrite);
        return bucket;
    }
}
