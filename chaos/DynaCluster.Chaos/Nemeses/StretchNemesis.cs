using DynaCluster.Chaos.Clusters;

namespace DynaCluster.Chaos.Nemeses;

/// <summary>Runs another fault, records how long it stops writes, and waits until the stretch cluster has recovered.
/// </summary>
/// <param name="stretch">Its nodes are in the order of the regions.</param>
internal sealed class StretchNemesis(Nemesis fault, NemesisField stretch, StretchTarget target) : Nemesis(fault.Name)
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    public override string LackOf(ClusterSite site) => fault.LackOf(site);

    public override async Task<string> StrikeAsync(Strike strike, NemesisField field, CancellationToken token)
    {
        int node = field.Site.Region;
        if (target != StretchTarget.Cluster)
        {
            stretch.NoteLoss(stretch.Watch.DataGroups, Name);
        }

        await (target == StretchTarget.Site ? stretch.Cluster.KillAsync(node) : Task.CompletedTask);
        string detail = target == StretchTarget.Cluster
            ? await fault.StrikeAsync(strike with { Node = node }, stretch, token)
            : await fault.StrikeAsync(strike, field, token);
        stretch.Cluster.Start(node); // does nothing if it runs
        if (await stretch.Watch.WaitUntilWholeAsync(s_patience, token) is { } lack)
        {
            stretch.NoteWrong($"the stretch cluster has not recovered after {Name}: "
                + string.Join("; ", stretch.DescribeExits().Prepend(lack)));
        }

        return detail;
    }
}

internal enum StretchTarget
{
    /// <summary>The fault hits the links of a region.</summary>
    Links,

    /// <summary>The fault hits a region, and the stretch node in it is killed.</summary>
    Site,

    /// <summary>The fault hits only the stretch cluster.</summary>
    Cluster,
}
