using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Runs;

namespace DynaCluster.Simulation.Workloads;

/// <summary>The change records that the groups have had of a table so far. The table was empty when its recording
/// began, so replaying them gives its items as of any time.</summary>
internal sealed class ChangeReplay(SimulatedCluster cluster, TableDefinition table, RunReport report)
{
    public IReadOnlyList<Change> Changes { get; } = [.. Read(cluster, table)];

    public void Compare(string what, ulong time, SortedDictionary<string, string> found)
    {
        SortedDictionary<string, string> expected = [];
        foreach ((string key, _, _, string item) in Changes.Where(change => change.CountsAt < time))
        {
            expected.Remove(key);
            if (item.Length > 0)
            {
                expected.Add(key, item);
            }
        }

        if (DerivedState.Difference(expected, found) is { } difference)
        {
            report.Find(Checker.Restores, $"{what} as of {time}: {difference}");
        }
    }

    private static IEnumerable<Change> Read(SimulatedCluster cluster, TableDefinition table)
    {
        TableSchema schema = TableSchemas.From(table);
        foreach (uint group in cluster.DataGroups)
        {
            foreach ((ChangeOffset place, byte[] bytes) in cluster.Changes.Of(group, table.Id))
            {
                ChangeRecord record = new(bytes);
                DateTimeOffset applied = cluster.Changes.AppliedAt(group, place);
                bool isFuture = HybridTime.Milliseconds(record.CommitTime)
                    > (applied + Limits.ClockResetLead).ToUnixTimeMilliseconds();
                yield return new Change(
                    Convert.ToHexString(ItemExtracts.StorageKey(schema, record.Keyed).AsSpan(sizeof(uint))),
                    record.CommitTime,
                    isFuture ? HybridTime.Of(applied.ToUnixTimeMilliseconds()) : record.CommitTime,
                    Convert.ToHexString(record.NewImage.Encoded));
            }
        }
    }

    /// <param name="Time">Its commit time.</param>
    /// <param name="CountsAt">The same, unless that is so far in the future that the group sets its clock back. Then
    /// it is the true time, and the next base copy has the change.</param>
    public readonly record struct Change(string Key, ulong Time, ulong CountsAt, string New);
}
