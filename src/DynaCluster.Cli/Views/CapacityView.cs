using DynaCluster.Protocol;
using static DynaCluster.Cli.Views.CapacityText;

namespace DynaCluster.Cli.Views;

/// <summary>The text output of dyna capacity.</summary>
internal static class CapacityView
{
    public const int TablesShownMax = 20;

    private const int ExcessesShownMax = 10;
    private const int ActivitiesShownMax = 10;

    public static string Meaning(ThroughputMode mode) => mode switch
    {
        ThroughputMode.Off => "units are counted, but limits are not enforced",
        ThroughputMode.On => "provisioned units and on-demand maximums are enforced",
        _ => "table limits and DynamoDB's partition limits are enforced",
    };

    /// <param name="showsAll">If false, only the busiest tables are listed.</param>
    public static IEnumerable<string> Cluster(CapacityStatusResponse status, bool showsAll)
    {
        IGrouping<string, ResourceStatus>[] tables = [.. status.Resources.GroupBy(static one => one.Table)];
        HashSet<string> shown =
        [
            .. tables.OrderByDescending(static table => CapacityBucket.Of(table).Any(static one => one.IsOverLimit))
                .ThenByDescending(static table => CapacityBucket.Of(table).Sum(static one => one.Hour.Units))
                .Take(showsAll ? tables.Length : TablesShownMax).Select(static table => table.Key),
        ];
        return Paragraphs(
            Head(status),
            tables.Length == 0
                ? ["There are no tables."]
                : Limits([.. status.Resources.Where(one => shown.Contains(one.Table))]),
            shown.Count == tables.Length ? [] :
            [
                $"Showing {shown.Count} of {Count(tables.Length)} tables, chosen by throttling and load. Use --all or "
                + "--table for the others.",
            ],
            Excesses(status, showsAll),
            Overprovision(status));
    }

    /// <param name="status">The response for one table.</param>
    public static IEnumerable<string> Table(CapacityStatusResponse status) => Paragraphs(
        Head(status), Limits(status.Resources), Excesses(status, showsAll: true), Schedules(status),
        Activities(status));

    /// <summary>What to expect, before the limits are enforced.</summary>
    public static IEnumerable<string> Preview(CapacityStatusResponse status, ThroughputMode wanted) =>
    [
        .. Gaps(status),
        .. status.Mode != ThroughputMode.Off ? []
            : Excesses(status, showsAll: false).DefaultIfEmpty("No table would have been throttled in the last hour."),
        .. wanted == ThroughputMode.Strict && status.Mode != wanted
            ? ["The partition limits of the mode strict may also throttle hot keys and on-demand tables."]
            : (string[])[],
    ];

    /// <summary>Separates the paragraphs that are not empty by an empty line.</summary>
    private static IEnumerable<string> Paragraphs(params IEnumerable<string>[] paragraphs)
        => paragraphs.Select(static lines => lines.ToArray()).Where(static lines => lines.Length > 0)
            .SelectMany(static lines => lines.Prepend("")).Skip(1);

    private static IEnumerable<string> Head(CapacityStatusResponse status)
        => Gaps(status).Prepend($"Throughput mode: {Mode(status.Mode)} ({Meaning(status.Mode)}).");

    private static IEnumerable<string> Gaps(CapacityStatusResponse status)
    {
        if (status.UnreachableNodes.Count > 0)
        {
            yield return $"Warning: {Subject("node", status.UnreachableNodes)} unreachable, so the latest counts may "
                + "be too low. Run `dyna status`.";
        }

        if (status.UnreachableGroups.Count > 0)
        {
            yield return $"Warning: {Subject("group", status.UnreachableGroups)} unreachable, so the last hour of "
                + "some tables may be missing and shown as 0. Run `dyna status`.";
        }
    }

    private static IEnumerable<string> Limits(IReadOnlyList<ResourceStatus> resources)
    {
        CapacityBucket[] buckets = [.. CapacityBucket.Of(resources)];
        return
        [
            "Limits, averages and peaks (the busiest minute) are in units per second, for the last hour.",
            .. new TextTable<CapacityBucket>()
                .Text("Table/index", static one => one.Name)
                .Text("Mode", static one => Mode(one.Resource.Mode))
                .Text("Kind", static one => one.Kind)
                .Number("Limit", LimitOf)
                .Text("Auto scaling", ScalingOf, buckets.Any(static one => one.Status.Scaling is not null))
                .Number("Average", static one => Units(one.AveragePerSecond))
                .Number("Peak", static one => Units(one.Hour.PeakPerSecond))
                .Number("Throttled", static one => Count(one.Hour.Throttled))
                .Number(
                    "Replicated units", static one => one.IsWrite ? Units(one.Hour.ReplicatedUnits) : "-",
                    buckets.Any(static one => one.Hour.ReplicatedUnits > 0))
                .Lines(buckets),
            .. resources.Where(static one => one is { RefuseEvery: > 0, Index.Length: 0 }).Select(static one
                => $"{one.Table}: the tag dynacluster:refuse-every throttles 1 in {one.RefuseEvery} requests."),
        ];
    }

