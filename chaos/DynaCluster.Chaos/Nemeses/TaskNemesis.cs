using DynaCluster.Chaos.Clusters;
using DynaCluster.Client.Admin;
using DynaCluster.Protocol;

namespace DynaCluster.Chaos.Nemeses;

/// <summary>Changes the cluster's shape like an operator. A task that is rejected or does not end is a violation.
/// </summary>
internal abstract class TaskNemesis(string name) : Nemesis(name)
{
    public override bool IsDefault => false;

    public sealed override async Task<string> StrikeAsync(Strike strike, NemesisField field, CancellationToken token)
    {
        using AdminClient admin = field.Site.Operate(field.Cluster.Places[0]);
        try
        {
            return await ChangeAsync(strike, field, admin, token);
        }
        catch (Exception failure) when (failure is AdminException or TimeoutException or InvalidOperationException)
        {
            field.NoteWrong($"{Name} failed: {failure.Message}");
            return "failed";
        }
    }

    /// <summary>Waits for a task. Every second strike kills a node within the task's first second.</summary>
    /// <returns>The end of the strike's description.</returns>
    protected static async Task<string> CompleteAsync(
        ClusterTask task, Strike strike, NemesisField field, ClusterOperator tasks, CancellationToken token)
    {
        int? victim = strike.Variant % 2 == 0 ? null : strike.Variant / 2 % field.Cluster.Count;
        if (victim is { } node)
        {
            await field.HoldAsync(strike.Variant / 1000.0, token);
            await field.Cluster.KillAsync(node);
            field.Cluster.Start(node);
        }

        await tasks.CompleteAsync(task);
        return victim is { } killed ? $", with kill -9 of {field.NameOf(killed)}" : "";
    }

    /// <returns>What was changed.</returns>
    protected abstract Task<string> ChangeAsync(
        Strike strike, NemesisField field, AdminClient admin, CancellationToken token);
}
