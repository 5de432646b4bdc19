using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>Transfers the catalog to nodes that have no replica of it: first a full copy, then deltas.</summary>
public static class CatalogCopies
{
    /// <param name="sent">What the receiver has; null: nothing.</param>
    public static CatalogCopy Of(CatalogSnapshot now, CatalogSnapshot? sent)
    {
        CatalogCopy copy = new()
        {
            Revision = now.Revision,
            Whole = sent is null,
            Cluster = now.Cluster,
            LastReplicaId = now.LastReplicaId,
            Identities = now.Identities.Revision == (sent?.Identities.Revision ?? 0) ? null : now.Identities,
        };
        copy.Nodes.Add(now.Nodes.Values.OrderBy(node => node.Id));
        copy.Placements.Add(now.Placements.Values.OrderBy(placement => placement.Group));
        copy.Imports.Add(ReferenceEquals(sent?.Imports, now.Imports) ? [] : now.Imports);
        copy.Recovery = now.Recovery.CalculateSize() == 0 ? null : now.Recovery;
        copy.Jobs.Add(now.Jobs);
        copy.Regions.Add(now.Regions);
        copy.AbsentTables.Add(now.AbsentTables);
        (List<TableEntry> stored, List<uint> removed) = now.Tables.ChangesSince(sent?.Tables ?? CatalogTables.Empty);
        copy.Tables.Add(stored.Select(static table => table.Definition));
        copy.RemovedTables.Add(removed);
        (IEnumerable<AccessRecord> removedAccess, IEnumerable<AccessRecord> storedAccess) =
            now.Access.ChangesSince(sent?.Access ?? AccessRecords.Empty);
        copy.RemovedAccess.Add(removedAccess);
        copy.Access.Add(storedAccess);
        copy.StreamsTold = sent is null || !ReferenceEquals(sent.Streams, now.Streams);
        if (copy.StreamsTold)
        {
            AddStreams(copy, now.Streams, sent?.Streams ?? []);
        }

        return copy;
    }

    /// <summary>The snapshot that a copy makes of the one before it on the same stream.</summary>
    public static CatalogSnapshot Apply(CatalogCopy copy, CatalogSnapshot before)
    {
        CatalogTables known = copy.Whole ? CatalogTables.Empty : before.Tables;
        CatalogTables tables = known.With(
            copy.RemovedTables.Select(known.Find).OfType<TableEntry>(), copy.Tables.Select(before.Tables.EntryOf));
        IReadOnlyList<StreamDefinition> streams = !copy.StreamsTold ? before.Streams :
        [
            .. before.Streams.Take(copy.StreamsKeptFirst), .. copy.Streams,
            .. before.Streams.TakeLast(copy.StreamsKeptLast),
        ];
        AccessRecords access = (copy.Whole ? AccessRecords.Empty : before.Access).With(copy.RemovedAccess, copy.Access);
        return CatalogSnapshots.Of(
            copy, tables, streams, (copy.Identities ?? before.Identities, access),
            copy.Imports.Count > 0 ? copy.Imports : before.Imports);
    }

    private static void AddStreams(
        CatalogCopy copy, IReadOnlyList<StreamDefinition> now, IReadOnlyList<StreamDefinition> sent)
    {
        (int first, int last, int common) = (0, 0, Math.Min(now.Count, sent.Count));
        while (first < common && ReferenceEquals(now[first], sent[first]))
        {
            first++;
        }

        while (first + last < common && ReferenceEquals(now[^(last + 1)], sent[^(last + 1)]))
        {
            last++;
        }

        (copy.StreamsKeptFirst, copy.StreamsKeptLast) = (first, last);
        copy.Streams.Add(now.Skip(first).Take(now.Count - first - last));
    }
}
