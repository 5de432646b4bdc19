using DynaCluster.Model.Time;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>
/// The auto scaling of a global table. Its regions share the bounds and policies of write units, and tell each other
/// those of their read units, so that any region can describe and change all of them. Schedules, tags and activities
/// stay in their region.
/// </summary>
public static class ReplicaScaling
{
    /// <summary>A region that has not repeated its proposal for so long counts as unknown.</summary>
    public const long ProposalLifeMs = 5 * 60_000;

    /// <summary>The bounds and policies of a target in a region; null if it has none.</summary>
    public static ScalingTarget? TargetIn(CapacityResource resource, bool isWrite, uint region)
        => resource.Table.Global is not { } global || isWrite || region == global.OwnRegion
            ? resource.Target(isWrite)
            : Find(global, KeyOf(resource, isWrite, region))?.Target;

    /// <summary>Only one region lowers the shared write units, so that regions do not undo each other's changes.
    /// </summary>
    public static bool LowersHere(TableDefinition table)
        => table.Global?.VisibleOthers()
            .All(other => !other.IsDestination() || other.RegionId > table.Global.OwnRegion) ?? true;

    /// <returns>The write units that a region has lately found to be enough, and when; 0 if it has not.</returns>
    public static (long Units, long AtMs) ProposalOf(CapacityResource resource, uint region, long nowMs)
        => Find(resource.Table.Global, ProposalKey(resource, region)) is { } entry
            && HybridTime.Milliseconds(entry.Time) is var at && nowMs - at < ProposalLifeMs
            ? (entry.ProposedUnits, at)
            : default;

    internal static void Propose(CapacityResource resource, long units, DateTimeOffset now)
    {
        SharedScaling entry = ProposalKey(resource, resource.Table.Global.OwnRegion);
        entry.ProposedUnits = units;
        Write(resource.Table.Global, entry, now);
    }

    /// <summary>Gives a new version to every entry that differs from this region's targets.</summary>
    internal static void Publish(TableDefinition table, DateTimeOffset now)
    {
        if (table.Global is not { } global)
        {
            return;
        }

        foreach (CapacityResource resource in CapacityResource.AllOf(table))
        {
            Set(resource, KeyOf(resource, isWrite: false, global.OwnRegion), resource.Target(isWrite: false), now);
            Set(resource, KeyOf(resource, isWrite: true, global.OwnRegion), resource.Target(isWrite: true), now);
        }

        // A later index of the same name must not inherit the targets.
        foreach (SharedScaling orphan in global.Scaling
            .Where(entry => entry.Target is not null && CapacityResource.Find(table, entry.Index) is null).ToArray())
        {
            Write(global, new SharedScaling(orphan) { Target = null }, now);
        }
    }

    /// <summary>Sets the read target of another region, which adopts it when it hears of it.</summary>
    internal static void SetIn(CapacityResource resource, uint region, ScalingTarget? target, DateTimeOffset now)
        => Set(resource, KeyOf(resource, isWrite: false, region), target, now);

    /// <summary>A new replica starts with the read targets of this region.</summary>
    internal static void Inherit(TableDefinition table, uint region, DateTimeOffset now)
    {
        foreach (CapacityResource resource in CapacityResource.AllOf(table))
        {
            SetIn(resource, region, resource.Target(isWrite: false), now);
        }
    }

    /// <summary>Takes the entries of which another region has a later version.</summary>
    internal static void Merge(GlobalTable mine, GlobalTable theirs)
    {
        foreach (SharedScaling said in theirs.Scaling)
        {
            if (Find(mine, said) is not { } known || (said.Time, said.Writer).CompareTo((known.Time, known.Writer)) > 0)
            {
                Put(mine, said.Clone());
            }
        }
    }

    /// <summary>Makes this region's targets equal to the entries.</summary>
    /// <returns>The targets that have changed, as they were before.</returns>
    internal static List<(CapacityResource Before, bool IsWrite)> Adopt(TableDefinition table)
    {
        List<(CapacityResource, bool)> changed = [];
        TableDefinition before = table.Clone();
        foreach ((CapacityResource resource, CapacityResource old) in
            CapacityResource.AllOf(table).Zip(CapacityResource.AllOf(before)))
        {
            foreach (bool isWrite in (bool[])[false, true])
            {
                ScalingTarget? own = resource.Target(isWrite);
                if (Find(table.Global, KeyOf(resource, isWrite, table.Global.OwnRegion)) is not { } entry
                    || Equals(entry.Target, SharedPartOf(own)))
                {
                    continue;
                }

                ScalingTarget? adopted = entry.Target?.Clone();
                if (adopted is not null && own is not null)
                {
                    adopted.MergeFrom(LocalPartOf(own));
                }

                CapacityState state = resource.EditState();
                _ = isWrite ? state.WriteScaling = adopted : state.ReadScaling = adopted;
                changed.Add((old, isWrite));
            }
        }

        return changed;
    }

    private static ScalingTarget LocalPartOf(ScalingTarget target) => new()
    {
        Schedules = { target.Schedules },
        Tags = { target.Tags },
        ScaledAtMs = target.ScaledAtMs,
        ScaledOutTo = target.ScaledOutTo,
    };

    private static ScalingTarget? SharedPartOf(ScalingTarget? target)
    {
        ScalingTarget? shared = target is null ? null : new(target) { ScaledAtMs = 0, ScaledOutTo = 0 };
        shared?.Schedules.Clear();
        shared?.Tags.Clear();
        return shared;
    }

    private static void Set(CapacityResource resource, SharedScaling key, ScalingTarget? target, DateTimeOffset now)
    {
        key.Target = SharedPartOf(target);
        if (!Equals(Find(resource.Table.Global, key)?.Target, key.Target))
        {
            Write(resource.Table.Global, key, now);
        }
    }

    private static void Write(GlobalTable global, SharedScaling entry, DateTimeOffset now)
    {
        SharedScaling previous = Find(global, entry) ?? new SharedScaling();
        entry.Seen.MergeFrom(previous.Seen);
        entry.Seen[previous.Writer] = previous.Time;
        (entry.Time, entry.Writer) = (GlobalTables.NextVersion(global, now), global.OwnRegion);
        Put(global, entry);
    }

    private static void Put(GlobalTable global, SharedScaling entry)
    {
        if (Find(global, entry) is { } known)
        {
            global.Scaling.Remove(known);
        }

        global.Scaling.Insert(global.Scaling.Count(other => Compare(other, entry) < 0), entry);
    }

    internal static SharedScaling? Find(GlobalTable global, SharedScaling key)
        => global.Scaling.FirstOrDefault(entry => Compare(entry, key) == 0);

    private static int Compare(SharedScaling x, SharedScaling y)
        => string.CompareOrdinal(x.Index, y.Index) is var order and not 0
            ? order
            : ((int)x.Kind, x.Region).CompareTo(((int)y.Kind, y.Region));

    private static SharedScaling KeyOf(CapacityResource resource, bool isWrite, uint region) => new()
    {
        Index = resource.IndexName,
        Kind = isWrite ? SharedScalingKind.Write : SharedScalingKind.Read,
        Region = isWrite ? 0 : region,
    };

    private static SharedScaling ProposalKey(CapacityResource resource, uint region)
        => new() { Index = resource.IndexName, Kind = SharedScalingKind.Proposal, Region = region };
}
