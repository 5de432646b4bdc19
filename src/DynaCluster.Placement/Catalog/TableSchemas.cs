using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>Makes the schema that requests are evaluated under from a table's definition.</summary>
public static class TableSchemas
{
    public static TableSchema From(TableDefinition definition) => new()
    {
        Id = definition.Id,
        Version = definition.Version,
        Name = definition.Name,
        PartitionKey = Key(definition.PartitionKey),
        SortKey = definition.SortKey is { } sortKey ? Key(sortKey) : null,
        LocalIndexes = [.. definition.LocalIndexes.Select(LocalIndex)],
        GlobalIndexes = [.. definition.GlobalIndexes
            .Where(index => index.Status != IndexStatus.Deleting && !definition.Loading).Select(GlobalIndex)],
        IsLoading = definition.Loading,
        WaitsForIndexes = definition is
        { ConsistentIndexes.Phase: not ConsistencyPhase.Ending, GlobalIndexes.Count: > 0, Loading: false },
        ConsistentSince = definition.ConsistentIndexes is { IsWanted: true } wanted ? wanted.SinceVersion : 0,
        Recording = definition.Recording is { IsActive: true } recording ? recording.Generation : 0,
        BulkPut = definition.BulkPut,
        Rewind = definition.Recording?.Rewind ?? 0,
        RewoundAttributes = RewoundOf(definition, definition.Recording?.RewoundAttributes),
        Stream = definition.Stream is { } stream
            ? new StreamSchema(stream.Id, stream.Label, (StreamImages)stream.View)
            {
                HasTimedShards = stream.HasTimedShards,
            }
            : null,
        Ttl = definition.Ttl is { Status: TtlStatus.Enabling or TtlStatus.Enabled } ttl
            ? new TtlSchema(ttl.Attribute, ttl.Generation)
            : null,
        Kinesis = KinesisFacts.Receiving(definition) is { } kinesis
            ? new KinesisSchema(kinesis.SinceVersion, kinesis.StreamArn, kinesis.Precision == KinesisFacts.Microseconds)
            : null,
        Replication = Replication(definition),
        OwnerEpoch = OwnerEpoch(definition),
        RemoteOwner = definition.Global?.IsMirror() == true ? definition.Global.Ownership.Owner : 0,
        IsClosed = definition.IsReadOnly || definition.Global?.IsMirror() == true
            || definition.Global?.Ownership is { Sealed: true },
        IsDraining = definition.IsDraining(),
        OmitsIndexEntries =
            definition.Global is { Ownership.Stretch: var stretch } global && stretch == global.OwnRegion,
    };

    /// <returns>Null without names, when a rewind restores whole items.</returns>
    public static RewoundAttributes? RewoundOf(TableDefinition table, IReadOnlyList<string>? names)
        => names is [_, ..]
            ? new(names, new[] { table.PartitionKey.Name, table.SortKey?.Name }.OfType<string>())
            : null;

    /// <summary>Whether groups have to do the same for other regions under both.</summary>
    public static bool HaveSameReplication(TableDefinition one, TableDefinition other)
        => (OwnerEpoch(one), one.IsReadOnly, one.IsDraining())
            == (OwnerEpoch(other), other.IsReadOnly, other.IsDraining())
        && (Replication(one), Replication(other)) switch
        {
            (null, null) => true,
            ({ } x, { } y) => x.Destinations.SequenceEqual(y.Destinations),
            _ => false,
        };

    private static ulong OwnerEpoch(TableDefinition table) => table.Global?.Ownership?.Epoch ?? 0;

    /// <summary>Null: no other region has the table, or has it any more.</summary>
    private static ReplicationSchema? Replication(TableDefinition table)
    {
        if (table.Global?.IsMirror() == true)
        {
            return new ReplicationSchema(table.Global.OwnRegion, []); // it keeps tombstones, but ships nothing
        }

        if (table.Global is not { } global || !global.Others().Any(GlobalTables.IsDestination))
        {
            return null;
        }

        string? source = global.Own() is { Status: TableReplicaStatus.Active } own ? own.Region : null;
        return new ReplicationSchema(
            global.OwnRegion,
            [.. global.Others().Where(GlobalTables.IsDestination)
                .OrderBy(replica => replica.RegionId)
                .Select(replica => new DestinationSchema(
                    replica.RegionId,
                    replica.Region,
                    replica.Version,
                    source is null ? CopiedItems.None : Copied(global, replica, source)))]);
    }

    private static CopiedItems Copied(GlobalTable global, TableReplica replica, string own)
        => replica.Status != TableReplicaStatus.Creating ? CopiedItems.None
            : replica.Seed == own || global.IsOwner() ? CopiedItems.All
            : CopiedItems.WrittenHere;

    private static GlobalIndexSchema GlobalIndex(GlobalIndexDefinition index) => new()
    {
        Id = index.Id,
        Name = index.Name,
        PartitionKey = [.. index.PartitionKey.Select(Key)],
        SortKey = [.. index.SortKey.Select(Key)],
        Projection = Projection(index.Projection),
        NonKeyAttributes = Names(index.NonKeyAttributes),
        Since = Math.Max(1, index.SinceVersion),
        Backfill = index.Backfill,
        Vector = index.Vector is not { } vector
            ? null
            : new VectorSchema(vector.Attribute, (int)vector.Dimensions, (VectorDistance)vector.Distance)
            {
                HasHash = vector.HasHashPosition,
                Filters = [.. vector.Filters.Select(Key)],
            },
    };

    private static LocalIndexSchema LocalIndex(LocalIndexDefinition index) => new()
    {
        Id = checked((byte)index.Id),
        Name = index.Name,
        SortKey = Key(index.SortKey),
        Projection = Projection(index.Projection),
        NonKeyAttributes = Names(index.NonKeyAttributes),
    };

    private static IndexProjection Projection(ProjectionType projection) => projection switch
    {
        ProjectionType.All => IndexProjection.All,
        ProjectionType.KeysOnly => IndexProjection.KeysOnly,
        ProjectionType.Include => IndexProjection.Include,
        _ => throw new InvariantBrokenException("a stored index has a known projection"),
    };

    private static ReadOnlyMemory<byte>[] Names(IEnumerable<string> names)
        => [.. names.Select(Encoding.UTF8.GetBytes).Order(Utf8Order.Instance)
            .Select(name => (ReadOnlyMemory<byte>)name)];

    private static KeyAttributeSchema Key(KeyAttribute key) => new(key.Name, key.Type switch
    {
        KeyType.String => AttributeType.String,
        KeyType.Number => AttributeType.Number,
        KeyType.Binary => AttributeType.Binary,
        _ => throw new InvariantBrokenException("a stored key attribute has a known type"),
    });

    private sealed class Utf8Order : IComparer<byte[]>
    {
        public static Utf8Order Instance { get; } = new();

        public int Compare(byte[]? x, byte[]? y) => x.AsSpan().SequenceCompareTo(y);
    }
}
