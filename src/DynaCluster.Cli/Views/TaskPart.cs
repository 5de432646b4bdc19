using System.Globalization;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Views;

/// <summary>A task in the JSON of `dyna task` and `dyna status`. Members that do not apply are null.</summary>
/// <param name="Kind">drain, replace, repair, split or replicas.</param>
/// <param name="State">running, done or cancelled.</param>
/// <param name="StartedBy">An ARN, "operator" or "cluster".</param>
internal sealed record TaskPart(uint Id, string Kind, string State, string StartedBy, DateTimeOffset StartedAt)
{
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Why a running task waits, or why the cluster cancelled it.</summary>
    public string? Note { get; init; }

    public ulong? Node { get; init; }

    public ulong? Replacement { get; init; }

    /// <summary>How many the node had at the start, or the new number for every group.</summary>
    public uint? Replicas { get; init; }

    public uint? ReplicasLeft { get; init; }

    /// <summary>The groups that do not have the new number of replicas yet.</summary>
    public uint? GroupsLeft { get; init; }

    public long? BytesLeft { get; init; }

    public uint? Group { get; init; }

    /// <summary>operator, size or heat.</summary>
    public string? Cause { get; init; }

    /// <summary>The new group's first hash, as 16 hex digits; null for the middle of the group's bytes.</summary>
    public string? Hash { get; init; }

    /// <summary>The group that the split has created.</summary>
    public uint? Child { get; init; }

    public static TaskPart Of(TaskReport report)
    {
        ClusterTask task = report.Task;
        bool isSplit = task.Kind == ClusterTaskKind.Split;
        bool isResize = task.Kind == ClusterTaskKind.Replicas;
        bool isMoving = !isSplit && task.State == ClusterTaskState.Running;
        return new TaskPart(
            task.Id, Word(task.Kind), Word(task.State), task.StartedBy,
            DateTimeOffset.FromUnixTimeMilliseconds(task.StartedAtMs))
        {
            EndedAt = task.EndedAtMs == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(task.EndedAtMs),
            Note = task.Note.Length == 0 ? null : task.Note,
            Node = isSplit || isResize ? null : task.Node,
            Replacement = task.Replacement == 0 ? null : task.Replacement,
            Replicas = isSplit ? null : task.Replicas,
            ReplicasLeft = isMoving && !isResize ? report.ReplicasLeft : null,
            GroupsLeft = isMoving && isResize ? report.ReplicasLeft : null,
            BytesLeft = isMoving ? report.BytesLeft : null,
            Group = isSplit ? task.Group : null,
            Cause = isSplit ? Word(task.Cause) : null,
            Hash = task.Hash == 0 ? null : task.Hash.ToString("x16", CultureInfo.InvariantCulture),
            Child = task.Child == 0 ? null : task.Child,
        };
    }

    private static string Word(Enum value) => value.ToString().ToLowerInvariant();
}

/// <summary>The output of `dyna task --json`.</summary>
internal sealed record TaskList(IReadOnlyList<TaskPart> Tasks);
