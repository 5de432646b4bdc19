using DynaCluster.Model;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf.Collections;

namespace DynaCluster.Placement.Rules;

/// <summary>
/// Makes a merged definition valid, and reports the changes that are lost. Two regions can each make a valid change
/// whose combination UpdateTable would reject. A correction is itself a change, with a version just above the one that
/// it corrects, so it reaches all regions and yields to any later change by a user.
/// </summary>
/// <param name="before">This region's definition before the merge.</param>
/// <param name="table">The merged definition, which is corrected in place.</param>
internal sealed class SettingConflicts(CatalogEdit edit, TableDefinition before, TableDefinition table)
{
    public void Resolve(TableDefinition theirs)
    {
        ReportOverwritten();
        DropConflictingIndexes(theirs);
        TableDefinition merged = table.Clone();
        FitBillingMode();
        foreach (string name in SharedSettings.Differences(merged, table))
        {
            NoteCorrection(name, "its capacity did not fit a concurrent change of the billing mode");
        }
    }

    /// <summary>An earlier version of the server does not record what it has seen.</summary>
    private static bool Overlooks(MapField<uint, ulong> seen, uint region, ulong time)
        => seen.Count > 0 && seen.GetValueOrDefault(region) < time;

    private static bool Has(TableDefinition definition, GlobalIndexDefinition index)
        => SharedSettings.FindLive(definition, index.Name) is { } own
            && SharedSettings.ShapeOf(own).Equals(SharedSettings.ShapeOf(index));

    private void ReportOverwritten()
    {
        foreach (string name in SharedSettings.Differences(before, table))
        {
            SettingVersion old = SharedSettings.VersionOf(before.Global, name);
            SettingVersion winner = SharedSettings.VersionOf(table.Global, name);
            if (!winner.Equals(old) && winner.Correction.Length > 0)
            {
                Report(name, winner.Correction);
            }
            else if (!winner.Equals(old) && Overlooks(winner.Seen, old.Region, old.Time))
            {
                ReportOverwritten(name, old.Region, winner.Region);
            }
        }

        foreach (SharedScaling old in before.Global.Scaling)
        {
            if (ReplicaScaling.Find(table.Global, old) is { } winner && !Equals(winner.Target, old.Target)
                && Overlooks(winner.Seen, old.Writer, old.Time))
            {
                string kind = old.Kind == SharedScalingKind.Write ? "write" : "read";
                ReportOverwritten($"{kind}-scaling/{old.Index}".TrimEnd('/'), old.Writer, winner.Writer);
            }
        }
    }

    private void ReportOverwritten(string setting, uint loser, uint winner) => Report(
        setting,
        $"{table.Global.Find(winner)?.Region} changed it later, before the change from "
        + $"{table.Global.Find(loser)?.Region} had arrived there");

    private void Report(string setting, string reason)
        => edit.Notices.Add(new CatalogNotice.SettingDiscarded(table.Name, setting, reason));

    private void NoteCorrection(string setting, string reason)
    {
        SharedSettings.Stamp(table.Global, setting, SharedSettings.VersionOf(table.Global, setting).Time + 1, reason);
        Report(setting, reason);
    }

    /// <summary>Indexes that both regions have come first, and then the later change wins.</summary>
    private void DropConflictingIndexes(TableDefinition theirs)
    {
        List<GlobalIndexDefinition> kept = [];
        GlobalIndexDefinition[] ranked =
        [
            .. from index in table.GlobalIndexes.OrderBy(static index => index.Name, StringComparer.Ordinal)
               where index.Status != IndexStatus.Deleting
               let version = SharedSettings.VersionOf(table.Global, SharedSettings.IndexPrefix + index.Name)
               orderby (Has(before, index) && Has(theirs, index), version.Time, version.Region) descending
               select index,
        ];
        foreach (GlobalIndexDefinition index in ranked)
        {
            if (ConflictOf(index, kept) is not { } conflict)
            {
                kept.Add(index);
                continue;
            }

            NoteCorrection(SharedSettings.IndexPrefix + index.Name, conflict);
            (index.Status, index.Backfilling) = (IndexStatus.Deleting, false);
            table.Version++;
            if (before.GlobalIndexes.All(known => known.Id != index.Id))
            {
                table.GlobalIndexes.Remove(index); // no group has heard of it
            }
        }
    }

    private string? ConflictOf(GlobalIndexDefinition index, List<GlobalIndexDefinition> kept)
    {
        int projected = kept.Append(index).Sum(static one => one.NonKeyAttributes.Count)
            + table.LocalIndexes.Sum(static one => one.NonKeyAttributes.Count);
        IEnumerable<string> types =
            from other in kept
            from key in other.DefinedAttributes
            where index.DefinedAttributes.Any(own => own.Name == key.Name && own.Type != key.Type)
            select $"the index {other.Name} gives the attribute {key.Name} another type";
        return index.Vector is null && kept.Count(static one => one.Vector is null) >= Limits.GlobalIndexesMax
            ? $"the table would have more than {Limits.GlobalIndexesMax} GSIs"
            : projected > Limits.ProjectedAttributesMax
                ? $"the indexes would project more than {Limits.ProjectedAttributesMax} attributes"
            : types.FirstOrDefault() ?? VectorIndexRules.CheckAdded(table, index, kept)?.Message;
    }

    /// <summary>An index without provisioned units gets those of its table.</summary>
    private void FitBillingMode()
    {
        bool isOnDemand = table.BillingMode == BillingMode.PayPerRequest;
        foreach (GlobalIndexDefinition index in table.Gsis)
        {
            (index.ReadCapacityUnits, index.WriteCapacityUnits) = isOnDemand ? (0, 0)
                : index.ReadCapacityUnits == 0 ? (table.ReadCapacityUnits, table.WriteCapacityUnits)
                : (index.ReadCapacityUnits, index.WriteCapacityUnits);
            if (!isOnDemand)
            {
                (index.MaxReadRequestUnits, index.MaxWriteRequestUnits) = (0, 0);
            }
        }

        foreach (TableReplica replica in table.Global.Replicas)
        {
            if (isOnDemand)
            {
                replica.ClearReadCapacityUnits();
            }
            else
            {
                replica.ClearMaxReadRequestUnits();
            }

            foreach (ReplicaIndex index in replica.Indexes
                .Where(index => isOnDemand ? index.HasReadCapacityUnits : index.HasMaxReadRequestUnits).ToArray())
            {
                replica.Indexes.Remove(index);
            }
        }
    }
}
