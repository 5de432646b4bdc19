using DynaCluster.Model.Keys;
using DynaCluster.Node.Sequencing;
using DynaCluster.Simulation.Disks;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Simulation.Checkers;

/// <summary>Checks the groups' keys after all splits, and that the sums of their totals count their items.</summary>
internal static class SplitTotals
{
    public static void Check(SimulatedCluster cluster, uint table)
    {
        long excess = 0;
        foreach (uint group in cluster.Ring.Splits.Count > 0 ? cluster.DataGroups : [])
        {
            MemoryEngine state = cluster.Copy(group)!.State; // every replica has caught up
            cluster.Ring.CheckOwnership(group, state);
            excess += TableTotals.Decode(state.Get(ColumnFamily.Meta, TableTotals.Key(table))).Count(0);
            using IStorageCursor items =
                state.OpenCursor(ColumnFamily.Items, KeyCodec.HashEdge(table, 0), KeyCodec.TableEnd(table), false);
            while (items.MoveNext())
            {
                excess--;
            }
        }

        if (excess != 0)
        {
            cluster.Found(Checker.Splits, $"the totals of all groups count {excess} items too many");
        }
    }
}
