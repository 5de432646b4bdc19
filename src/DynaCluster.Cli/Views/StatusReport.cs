using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using DynaCluster.Doctor;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;

namespace DynaCluster.Cli.Views;

/// <summary>The output of `dyna status --json`. Members may be added, but never changed or removed.</summary>
internal sealed record StatusReport(
    ClusterPart Cluster, IReadOnlyList<NodePart> Nodes, IReadOnlyList<GroupPart> Groups)
{
    /// <summary>Global indexes that are being made, changed or deleted.</summary>
    public IReadOnlyList<IndexPart> Indexes { get; init; } = [];

    public required SafetyPart Safety { get; init; }

    /// <summary>Null if the server did not report it in time.</summary>
    public ArchivePart? Archive { get; init; }

    /// <summary>Policies are stored, but the responding node does not require authentication.</summary>
    public bool PoliciesUnenforced { get; init; }

    /// <summary>Always false. The JSON only gains fields.</summary>
    public bool CapacityPaused { get; }

    /// <summary>The running tasks and the latest others.</summary>
    public IReadOnlyList<TaskPart> Tasks { get; init; } = [];

    /// <summary>The clones and rollbacks that the responding node knows to be waiting for an operator.</summary>
    public IReadOnlyList<string> Doubts { get; init; } = [];

    /// <summary>The zone whose disks bound the amount of data; null if none is clearly the smallest.</summary>
    public ZoneSize? LimitingZone { get; init; }

    /// <param name="time">Says how late it is here.</param>
    /// <param name="names">What a lab calls its nodes, by their ids.</param>
    public static StatusReport Of(
        ClusterStatusResponse status, TimeProvider time, IReadOnlyDictionary<ulong, string> names) => new(
        new ClusterPart(
            status.ClusterId, status.Region, status.Account, status.CatalogRevision, status.AnsweredBy),
        [.. status.Nodes.Select(node
            => OfNode(node, status) with { LabName = names.GetValueOrDefault(node.Definition.Id) })],
        [.. status.Groups.Select(group => OfGroup(group, GroupCopies.Of(status, group)))])
        {
            Safety = SafetyPart.Of(DataSafety.Of(status), time),
            PoliciesUnenforced = status.PoliciesUnenforced,
            Tasks = [.. status.Tasks.Select(TaskPart.Of)],
            Doubts = status.Doubts,
            LimitingZone = ZoneSize.FindLimiting(status),
            Indexes = [.. status.Indexes.Select(static index => new IndexPart(
            index.Table,
            index.Index,
            index.Backfilling ? "backfilling" : index.Status.ToString().ToLowerInvariant(),
            index.BackfilledItems))],
        };

    public string ToJson() => JsonSerializer.Serialize(this, StatusJson.Default.StatusReport);

    private static NodePart OfNode(NodeReport node, ClusterStatusResponse status)
    {
        NodeDefinition said = node.Definition;
        return new NodePart(said.Id, said.Zone, said.State == NodeState.Active ? "active" : "removed", node.Alive)
        {
            Silence = node.Silence.Length > 0 ? node.Silence : null,
            Version = node.Version.Length > 0 ? node.Version : null,
            UptimeSeconds = node.UptimeMs / 1000.0,
            NodeAddress = said.NodeAddress,
            GrpcAddress = said.GrpcAddress,
            HttpAddress = said.HttpAddress,
            Storage = said.Storage,
            CatalogRevision = node.CatalogRevision,
            ClockAheadSeconds = node.ClockAheadUs / 1e6,
            ClockIsOff = node.ClockOff,
            DiskIsNearlyFull = node.DiskNearlyFull,
            DiskIsCritical = node.Load?.DiskCritical == true,
            DiskGivesWay = node.DiskGivesWay,
            DiskIsSlow = node.DiskSlow,
            PostponesDeletions = node.DeletionsPostponed,
            FailedLinks = [.. node.FailedLinks],
            NextStartBlocked = node.NextStartBlocked,
            StoresSetAside = node.StoresSetAside,
            Level = said.Level,
            SilentSince = node.SilentSinceMs > 0
                ? DateTimeOffset.FromUnixTimeMilliseconds(node.SilentSinceMs)
                : null,
            Evacuation = EvacuationOf(said, status),
            Load = node.Load is not { } load ? null : new NodeLoadPart(
                load.Bytes, load.CapacityBytes, load.Processors, load.Cpu,
                status.Groups.SelectMany(static group => group.Replicas).Where(one => one.Node == said.Id)
                    .Sum(static one => one.State?.Load?.RequestsPerSecond ?? 0)),
        };
    }

    private static string? EvacuationOf(NodeDefinition node, ClusterStatusResponse status)
        => node.State != NodeState.Active || node.Evacuation == Evacuation.None ? null
        : node.Evacuation == Evacuation.Away ? "away"
        : status.Tasks.LastOrDefault(one => one.Task.Node == node.Id)?.Task.State == ClusterTaskState.Done ? "drained"
        : "draining";

    private static GroupLoadPart? LoadOf(GroupReport group)
    {
        ReplicaLoad[] loads = [.. group.Replicas.Select(static one => one.State?.Load).OfType<ReplicaLoad>()];
        ReplicaLoad? leader = group.Replicas.FirstOrDefault(one => one.Node == group.LeaderNode)?.State?.Load;
        return loads.Length == 0 ? null : new GroupLoadPart(
            loads.Max(static one => one.Bytes),
            loads.Sum(static one => one.RequestsPerSecond),
            leader?.Busy ?? 0,
            leader is { HotHash: not 0 } ? leader.HotHash.ToString("x16", CultureInfo.InvariantCulture) : null,
            loads.Any(static one => one.IsCleaning));
    }

    private static GroupPart OfGroup(GroupReport group, GroupCopies copies)
    {
        long head = group.Replicas.FirstOrDefault(replica => replica.Node == group.LeaderNode)?.State?.AppliedIndex
            ?? group.Replicas.Max(replica => replica.State?.AppliedIndex) ?? 0;
        return new GroupPart(
            group.Group,
            group.Group == 0 ? null : group.LowHash.ToString("x16", CultureInfo.InvariantCulture),
            group.Group == 0 ? null : group.HighHash.ToString("x16", CultureInfo.InvariantCulture),
            group.Epoch,
            group.LeaderNode == 0 ? null : group.LeaderNode)
        {
            Copies = copies.There,
            CopiesWanted = copies.Wanted,
            IsWritable = copies.IsWritable,
            Load = LoadOf(group),
            Replicas = [.. group.Replicas.Select(replica => OfReplica(replica, head))],
        };
    }

    private static ReplicaPart OfReplica(ReplicaReport replica, long head)
    {
        ReplicaState? state = replica.State;
        return new ReplicaPart(replica.Replica, replica.Node, RoleOf(state))
        {
            Voter = replica.Voter,
            Leaving = replica.Leaving,
            AppliedIndex = state?.AppliedIndex,
            CommitIndex = state?.CommitIndex,
            Lag = state is null ? null : Math.Max(0, head - state.AppliedIndex),
            NeedsSnapshot = state?.NeedsSnapshot ?? false,
            FetchedBytes = state?.FetchedBytes ?? 0,
            FetchBytes = state?.FetchBytes ?? 0,
            Problem = replica.Problem.Length > 0 ? replica.Problem : null,
            Damage = state is { Damage: not ReplicaDamage.None } ? state.DamageReason : null,
        };
    }

    private static string RoleOf(ReplicaState? state) => state?.Role switch
    {
        ReplicaRole.Leader => "leader",
        ReplicaRole.Follower => "follower",
        ReplicaRole.Learner => "learner",
        ReplicaRole.Closed => "closed",
        _ => "unknown",
    };
}

