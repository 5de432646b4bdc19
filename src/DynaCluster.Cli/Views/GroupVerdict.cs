using DynaCluster.Protocol;

namespace DynaCluster.Cli.Views;

/// <summary>What a comparison of a group's replicas showed.</summary>
internal enum GroupOutcome
{
    Equal,

    /// <summary>Some replicas were read at one index and hold other things.</summary>
    Differs,

    /// <summary>Those that answered are equal; others did not.</summary>
    Partial,

    /// <summary>They were not read at one index, or fewer than two answered although there are more.</summary>
    Unknown,

    /// <summary>A replica's range or keys differ from the catalog's ring.</summary>
    WrongRange,

    /// <summary>A replica cannot be read, or an earlier comparison has outvoted it.</summary>
    Damaged,
}

/// <param name="Reason">Why the outcome is unknown, or what is wrong with the range.</param>
internal sealed record GroupVerdict(
    uint Group, GroupOutcome Outcome, long Index, IReadOnlyList<ReplicaDigest> Replicas, string Reason)
{
    public static GroupVerdict Of(uint group, VerifyGroupResponse response)
    {
        if (response.Replicas.Where(static one => one.RangeProblem.Length > 0)
            .Select(static one => $"node {one.Node}: {one.RangeProblem}").ToArray() is [_, ..] problems)
        {
            return new GroupVerdict(
                group, GroupOutcome.WrongRange, response.Index, response.Replicas, string.Join("; ", problems));
        }

        if (response.Replicas.Any(static one => one is { Damaged: true, Refusal.Length: > 0 }))
        {
            return new GroupVerdict(group, GroupOutcome.Damaged, response.Index, response.Replicas, "");
        }

        ReplicaDigest[] read = [.. response.Replicas.Where(one => one.Refusal.Length == 0)];
        if (response.Index == 0)
        {
            return new GroupVerdict(
                group, GroupOutcome.Unknown, 0, response.Replicas,
                "the replicas could not be read at the same log index; retry the command when none of them lags");
        }

        GroupOutcome outcome = read.Select(one => (one.Digest, one.Entries)).Distinct().Count() > 1
            ? GroupOutcome.Differs
            : read.Length == response.Replicas.Count ? GroupOutcome.Equal
            : read.Length > 1 ? GroupOutcome.Partial
            : GroupOutcome.Unknown;
        return new GroupVerdict(
            group, outcome, response.Index, response.Replicas,
            outcome == GroupOutcome.Unknown ? "fewer than two replicas could be read" : "");
    }
}
