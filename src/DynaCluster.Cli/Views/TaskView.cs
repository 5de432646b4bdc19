using System.Text.Json;
using DynaCluster.Protocol.Safety;

namespace DynaCluster.Cli.Views;

/// <summary>Formats the tasks that change nodes, groups and replicas.</summary>
internal static class TaskView
{
    public static string Json(IReadOnlyList<TaskPart> tasks)
        => JsonSerializer.Serialize(new TaskList(tasks), StatusJson.Default.TaskList);

    public static IEnumerable<string> Lines(IReadOnlyList<TaskPart> tasks, TimeProvider time) => tasks.Count == 0
        ? ["There are no tasks."]
        : new TextTable<TaskPart>()
            .Number("ID", static task => $"{task.Id}")
            .Text("Task", Subject)
            .Text("Started", task => DataSafety.Clock(task.StartedAt, time))
            .Text("By", static task => task.StartedBy)
            .Text("Progress", Progress)
            .Lines(tasks);

    public static string Line(TaskPart task) => Terminal.Plain($"Task {task.Id} ({Subject(task)}): {Progress(task)}.");

    public static string Drained(TaskPart task) => $"Node {task.Node} is drained. Remove it with "
        + $"`dyna node remove {task.Node}`, or use it again with `dyna task cancel {task.Id}`.";

    public static string Replicas(long count) => count == 1 ? "1 replica" : $"{count} replicas";

    private static string Subject(TaskPart task) => task switch
    {
        { Kind: "split", Cause: "operator" } => $"split group {task.Group}",
        { Kind: "split" } => $"split group {task.Group} by {task.Cause}",
        { Kind: "replace" } => $"replace node {task.Node} with node {task.Replacement}",
        { Kind: "repair" } => $"repair the groups of node {task.Node}",
        { Kind: "replicas" } => $"change to {task.Replicas} replicas",
        _ => $"{task.Kind} node {task.Node}",
    };

    private static string Progress(TaskPart task)
    {
        string state = task switch
        {
            { ReplicasLeft: { } left } => // a split can add replicas during a drain
                $"{left} of {Replicas(Math.Max(left, task.Replicas ?? 0))} left ({JobView.Size(task.BytesLeft ?? 0)})",
            { GroupsLeft: { } left } =>
                $"{left} {(left == 1 ? "group" : "groups")} left ({JobView.Size(task.BytesLeft ?? 0)})",
            { Child: { } child } => $"{task.State}, created group {child}",
            _ => task.State,
        };
        return task.Note is null ? state : $"{state}{(task.State == "running" ? "; waiting" : "")}: {task.Note}";
    }
}
