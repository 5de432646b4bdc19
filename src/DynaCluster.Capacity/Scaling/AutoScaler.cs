using DynaCluster.Capacity.Coordinating;
using DynaCluster.Capacity.Metering;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Capacity.Scaling;

/// <summary>
/// Runs the scheduled actions of the tables that this node coordinates, and once a minute evaluates their policies and
/// raises their warm throughput. Each change is a compare-and-set in the catalog, so two coordinators do no harm, and a
/// change that fails is computed again in a later round.
/// </summary>
internal sealed partial class AutoScaler(Coordinators coordinators, CapacityContext context)
    : BackgroundTask(context.Failed)
{
    private const long RoundMs = 5_000;

    /// <summary>A round begins after the reports of the minute that has ended.</summary>
    private const long OffsetMs = MinuteLog.LagMs + 500;

    /// <summary>Schedules that were missed while the cluster was down run once, in the order of their last times.
    /// </summary>
    private const int MissedTimesMax = 10_000;

    /// <summary>Smaller growth is not worth a change of the catalog.</summary>
    private const double WarmGrowth = 1.1;

    private static readonly bool[] s_kinds = [false, true];

    private long _evaluatedMinute;

    /// <summary>The earliest time of a schedule, and the tables from which it was computed.</summary>
    private (CatalogTables? Tables, long AtMs) _next;

    protected override async Task ActAsync()
    {
        await RunRoundAsync(Stopping);
        await context.WaitForNextAsync(RoundMs, OffsetMs, Stopping);
    }

    [LoggerMessage(EventName = "UnitsScaled", Level = LogLevel.Information,
        Message = "Auto scaling is changing the {Kind} units of {Resource} from {From} to {To}")]
    private static partial void UnitsScaled(ILogger log, string kind, string resource, long from, long to);

    [LoggerMessage(EventName = "ScheduleUnusable", Level = LogLevel.Warning,
        Message = "The scheduled action {Name} of {Resource} cannot run on this node: {Reason}")]
    private static partial void ScheduleUnusable(ILogger log, string name, string resource, string reason);

    private static CapacityChange? WarmChangeOf(CapacityCoordinator coordinator, CapacityResource resource)
    {
        long Reached(bool isWrite)
        {
            // DynamoDB lets an on-demand table double its previous peak.
            double peak = coordinator.RecentRates(resource, isWrite, 2).DefaultIfEmpty().Max();
            long units = (long)(resource.IsOnDemand ? 2 * peak : peak);
            return units > resource.WarmUnits(isWrite) * WarmGrowth ? units : 0;
        }

        WarmChange warm = new() { Resource = resource.Id, ReadUnits = Reached(false), WriteUnits = Reached(true) };
        return warm.ReadUnits + warm.WriteUnits > 0 ? new CapacityChange { Warm = warm } : null;
    }

    private static IEnumerable<(CapacityResource Resource, bool IsWrite, ScalingSchedule Schedule)> SchedulesOf(
        TableDefinition table)
        => from resource in CapacityResource.AllOf(table)
           from isWrite in s_kinds
           from schedule in resource.Target(isWrite)?.Schedules ?? []
           where schedule.NextMs > 0
           select (resource, isWrite, schedule);

    private async Task RunRoundAsync(CancellationToken token)
    {
        CapacityCoordinator[] led = [.. coordinators.All];

        // A stretch cluster admits no requests, so it knows nothing about the use of its tables.
        if (context.Catalog.Current.Cluster.IsStretch())
        {
            return;
        }

        foreach (TableEntry table in TablesWithDueSchedules())
        {
            if (coordinators.Find(CapacityContext.GroupOf(context.Catalog.Current.Map!, table.Schema.Id)) is not null)
            {
                await SendAsync(table.Definition, DueFirings(table.Definition), token); // there are tables, so a map
            }
        }

        long minute = MinuteLog.MinuteAt(context.UnixMs);
        if (Interlocked.Exchange(ref _evaluatedMinute, minute) == minute)
        {
            return;
        }

        foreach (CapacityCoordinator coordinator in led)
        {
            foreach (TableDefinition table in coordinator.Tend())
            {
                await SendAsync(
                    table, CapacityResource.AllOf(table).SelectMany(one => Evaluate(coordinator, one)), token);
            }
        }
    }

    private IEnumerable<TableEntry> TablesWithDueSchedules()
    {
        CatalogTables tables = context.Catalog.Current.Tables;
        if (!ReferenceEquals(tables, _next.Tables))
        {
            _next = (tables, tables.Scaled.SelectMany(static one => SchedulesOf(one.Definition))
                .Select(static one => one.Schedule.NextMs).DefaultIfEmpty(long.MaxValue).Min());
        }

        return _next.AtMs <= context.UnixMs ? tables.Scaled : [];
    }

    private async Task SendAsync(TableDefinition table, IEnumerable<CapacityChange> changes, CancellationToken token)
    {
        foreach (CapacityChange change in changes)
        {
            (change.Table, change.TableId) = (table.Name, table.Id);
            if (await context.ChangeAsync(change, token) is not null)
            {
                return;
            }
        }
    }

    private IEnumerable<CapacityChange> DueFirings(TableDefinition table)
    {
        long now = context.UnixMs;
        List<(long LastMs, ScheduleFiring Firing)> due = [];
        foreach ((CapacityResource resource, bool isWrite, ScalingSchedule schedule) in
            SchedulesOf(table).Where(one => one.Schedule.NextMs <= now))
        {
            Outcome<ScheduleTimes> times =
                ScheduleTimes.Parse(schedule, DateTimeOffset.FromUnixTimeMilliseconds(schedule.NextMs));
            if (times.Error is not null)
            {
                if (MinuteLog.MinuteAt(now) != _evaluatedMinute)
                {
                    ScheduleUnusable(context.Log, schedule.Name, resource.Path, times.Error.Message);
                }

                continue;
            }

            long last = schedule.NextMs;
            for (int i = 0; i < MissedTimesMax && times.Value.NextAfter(last) is > 0 and var next && next <= now; i++)
            {
                last = next;
            }

            due.Add((last, new ScheduleFiring
            {
                Resource = resource.Id,
                IsWrite = isWrite,
                Name = schedule.Name,
                DueMs = schedule.NextMs,
                NextMs = times.Value.NextAfter(now),
            }));
        }

        return due.OrderBy(static one => one.LastMs).Select(static one => new CapacityChange { Firing = one.Firing });
    }

    private IEnumerable<CapacityChange> Evaluate(CapacityCoordinator coordinator, CapacityResource resource)
    {
        if (WarmChangeOf(coordinator, resource) is { } warm)
        {
            yield return warm;
        }

        foreach (bool isWrite in s_kinds)
        {
            if (resource.IsOnDemand || resource.Target(isWrite) is not { Policies.Count: > 0 } target)
            {
                continue;
            }

            long units = resource.Units(isWrite);
            (long wanted, string policy) = TargetTracking.Decide(
                target, units, coordinator.RecentRates(resource, isWrite, TargetTracking.ScaleInMinutes),
                context.UnixMs);
            if (isWrite && resource.Table.IsGlobal())
            {
                if (ProposalOf(resource, wanted < units ? wanted : 0) is { } proposal)
                {
                    yield return proposal;
                }

                wanted = wanted < units ? LowestAgreed(resource, wanted) : wanted;
            }

            if (wanted > units || (wanted < units && MayDecrease(resource)))
            {
                UnitsScaled(context.Log, isWrite ? "write" : "read", resource.Path, units, wanted);
                ScaleChange change = new() { Resource = resource.Id, IsWrite = isWrite, Policy = policy };
                (change.FromUnits, change.ToUnits) = (units, wanted);
                yield return new CapacityChange { Scale = change };
            }
        }
    }

    private bool MayDecrease(CapacityResource resource)
        => context.Catalog.Current.ModeOf(resource.Table) != ThroughputMode.Strict
            || UnitChanges.CheckDecrease(resource, context.Time.GetUtcNow()) is null;

    /// <summary>Tells the region that lowers the shared write units how far this one agrees.</summary>
    /// <param name="units">0 if this region needs all of them.</param>
    private CapacityChange? ProposalOf(CapacityResource resource, long units)
    {
        (long told, long atMs) = ReplicaScaling.ProposalOf(resource, resource.Table.Global.OwnRegion, context.UnixMs);
        return !ReplicaScaling.LowersHere(resource.Table)
            && (units != told || (units > 0 && context.UnixMs - atMs > ReplicaScaling.ProposalLifeMs / 3))
            ? new CapacityChange { Proposal = new ScaleChange { Resource = resource.Id, ToUnits = units } }
            : null;
    }

    /// <summary>The current units, unless this region is the one that lowers them and every other one agrees.</summary>
    private long LowestAgreed(CapacityResource resource, long wanted)
    {
        long[] proposals =
        [
            .. resource.Table.Global.VisibleOthers().Where(static other => other.IsDestination())
                .Select(other => ReplicaScaling.ProposalOf(resource, other.RegionId, context.UnixMs).Units),
        ];
        long units = resource.Units(isWrite: true);
        return !ReplicaScaling.LowersHere(resource.Table) || proposals.Contains(0)
            ? units
            : Math.Min(units, proposals.Append(wanted).Max());
    }
}