    private static string LimitOf(CapacityBucket bucket) => !bucket.Resource.IsOnDemand ? Count(bucket.Status.Limit)
        : bucket.Status.Limit == 0 ? "on demand"
        : $"on demand, max {Count(bucket.Status.Limit)}";

    private static string ScalingOf(CapacityBucket bucket)
    {
        if (bucket.Status.Scaling is not { } target)
        {
            return "-";
        }

        string?[] suspended =
        [
            target.IsScaleInSuspended ? "scale-in" : null,
            target.IsScaleOutSuspended ? "scale-out" : null,
            target.IsScheduleSuspended ? "schedule" : null,
        ];
        return $"{Count(target.MinUnits)} to {Count(target.MaxUnits)}"
            + (target.Policies.Count == 0
                ? ", no policy"
                : $" at {string.Join(", ", target.Policies.Select(static one => Units(one.TargetPercent)))} %")
            + (suspended.Any(static one => one is not null)
                ? $" (suspended: {string.Join(", ", suspended.OfType<string>())})"
                : "");
    }

    private static IEnumerable<string> Excesses(CapacityStatusResponse status, bool showsAll)
    {
        CapacityBucket[] over =
        [
            .. CapacityBucket.Of(status.Resources).Where(static one => one.Hour.ExcessUnits > 0)
                .OrderByDescending(static one => one.Hour.ExcessUnits),
        ];
        int shown = showsAll ? over.Length : ExcessesShownMax;
        return over.Length == 0 ? [] :
        [
            "With limits enforced, these would have been throttled in the last hour:",
            .. over.Take(shown).Select(static one => $"  {one.Name}: {Units(one.Hour.ExcessUnits)} of "
                + $"{Units(one.Hour.Units)} {one.Kind} units were above the limit"),
            .. over.Length > shown
                ? [$"  and {Count(over.Length - shown)} more, which `dyna capacity --all` lists"]
                : (string[])[],
        ];
    }

    private static IEnumerable<string> Overprovision(CapacityStatusResponse status)
    {
        string[] lines =
        [
            .. CapacityTotal.Of(status).Where(static total => total.IsUnproven).Select(static total
                => $"  {total.Kind} units per second: {Count(total.Provisioned)} provisioned, peak served "
                    + $"{Units(total.PeakServed ?? 0)}"),
        ];
        return lines.Length == 0 ? [] :
        [
            "Warning: more is provisioned in total than the cluster has ever served over a minute.",
            .. lines,
            "Provisioning reserves no hardware. Run a load test to check that the nodes can serve this much.",
        ];
    }

    private static IEnumerable<string> Schedules(CapacityStatusResponse status)
    {
        (CapacityBucket Bucket, ScalingSchedule Action)[] actions =
        [
            .. CapacityBucket.Of(status.Resources).SelectMany(
                static bucket => bucket.Status.Scaling?.Schedules ?? [], static (bucket, action) => (bucket, action)),
        ];
        return actions.Length == 0 ? [] : new TextTable<(CapacityBucket Bucket, ScalingSchedule Action)>()
            .Text("Scheduled action", static one => one.Action.Name)
            .Text("Table/index", static one => one.Bucket.Name)
            .Text("Kind", static one => one.Bucket.Kind)
            .Text("Schedule", static one => $"{one.Action.Expression} {NullIfEmpty(one.Action.TimeZone) ?? "UTC"}")
            .Number("Min", static one => one.Action.HasMinUnits ? Count(one.Action.MinUnits) : "-")
            .Number("Max", static one => one.Action.HasMaxUnits ? Count(one.Action.MaxUnits) : "-")
            .Text("Next", static one => JobView.TimeOrNull(one.Action.NextMs) ?? "never")
            .Lines(actions);
    }

    private static IEnumerable<string> Activities(CapacityStatusResponse status)
    {
        string NameOf(ScalingActivityRecord activity)
            => status.Resources.FirstOrDefault(one => one.Resource == activity.Resource) is { } resource
                ? Name(resource.Table, resource.Index)
                : "-";

        return status.Activities.Count == 0 ? [] :
        [
            status.Activities.Count > ActivitiesShownMax
                ? $"The latest {ActivitiesShownMax} scaling activities (--json lists more):"
                : "Scaling activities, newest first:",
            .. status.Activities.Take(ActivitiesShownMax).SelectMany(one => (string[])
            [
                $"  {JobView.Time(one.AtMs / 1000 * 1000)}  {NameOf(one)}: {one.Description}",
                $"    Cause: {one.Cause}",
                .. one.Failure.Length > 0 ? [$"    Failed: {one.Failure}"] : (string[])[],
            ]).Select(Terminal.Plain),
        ];
    }
}
