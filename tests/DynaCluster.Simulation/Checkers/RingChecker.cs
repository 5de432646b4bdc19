using DynaCluster.Model.Topology;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Disks;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;

namespace DynaCluster.Simulation.Checkers;

/// <summary>Checks that the splits which replicas apply form one sequence, that a split loses no record,
/// and that only the owner of a hash stores its items.</summary>
public sealed class RingChecker(int foundingGroups, Action<string> found)
{
    private readonly List<GroupSplit> _splits = [];

    public IReadOnlyList<GroupSplit> Splits => _splits;

    /// <summary>The ring after all splits that any replica has reached.</summary>
    public PartitionMap Map { get; private set; } = new(ClusterDefinitions
        .Create(default, "", "", foundingGroups, default).Groups.Select(static range => (range.Group, range.LowHash)));

    /// <summary>The records that a split divides by hash.</summary>
    public static List<string> RecordsOf(uint group, MemoryEngine engine)
    {
        using PartitionState state = new(group, engine.Copy(), TimeProvider.System, faults: null);
        List<string> records = [];
        foreach (KeyPrefix prefix in KeyPrefix.FindAll(state).Where(one => one.Kind.OnSplit() == SplitRule.ByHash))
        {
            using IStorageCursor cursor = state.OpenCursor(prefix.All.Family, prefix.Bytes, prefix.All.High, false);
            while (cursor.MoveNext())
            {
                records.Add($"{prefix.Kind} {Convert.ToHexString(cursor.Key)} {Convert.ToHexString(cursor.Value)}");
            }
        }

        return records;
    }

    /// <returns>False if the split is known.</returns>
    public bool Add(GroupSplit split)
    {
        if (_splits.Contains(split))
        {
            return false;
        }

        if (Map.EpochOf(split.Parent) != split.RangeEpoch || Map.Find(split.Parent) != (split.LowHash, split.HighHash))
        {
            found($"the split {split} does not continue the earlier splits of the ring");
        }

        _splits.Add(split);
        Map = new(Map.Owners
            .Select((one, at) => (one.Group, Map.At(at).Low, one.Epoch + (one.Group == split.Parent ? 1UL : 0)))
            .Append((Group: split.Child, Low: split.Hash, split.RangeEpoch + 1)).OrderBy(static one => one.Low));
        return true;
    }

    /// <summary>A group that has split holds no key of another group.</summary>
    public void CheckOwnership(uint group, MemoryEngine engine)
    {
        using PartitionState state = new(group, engine.Copy(), TimeProvider.System, faults: null);
        (ulong low, ulong high) = state.Meta.Hashes;
        if (state.Meta.HasSplit && KeyPrefix.FindAll(state).Find(one => one.HasKeyOutside(state, low, high)) is { } bad)
        {
            found($"group {group} holds a foreign {bad.Kind} at index {state.AppliedIndex}");
        }
    }
}
