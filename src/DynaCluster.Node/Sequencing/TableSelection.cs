using System.Collections.Immutable;
using DynaCluster.Model.Tables;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Sequencing;

/// <summary>The tables of a group whose schemas have a property. Only changed tables are examined again. Thread-safe.
/// </summary>
internal sealed class TableSelection(GroupCore core, Func<TableSchema, bool> isSelected)
{
    private volatile Selection _known = new(GroupTables.Empty, []);

    /// <summary>The applied schemas, by ascending id.</summary>
    public IEnumerable<TableSchema> Schemas
    {
        get
        {
            (Selection known, GroupTables now) = (_known, core.State.Tables);
            if (!ReferenceEquals(known.Seen, now))
            {
                ILookup<bool, uint> changed = now.ChangedSince(known.Seen)
                    .ToLookup(table => core.Schemas.Find(table) is { } schema && isSelected(schema));
                _known = known = new Selection(now, known.Ids.Except(changed[false]).Union(changed[true]));
            }

            return known.Ids.Select(core.Schemas.Find).OfType<TableSchema>();
        }
    }

    private sealed record Selection(GroupTables Seen, ImmutableSortedSet<uint> Ids);
}
