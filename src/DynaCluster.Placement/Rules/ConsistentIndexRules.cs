using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>
/// The phases in which a table follows its tag for consistent indexes. Reads are served only while every group waits,
/// so the waiting begins first and ends last.
/// </summary>
public static class ConsistentIndexRules
{
    /// <summary>Whether the table has yet to begin the change that its tag asks for.</summary>
    public static bool IsBehindTag(TableDefinition table)
        => table.Status is TableStatus.Active or TableStatus.Updating && !HasOwner(table)
            && ConsistentIndexes.IsSetIn(table.Tags) != (table.ConsistentIndexes?.IsWanted == true);

    /// <summary>Follows a tag that an earlier version has stored as a plain one. Idempotent.</summary>
    public static void AdoptTag(CatalogEdit edit, string name)
    {
        if (edit.FindTable(name) is { } table && FollowTag(table))
        {
            edit.Store(table);
        }
    }

    /// <summary>Begins to serve reads, when every group has delivered its earlier changes. Idempotent.</summary>
    public static void EndDraining(CatalogEdit edit, TableDefinition asked)
    {
        if (edit.FindTable(asked.Name) is { ConsistentIndexes.Phase: ConsistencyPhase.Draining } table
            && table.Id == asked.Id && table.ConsistentIndexes.SinceVersion == asked.ConsistentIndexes.SinceVersion)
        {
            table.ConsistentIndexes.Phase = ConsistencyPhase.On;
            edit.Store(table);
        }
    }

    /// <summary>A new table has no earlier changes. A backup's definition may have a phase of its own.</summary>
    internal static void Create(TableDefinition table)
    {
        bool isSet = ConsistentIndexes.IsSetIn(table.Tags) && !HasOwner(table);
        table.ConsistentIndexes = isSet ? new() { Phase = ConsistencyPhase.On, SinceVersion = table.Version } : null;
    }

    internal static ApiError? CheckTags(TableDefinition table, IEnumerable<TableTag> added)
        => ConsistentIndexes.IsSetIn(added) && HasOwner(table) ? ApiErrors.ConsistentIndexesOfStrongTable : null;

    internal static ApiError? CheckConversion(TableDefinition table)
        => table.ConsistentIndexes is not null || ConsistentIndexes.IsSetIn(table.Tags)
            ? ApiErrors.ConversionWithConsistentIndexes
            : null;

    /// <returns>Whether the table has changed.</returns>
    internal static bool FollowTag(TableDefinition table)
    {
        if (!IsBehindTag(table))
        {
            return false;
        }

        table.Version++;
        table.ConsistentIndexes = ConsistentIndexes.IsSetIn(table.Tags)
            ? new() { Phase = ConsistencyPhase.Enabling, SinceVersion = table.Version }
            : new() { Phase = ConsistencyPhase.Disabling };
        return true;
    }

    /// <summary>Takes the next step, when every group has applied the table's version.</summary>
    internal static void Advance(TableDefinition table)
    {
        switch (table.ConsistentIndexes?.Phase)
        {
            case ConsistencyPhase.Enabling:
                table.ConsistentIndexes.Phase = ConsistencyPhase.Draining;
                break;
            case ConsistencyPhase.Disabling:
                table.Version++;
                table.ConsistentIndexes.Phase = ConsistencyPhase.Ending;
                break;
            case ConsistencyPhase.Ending:
                table.ConsistentIndexes = null;
                break;
        }
    }

    private static bool HasOwner(TableDefinition table) => table.Global?.Ownership is not null || table.IsReadOnly;
}
