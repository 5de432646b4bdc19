using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>
/// The catalog's rules for the changes that auto scaling makes to a table's units. They leave the table's status
/// alone, because UPDATING would reject the UpdateTable and DeleteTable calls of users.
/// </summary>
internal sealed partial class ScalingRules(CatalogEdit edit, DateTimeOffset now, Random random)
{
    private readonly long _nowMs = now.ToUnixTimeMilliseconds();

    /// <summary>Does nothing if the units have changed since the policy was evaluated.</summary>
    public void Scale(TableDefinition table, ScaleChange change)
    {
        if (CapacityResource.Find(table, change.Resource) is not { } resource
            || resource.Target(change.IsWrite) is not { Policies.Count: > 0 } target
            || table.Status != TableStatus.Active || resource.Index is { Status: not IndexStatus.Active }
            || resource.IsOnDemand || resource.Units(change.IsWrite) != change.FromUnits
            || change.ToUnits != Math.Clamp(change.ToUnits, target.MinUnits, target.MaxUnits))
        {
            return;
        }

        if (SetUnits(resource, change.IsWrite, change.ToUnits, $"policy {change.Policy} was triggered"))
        {
            (target.ScaledAtMs, target.ScaledOutTo) = (_nowMs, change.ToUnits > change.FromUnits ? change.ToUnits : 0);
        }
    }

    /// <summary>Does nothing if another coordinator has run the action, or if it was changed meanwhile.</summary>
    public void Fire(TableDefinition table, ScheduleFiring firing)
    {
        if (CapacityResource.Find(table, firing.Resource) is not { } resource
            || resource.Target(firing.IsWrite) is not { } target
            || target.Schedules.FirstOrDefault(one => one.Name == firing.Name && one.NextMs == firing.DueMs)
                is not { } schedule)
        {
            return;
        }

        schedule.NextMs = firing.NextMs;
        if (target.IsScheduleSuspended)
        {
            return;
        }

        long min = schedule.HasMinUnits ? schedule.MinUnits : target.MinUnits;
        long max = schedule.HasMaxUnits ? schedule.MaxUnits : target.MaxUnits;
        Note(resource, firing.IsWrite, new ScalingActivityRecord
        {
            Description = $"Setting min capacity to {min} and max capacity to {max}",
            Cause = $"scheduled action name {schedule.Name} was triggered",
            Failure = min > max ? ApiErrors.ScalingBoundsCrossed.Message : "",
        });
        if (min <= max)
        {
            (target.MinUnits, target.MaxUnits) = (min, max);
            MoveIntoBounds(resource, firing.IsWrite);
        }
    }

    /// <summary>Takes over the targets that other regions have changed.</summary>
    public void AdoptShared(TableDefinition table)
    {
        TableDefinition unmoved = table.Clone();
        foreach ((CapacityResource before, bool isWrite) in ReplicaScaling.Adopt(table))
        {
            CapacityResource resource = CapacityResource.Find(table, before.Id)!.Value; // adopting keeps the indexes
            if (resource.Target(isWrite) is null)
            {
                ScalingActivities.Remove(edit, before, isWrite);
            }
            else if (!isWrite) // the region that changed the bounds has moved the shared write units
            {
                MoveIntoBounds(resource, isWrite);
            }
        }

        SharedSettings.Stamp(unmoved, table, now);
    }

    private void MoveIntoBounds(CapacityResource resource, bool isWrite)
    {
        ScalingTarget target = resource.Target(isWrite)!; // the callers have just set its bounds
        long units = resource.Units(isWrite), wanted = Math.Clamp(units, target.MinUnits, target.MaxUnits);
        if (!resource.IsOnDemand && wanted != units)
        {
            SetUnits(
                resource, isWrite, wanted, $"{(wanted > units ? "minimum" : "maximum")} capacity was set to {wanted}");
        }
    }

    /// <returns>False if strict mode allows no decrease now.</returns>
    private bool SetUnits(CapacityResource resource, bool isWrite, long units, string cause)
    {
        (TableDefinition table, GlobalIndexDefinition? index) = resource;
        bool isDecrease = units < resource.Units(isWrite);
        ApiError? limit = isDecrease && edit.ModeOf(table) == ThroughputMode.Strict
            ? UnitChanges.CheckDecrease(resource, now)
            : null;
        Note(resource, isWrite, new ScalingActivityRecord
        {
            Description = $"Setting {(isWrite ? "write" : "read")} capacity units to {units}.",
            Cause = cause,
            Failure = limit?.Message ?? "",
        });
        if (limit is not null)
        {
            return false;
        }

        if (isWrite || table.Global?.Own() is not { } own)
        {
            UnitChanges.Set(
                resource, isWrite ? index?.ReadCapacityUnits ?? table.ReadCapacityUnits : units,
                isWrite ? units : resource.Units(isWrite: true), now);
            return true;
        }

        UnitChanges.Count(resource, !isDecrease, isDecrease, now);
        RegionRules.Override(table, own, index is null
            ? new TableReplica { ReadCapacityUnits = units }
            : new TableReplica { Indexes = { new ReplicaIndex { Name = index.Name, ReadCapacityUnits = units } } });
        return true;
    }

    private void Note(CapacityResource resource, bool isWrite, ScalingActivityRecord activity)
    {
        (activity.Id, activity.AtMs) = (RandomIds.Uuid(random), _nowMs);
        (activity.Resource, activity.IsWrite) = (resource.Id, isWrite);
        ScalingActivities.Add(edit, activity);
    }
}
