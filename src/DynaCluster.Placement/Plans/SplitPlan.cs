using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Plans;

/// <summary>Decides which group splits next, from successive reports of the nodes. Not thread-safe.</summary>
public sealed class SplitPlan(ElasticitySettings settings, TimeProvider time)
{
    /// <summary>A group splits at this size, which is copied in 80 s.</summary>
    private const long DefaultSplitBytes = 8L * 1024 * 1024 * 1024;

    /// <summary>After a load-based or cancelled split, the groups do not split automatically for this long.</summary>
    private static readonly TimeSpan s_splitRest = TimeSpan.FromMinutes(10);

    /// <summary>With fewer processors, one group is fastest.</summary>
    private const int HeatProcessorsMin = 4;

    /// <summary>Groups grow so much larger where more of them would not be faster.</summary>
    private const int CrowdedFactor = 4;

    private const double IdleShare = 0.5;
    private const int LagMax = 1024;
    private Dictionary<(uint Group, ulong Epoch), long> _hotSince = [];

    /// <summary>The groups that would split by heat if one partition key did not have most of their load (hazard E37),
    /// with that key's hash.</summary>
    public IReadOnlyDictionary<uint, ulong> HotKeys { get; private set; } = new Dictionary<uint, ulong>();

    /// <returns>Why the group cannot split now; null if it can.</returns>
    public static string? FindObstacle(ClusterLoad load, uint group)
    {
        if (load.LeaderOf(group) is not { } leader || !load.IsSteady(load.Catalog.Placements[group]))
        {
            return "a replica of the group is moving or unreachable";
        }

        return load.IsCleaning(group) ? "the group is still cleaning up after its last split"
            : load.ReplicasOf(group).Select(one => load.StatusOf(one.Node) switch
            {
                _ when leader.State.CommitIndex - one.State.AppliedIndex > LagMax
                    => $"the replica on node {one.Node} is catching up",
                { Load: { } node } status when status.Replicas.Count >= node.GroupsMax
                    => $"node {one.Node} has as many groups as its memory and its limit of open files allow; add a "
                        + "node, or raise --memory or that limit",
                { Load: { } node } when node.CapacityBytes - node.Bytes <= load.BytesOf(group)
                    => $"node {one.Node} needs free disk space of the group's size; enlarge its disk",
                { Load: { } node } status when node.CapacityBytes - node.Bytes <= load.BytesOf(group)
                    + status.Replicas.Sum(static other => other.Load is { IsCleaning: true } its ? its.Bytes : 0)
                    => $"node {one.Node} needs its free disk space to clean up after another split",
                _ => null,
            }).FirstOrDefault(static obstacle => obstacle is not null);
    }

    /// <returns>Why a split that has not happened yet must be given up; null if it may proceed.</returns>
    public string? FindReasonToCancel(CatalogSnapshot catalog, ClusterTask task)
        => (settings.Split, task.Cause) is (SplitMode.Off, SplitCause.Size) or (not SplitMode.On, SplitCause.Heat)
            ? "--split no longer allows it"
            : SplitRules.FindLimit(catalog.Cluster);

    /// <returns>The task to begin; null if no group should split.</returns>
    public ClusterTask? Next(ClusterLoad load)
    {
        (uint Group, ulong Epoch)[] groups = [.. load.Catalog.Map?.Owners ?? []];
        _hotSince = groups.Where(one => settings.Split == SplitMode.On && IsHot(load, one.Group))
            .ToDictionary(static one => one, one => _hotSince.GetValueOrDefault(one, time.GetTimestamp()));
        (uint Group, ReplicaLoad Load)[] hot =
        [
            .. _hotSince.Where(one => time.GetElapsedTime(one.Value) >= settings.SplitAfter)
                .Select(one => (one.Key.Group, load.LeaderOf(one.Key.Group)!.Value.State.Load)), // a hot group is led
        ];
        HotKeys = hot.Where(static one => one.Load.HotHash != 0)
            .ToDictionary(static one => one.Group, static one => one.Load.HotHash);
        if (settings.Split == SplitMode.Off || SplitRules.FindLimit(load.Catalog.Cluster) is not null)
        {
            return null;
        }

        long sizeMax = SizeMax(load, groups.Length);
        return groups
            .Select(one => (one.Group, Bytes: load.ReplicasOf(one.Group).Min(its => its.State.Load?.ItemBytes)))
            .Where(one => one.Bytes >= sizeMax).OrderByDescending(static one => one.Bytes)
            .Select(static one => TaskOf(one.Group, SplitCause.Size, 0))
            .Concat(hot.Where(static one => one.Load.MedianHash != 0)
                .Select(static one => TaskOf(one.Group, SplitCause.Heat, one.Load.MedianHash)))
            .FirstOrDefault(task => !load.IsCleaning(task.Group) && !IsResting(load.Catalog, task.Group));
    }

    private static ClusterTask TaskOf(uint group, SplitCause cause, ulong hash) => new()
    { Kind = ClusterTaskKind.Split, Group = group, Cause = cause, Hash = hash, StartedBy = TaskRules.Automatic };

    private long SizeMax(ClusterLoad load, int groups) => settings.SplitBytes
        ?? (load.Nodes.Count == 1 || groups > load.Nodes.Sum(node => load.StatusOf(node.Id)?.Load?.Processors)
            ? CrowdedFactor * DefaultSplitBytes
            : DefaultSplitBytes);

    private bool IsResting(CatalogSnapshot catalog, uint group) => catalog.Cluster.Tasks.Any(task
        => (task.Group == group || task.Child == group)
        && (task.State == ClusterTaskState.Running
            || (task is { Cause: SplitCause.Heat } or { State: ClusterTaskState.Cancelled }
                && time.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds(task.EndedAtMs) < s_splitRest)));

    /// <summary>A second sequencer helps only if there are idle processors, on this machine or another.</summary>
    private bool IsHot(ClusterLoad load, uint group)
        => load.LeaderOf(group) is { State.Load: { } own } leader
            && load.StatusOf(leader.Node)?.Load is { Processors: >= HeatProcessorsMin } machine
            && ((100 * own.Busy > settings.SplitBusyPercent && machine.Cpu < ClusterLoad.HighShare)
                || (own.Processors > ClusterLoad.HighShare * machine.Processors
                    && load.Nodes.Any(node => node.TakesReplicas && load.StatusOf(node.Id)?.Load?.Cpu < IdleShare)));
}
