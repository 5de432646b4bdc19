using DynaCluster.Model.Flows;
using DynaCluster.Node.Groups;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Hosting;

/// <summary>Records in the catalog the splits that this node has learned of, while it leads the catalog.</summary>
internal sealed class SplitRecorder(CatalogAuthority catalog, NodeParts parts) : BackgroundTask(parts.Failed)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    protected override async Task ActAsync()
    {
        Task replaced = parts.Catalog.Replaced;
        IReadOnlyList<GroupSplit> splits = parts.Catalog.UnrecordedSplits;
        foreach (GroupSplit split in catalog.IsLed ? splits : [])
        {
            await catalog.DecideAsync(
                (edit, _, _) =>
                {
                    SplitRules.Record(edit, split);
                    return new CatalogResponse();
                },
                split.CalculateSize(), Stopping);
        }

        await (splits.Count > 0 ? Task.Delay(s_pause, parts.Time, Stopping) : replaced.WaitAsync(Stopping));
    }
}