/// <param name="Summary">One sentence.</param>
/// <param name="IsComplete">Every group has its full number of replicas.</param>
/// <param name="IsWritable">Every group accepts writes.</param>
internal sealed record SafetyPart(string Summary, bool IsComplete, bool IsWritable)
{
    /// <summary>Whichever node fails next, every key stays readable and writable.</summary>
    public bool ToleratesNodeFailure { get; init; }

    public static SafetyPart Of(DataSafety safety, TimeProvider time)
        => new(safety.Tell(time), safety.IsComplete, safety.IsWritable)
        {
            ToleratesNodeFailure = safety.ToleratesNodeFailure,
        };
}

/// <param name="IsUsed">The cluster has written to an archive.</param>
/// <param name="NodeProblems">The nodes that cannot use that archive.</param>
/// <param name="TablesNotRecorded">The tables whose point-in-time recovery is enabled but has not started.</param>
internal sealed record ArchivePart(
    bool IsUsed, IReadOnlyList<ArchiveProblemPart> NodeProblems, IReadOnlyList<string> TablesNotRecorded)
{
    public static ArchivePart Of(ArchiveStatusResponse status) => new(
        status.Timeline.Length > 0,
        [.. status.Nodes.Where(node => status.Timeline.Length > 0 && node.Problem.Length > 0)
            .Select(static node => new ArchiveProblemPart(node.Node, node.Problem))],
        [.. status.Tables.Where(static table => table is { RecoveryPeriodDays: > 0, Window: null })
            .Select(static table => table.TableName)]);
}

internal sealed record ArchiveProblemPart(ulong Node, string Problem);

/// <param name="AnsweredBy">The node that responded.</param>
internal sealed record ClusterPart(string Id, string Region, string Account, long CatalogRevision, ulong AnsweredBy);

/// <param name="State">active or removed.</param>
internal sealed record NodePart(ulong Id, string Zone, string State, bool Alive)
{
    /// <summary>Why it is not alive; null when it is.</summary>
    public string? Silence { get; init; }

    /// <summary>Null: it is not silent, or the node that was asked never heard it.</summary>
    public DateTimeOffset? SilentSince { get; init; }

    /// <summary>What the lab calls it; null: it is in none.</summary>
    public string? LabName { get; init; }

