using System.Globalization;

namespace DynaCluster.Protocol.Safety;

/// <summary>A point-in-time summary of a cluster's redundancy and availability.</summary>
/// <param name="Nodes">The number of nodes that are not removed.</param>
/// <param name="Silent">How many of those nodes are unreachable.</param>
/// <param name="SilentSince">When the first of them became unreachable; null if all are reachable or the time is
/// unknown.</param>
public sealed record DataSafety(
    int Nodes, int Silent, DateTimeOffset? SilentSince, IReadOnlyList<GroupCopies> Groups)
{
    /// <summary>A link between two storage nodes that has failed while both are up; null if there is none. The nodes
    /// then depend on a third one.</summary>
    public (ulong From, ulong To)? FailedLink { get; init; }

    /// <summary>The responding node knows of a clone or a rollback that waits for an operator.</summary>
    public bool HasDoubts { get; init; }

    /// <summary>There are enough storage nodes for three replicas, but too few zones.</summary>
    public bool LacksZones { get; init; }

    /// <summary>Every group has all the healthy replicas that it should have, and they reach each other.</summary>
    public bool IsComplete
        => Groups.Count > 0 && FailedLink is null && !HasDoubts && Groups.All(static group => group.IsComplete);

    /// <summary>Whichever node fails next, every key stays readable and writable.</summary>
    public bool ToleratesNodeFailure => FailedLink is null && IsWritable && Groups.All(static group
        => group.StandsLoss && (group.IsComplete || (group.Wanted == ZoneRule.Five && group.There >= ZoneRule.Three)));

    /// <summary>Every group accepts writes.</summary>
    public bool IsWritable => Groups.Count > 0 && Groups.All(static group => group.IsWritable);

    public static DataSafety Of(ClusterStatusResponse status)
    {
        NodeReport[] nodes = [.. status.Nodes.Where(static node => node.Definition.State == NodeState.Active)];
        NodeReport[] silent = [.. nodes.Where(static node => !node.Alive)];
        long since = silent.Select(static node => node.SilentSinceMs).Where(static at => at > 0).DefaultIfEmpty().Min();
        return new DataSafety(
            nodes.Length,
            silent.Length,
            since > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(since) : null,
            [.. status.Groups.Select(group => GroupCopies.Of(status, group))])
        {
            HasDoubts = status.Doubts.Count > 0,
            LacksZones = nodes.Count(static node => node.Definition.Storage) >= ZoneRule.Three
                && status.Groups.Any(group => GroupCopies.Of(status, group).Wanted == 1),
            FailedLink = nodes.SelectMany(
                static node => node.FailedLinks,
                static (node, other) => ((ulong, ulong)?)(node.Definition.Id, other)).FirstOrDefault(),
        };
    }

    /// <summary>Describes the state in one sentence that fits on a terminal line.</summary>
    /// <param name="time">Supplies the current time and the local time zone.</param>
    /// <param name="offset">The reader's offset from UTC; null for the local time zone.</param>
    public string Tell(TimeProvider time, TimeSpan? offset = null)
        => HasDoubts ? "A clone or a rollback was detected, and may need an operator."
            : Groups.Count == 0
            ? "The responding node has no information about its cluster yet."
            : string.Create(CultureInfo.InvariantCulture, $"{WhoAnswers(time, offset)}: {WhatStands()}.");

    /// <summary>Formats a time as 11:40, with the date if it is not today.</summary>
    public static string Clock(DateTimeOffset at, TimeProvider time, TimeSpan? offset = null)
    {
        DateTimeOffset Local(DateTimeOffset one) => one.ToOffset(offset ?? time.LocalTimeZone.GetUtcOffset(one));
        bool isToday = Local(at).Date == Local(time.GetUtcNow()).Date;
        return Local(at).ToString(isToday ? "HH:mm" : "yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture);
    }

    private string WhoAnswers(TimeProvider time, TimeSpan? offset)
    {
        string since = SilentSince is not { } at ? ""
            : (Silent == 1 ? " since " : ", the first since ") + Clock(at, time, offset);
        return Silent > 0 ? FormattableString.Invariant($"{Silent} of {Nodes} nodes unreachable{since}")
            : Nodes == 1 ? "1 node"
            : Nodes == 2 ? "Both nodes are up"
            : FormattableString.Invariant($"All {Nodes} nodes are up");
    }

    private string WhatStands()
    {
        int stopped = Groups.Count(static group => !group.IsServing);
        int weak = Groups.Count(static group => !group.StandsLoss);
        string threatened = weak == Groups.Count ? "all groups"
            : weak == 1 ? "1 group"
            : FormattableString.Invariant($"up to {weak} groups");
        int damaged = Groups.Sum(static group => group.Damaged);
        string cause = damaged > 0 ? FormattableString.Invariant($"{damaged} damaged replica{(damaged > 1 ? "s" : "")}")
            : Groups.Any(static group => !group.IsComplete) ? "replicas are missing"
            : "a disk is nearly full";
        string failures = Groups.All(static one => one.ToleratesTwoFailures) ? "two node failures" : "a node failure";
        return stopped == Groups.Count ? "no group accepts writes"
            : stopped > 0 ? FormattableString.Invariant($"{stopped} of {Groups.Count} groups cannot accept writes")
            : Groups.Any(static group => group.LacksRegions) ? "writes wait for stretch nodes in all three regions"
            : !IsWritable ? "disks are nearly full, so only deletes are accepted"
            : ToleratesNodeFailure && IsComplete ? FormattableString.Invariant(
                $"each group has {Groups.Min(static group => group.There)} replicas and tolerates {failures}")
            : ToleratesNodeFailure ? $"{cause}, but each group tolerates a node failure"
            : Groups.All(static group => group is { Wanted: 1, There: 1 })
                ? "each group runs on one replica" + (Silent > 0 ? "" : ", so a disk failure loses data")
            : damaged > 0 && Groups.All(static group => group.Wanted == 1) ? $"{cause}, and no other copy"
            : weak > 0 && Silent == 0 ? $"{cause}; a node failure would stop {threatened}"
            : weak > 0 ? $"one more failure would stop {threatened}"
            : FailedLink is var (from, to) ? FormattableString.Invariant($"node {from} cannot reach node {to}")
            : "all groups are available, but replicas are missing";
    }
}
