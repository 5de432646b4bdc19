using DynaCluster.Chaos.Clusters;
using DynaCluster.Client.Admin;

namespace DynaCluster.Chaos.Nemeses;

/// <summary>Splits a data group. The cleanup may still be running when the next fault begins.</summary>
internal sealed class SplitNemesis() : TaskNemesis("split")
{
    /// <summary>Groups never merge, and more of them would overload a small machine.</summary>
    private const int GroupsMax = 24;

    protected override async Task<string> ChangeAsync(
        Strike strike, NemesisField field, AdminClient admin, CancellationToken token)
    {
        IReadOnlyList<uint> groups = field.Watch.DataGroups;
        if (groups.Count >= GroupsMax)
        {
            return $"nothing, because there are {GroupsMax} groups";
        }

        ClusterOperator tasks = new(admin, token);
        uint group = groups[strike.Group % groups.Count];
        string kill = await CompleteAsync(await tasks.BeginSplitAsync(group), strike, field, tasks, token);
        await field.Watch.MeetAsync(tasks.Patience, token);
        return $"group {group}{kill}";
    }
}
