using DynaCluster.Node.Runs;
using DynaCluster.Placement.Catalog;

namespace DynaCluster.Node.Cluster;

/// <summary>Lists the clones and rollbacks that a node knows to be waiting for an operator.</summary>
internal static class ClusterDoubts
{
    public static IEnumerable<string> Of(Doubt? own, CatalogSnapshot catalog)
    {
        if (own is not null)
        {
            yield return own.Text;
        }

        if (catalog.IsRolledBack)
        {
            yield return $"This region was rolled back or cloned: {catalog.Cluster.RegionStanding.Witness} has seen a "
                + "later state of it. Its global tables reject requests. If no other copy of the region runs, run "
                + "`dyna region rejoin` here.";
        }

        if (catalog.Recovery.TwinTimeline.Length > 0)
        {
            yield return "This cluster is a copy of one that is still running and writes to "
                + $"{catalog.Recovery.TwinTimeline} in the archive. Kinesis deliveries and changes of archive keys are "
                + "suspended. Stop this cluster, or run `dyna node confirm` once the other one has stopped.";
        }
    }
}
