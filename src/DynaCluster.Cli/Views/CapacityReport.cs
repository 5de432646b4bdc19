using System.Text.Json.Nodes;
using DynaCluster.Protocol;
using static DynaCluster.Cli.Views.CapacityText;

namespace DynaCluster.Cli.Views;

/// <summary>The output of `dyna capacity --json`. Members may be added, but never changed or removed.</summary>
internal static class CapacityReport
{
    /// <param name="isOneTable">The response is for one table, so it has no figures of the whole cluster.</param>
    public static JsonObject Of(CapacityStatusResponse status, bool isOneTable) => new()
    {
        ["mode"] = Mode(status.Mode),
        ["olderNodes"] = Ids(status.OlderNodes),
        ["unreachableNodes"] = Ids(status.UnreachableNodes),
        ["unreachableGroups"] = Ids(status.UnreachableGroups.Select(static group => (ulong)group)),
        ["totals"] = isOneTable ? null : new JsonObject(CapacityTotal.Of(status).Select(static total
            => KeyValuePair.Create<string, JsonNode?>(total.Kind + "s", new JsonObject
            {
                ["provisionedPerSecond"] = total.Provisioned,
                ["peakServedPerSecond"] = total.PeakServed,
            }))),
        ["resources"] = Array(status.Resources.Select(resource => new JsonObject
        {
            ["table"] = resource.Table,
            ["index"] = NullIfEmpty(resource.Index),
            ["mode"] = Mode(resource.Mode),
            ["isOnDemand"] = resource.IsOnDemand,
            ["refuseEvery"] = resource.RefuseEvery > 0 ? resource.RefuseEvery : null,
            ["hasContributorInsights"] = resource.HasInsights,
            ["reads"] = Bucket(new CapacityBucket(resource, IsWrite: false), isOneTable ? status : null),
            ["writes"] = Bucket(new CapacityBucket(resource, IsWrite: true), isOneTable ? status : null),
        })),
    };

    /// <param name="details">The response if it has minutes and activities, otherwise null.</param>
    private static JsonObject Bucket(CapacityBucket bucket, CapacityStatusResponse? details) => new()
    {
        ["limitPerSecond"] = bucket.Status.Limit > 0 ? bucket.Status.Limit : null,
        ["scaling"] = bucket.Status.Scaling is { } target ? Scaling(target) : null,
        ["lastHour"] = new JsonObject
        {
            ["units"] = bucket.Hour.Units,
            ["averagePerSecond"] = bucket.AveragePerSecond,
            ["peakPerSecond"] = bucket.Hour.PeakPerSecond,
            ["throttled"] = bucket.Hour.Throttled,
            ["replicatedUnits"] = bucket.Hour.ReplicatedUnits,
            ["excessUnits"] = bucket.Hour.ExcessUnits,
        },
        ["minutes"] = details is null ? null : Array(bucket.Hour.Minutes.Select(static minute => new JsonObject
        {
            ["start"] = JobView.Time(minute.StartMs),
            ["units"] = minute.Units,
            ["replicatedUnits"] = minute.ReplicatedUnits,
            ["throttled"] = minute.Throttled,
            ["limitPerSecond"] = minute.Limit > 0 ? minute.Limit : null,
        })),
        ["activities"] = details is null ? null : Array(details.Activities
            .Where(one => one.Resource == bucket.Resource.Resource && one.IsWrite == bucket.IsWrite)
            .Select(static activity => new JsonObject
            {
                ["id"] = activity.Id,
                ["time"] = JobView.Time(activity.AtMs),
                ["description"] = activity.Description,
                ["cause"] = activity.Cause,
                ["failure"] = NullIfEmpty(activity.Failure),
            })),
    };

    private static JsonObject Scaling(ScalingTarget target) => new()
    {
        ["minUnits"] = target.MinUnits,
        ["maxUnits"] = target.MaxUnits,
        ["isScaleInSuspended"] = target.IsScaleInSuspended,
        ["isScaleOutSuspended"] = target.IsScaleOutSuspended,
        ["isScheduleSuspended"] = target.IsScheduleSuspended,
        ["policies"] = Array(target.Policies.Select(static policy
            => new JsonObject { ["name"] = policy.Name, ["targetPercent"] = policy.TargetPercent })),
        ["scheduledActions"] = Array(target.Schedules.Select(static action => new JsonObject
        {
            ["name"] = action.Name,
            ["schedule"] = action.Expression,
            ["timeZone"] = NullIfEmpty(action.TimeZone) ?? "UTC",
            ["minUnits"] = action.HasMinUnits ? action.MinUnits : null,
            ["maxUnits"] = action.HasMaxUnits ? action.MaxUnits : null,
            ["next"] = JobView.TimeOrNull(action.NextMs),
        })),
    };
}

/// <summary>The reads or the writes of a table or GSI.</summary>
internal sealed record CapacityBucket(ResourceStatus Resource, bool IsWrite)
{
    public string Name => CapacityText.Name(Resource.Table, Resource.Index);

    public string Kind => IsWrite ? "write" : "read";

    public BucketStatus Status => IsWrite ? Resource.Writes : Resource.Reads;

    public BucketHistory Hour => Status.LastHour;

    public double AveragePerSecond => Hour.Units / TimeSpan.SecondsPerHour;

    public bool IsOverLimit => Hour.Throttled > 0 || Hour.ExcessUnits > 0;

    public static IEnumerable<CapacityBucket> Of(IEnumerable<ResourceStatus> resources) => resources.SelectMany(
        static resource => (CapacityBucket[])[new(resource, IsWrite: false), new(resource, IsWrite: true)]);
}

/// <summary>The read or write units per second of the whole cluster.</summary>
/// <param name="PeakServed">In the cluster's busiest minute; null if that is not known.</param>
internal sealed record CapacityTotal(string Kind, long Provisioned, double? PeakServed)
{
    public bool IsUnproven => Provisioned > PeakServed;

    public static IEnumerable<CapacityTotal> Of(CapacityStatusResponse status)
        => [Of(status, "read", status.PeakReadUnits), Of(status, "write", status.PeakWriteUnits)];

    private static CapacityTotal Of(CapacityStatusResponse status, string kind, double recordedPeak)
    {
        CapacityBucket[] buckets = [.. CapacityBucket.Of(status.Resources).Where(one => one.Kind == kind)];
        double provisioned = buckets.Where(static one => !one.Resource.IsOnDemand)
            .Sum(static one => (double)one.Status.Limit); // a sum of longs could overflow

        // The catalog (group 0) records the peak some minutes late, so a table's own peak can be higher.
        return new CapacityTotal(
            kind,
            (long)provisioned,
            status.OlderNodes.Count > 0 || status.UnreachableGroups.Contains(0)
                ? null
                : buckets.Select(static one => one.Hour.PeakPerSecond).Append(recordedPeak).Max());
    }
}