    /// <summary>Null if the node is unreachable.</summary>
    public string? Version { get; init; }

    public double UptimeSeconds { get; init; }

    public string Host => Names.HostOf(NodeAddress);

    public required string NodeAddress { get; init; }

    public required string GrpcAddress { get; init; }

    public required string HttpAddress { get; init; }

    public bool Storage { get; init; }

    public long CatalogRevision { get; init; }

    /// <summary>Of the cluster's clock, at least; negative: behind it.</summary>
    public double ClockAheadSeconds { get; init; }

    /// <summary>By more than the bound: the node leads nothing.</summary>
    public bool ClockIsOff { get; init; }

    /// <summary>Less is free than the reserve.</summary>
    public bool DiskIsNearlyFull { get; init; }

    /// <summary>Half of the reserve is used, so the node's replicas may lack recent writes.</summary>
    public bool DiskIsCritical { get; init; }

    /// <summary>And others have room: the node leads nothing.</summary>
    public bool DiskGivesWay { get; init; }

    /// <summary>The disk hangs, or is much slower than those of a quorum, so the node leads nothing.</summary>
    public bool DiskIsSlow { get; init; }

    /// <summary>Its clock has jumped, or no quorum agrees with it.</summary>
    public bool PostponesDeletions { get; init; }

    /// <summary>The storage nodes that it reaches only through another node.</summary>
    public IReadOnlyList<ulong> FailedLinks { get; init; } = [];

    /// <summary>Outvoted stores that wait for an operator.</summary>
    public uint StoresSetAside { get; init; }

    /// <summary>A setting or a file has changed, so that the node could not start again.</summary>
    public bool NextStartBlocked { get; init; }

    /// <summary>What its program can do together with others: the least of all nodes counts.</summary>
    public uint Level { get; init; }

    /// <summary>draining, drained, away or null. The state of such a node stays active.</summary>
    public string? Evacuation { get; init; }

    /// <summary>Null if the node is unreachable.</summary>
    public NodeLoadPart? Load { get; init; }
}

/// <param name="CapacityBytes">The replicas' bytes plus the free space above the reserve.</param>
/// <param name="Cpu">From 0 to 1.</param>
/// <param name="RequestsPerSecond">Served by the node's replicas.</param>
internal sealed record NodeLoadPart(
    long Bytes, long CapacityBytes, uint Processors, double Cpu, double RequestsPerSecond);

/// <param name="Bytes">Of the largest replica.</param>
/// <param name="RequestsPerSecond">Served by all replicas.</param>
/// <param name="Busy">The share of time in which the leader evaluates writes, from 0 to 1.</param>
/// <param name="HotHash">The hash of a partition key that prevents an even split of the load, or null.</param>
/// <param name="IsCleaning">The bytes still include the other half of the last split.</param>
internal sealed record GroupLoadPart(
    long Bytes, double RequestsPerSecond, double Busy, string? HotHash, bool IsCleaning);

/// <param name="LowHash">16 hex digits, or null if the catalog has no range for the group.</param>
/// <param name="HighHash">Inclusive.</param>
/// <param name="Epoch">The epoch of the group's placement.</param>
/// <param name="Leader">The leader's node, or null if no leader is known.</param>
internal sealed record GroupPart(uint Id, string? LowHash, string? HighHash, ulong Epoch, ulong? Leader)
{
    /// <summary>The healthy voters.</summary>
    public int Copies { get; init; }

    public int CopiesWanted { get; init; }

    public bool IsWritable { get; init; }

    public required IReadOnlyList<ReplicaPart> Replicas { get; init; }

    /// <summary>Null if no replica reports it.</summary>
    public GroupLoadPart? Load { get; init; }
}

/// <param name="Role">leader, follower, learner, closed or unknown (its node is unreachable).</param>
internal sealed record ReplicaPart(ulong Id, ulong Node, string Role)
{
    public bool Voter { get; init; }

    /// <summary>No longer wanted, and perhaps still a voter.</summary>
    public bool Leaving { get; init; }

    public long? AppliedIndex { get; init; }

    public long? CommitIndex { get; init; }

    /// <summary>Entries that the leader has applied and this one has not.</summary>
    public long? Lag { get; init; }

    public bool NeedsSnapshot { get; init; }

    public long FetchedBytes { get; init; }

    /// <summary>0: it fetches no state.</summary>
    public long FetchBytes { get; init; }

    /// <summary>Why the replica does not count; null if it is healthy. See <see cref="ReplicaHealth"/>.</summary>
    public string? Problem { get; init; }

    /// <summary>What a check has found; null if the replica is intact.</summary>
    public string? Damage { get; init; }
}

/// <param name="State">creating, backfilling, updating or deleting.</param>
/// <param name="BackfilledItems">The number of items examined so far.</param>
internal sealed record IndexPart(string Table, string Name, string State, long BackfilledItems);

[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(StatusReport))]
[JsonSerializable(typeof(TaskList))]
internal sealed partial class StatusJson : JsonSerializerContext;
