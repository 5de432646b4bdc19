using System.Collections.Immutable;
using System.Text;
using DynaCluster.Model.Items;

namespace DynaCluster.Model.Tables;

/// <summary>
/// The schema needed to evaluate requests on a table: its keys and LSIs at one schema version. Immutable.
/// </summary>
public sealed class TableSchema
{
    /// <summary>How long changes accumulate for a shipment to a mirror.</summary>
    private static readonly TimeSpan s_mirrorShipmentGather = TimeSpan.FromMilliseconds(10);

    private ReadOnlyMemory<byte>[]? _indexedNames;

    public required uint Id { get; init; }

    public required uint Version { get; init; }

    public required string Name { get; init; }

    public required KeyAttributeSchema PartitionKey { get; init; }

    /// <summary>Null: the table has no sort key.</summary>
    public KeyAttributeSchema? SortKey { get; init; }

    public IReadOnlyList<LocalIndexSchema> LocalIndexes { get; init; } = [];

    /// <summary>The GSIs and vector indexes that writes have to reach. One that is being deleted is not among them.
    /// </summary>
    public IReadOnlyList<GlobalIndexSchema> GlobalIndexes
    {
        get;
        init => (field, Vectors) = (value, [.. value.Select(static index => index.Vector).OfType<VectorSchema>()]);
    } = [];

    /// <summary>The vector parts of <see cref="GlobalIndexes"/>.</summary>
    public ImmutableArray<VectorSchema> Vectors { get; private init; } = [];

    /// <summary>Null: no stream shows the table's changes.</summary>
    public StreamSchema? Stream { get; init; }

    /// <summary>Null if no Kinesis destination gets the table's changes.</summary>
    public KinesisSchema? Kinesis { get; init; }

    /// <summary>Null: items do not expire.</summary>
    public TtlSchema? Ttl { get; init; }

    /// <summary>Null: the table is in this region only.</summary>
    public ReplicationSchema? Replication { get; init; }

    /// <summary>The epoch of a strongly consistent table's ownership; 0 for any other table.</summary>
    public ulong OwnerEpoch { get; init; }

    /// <summary>The id of the cluster that owns the table, if this is a mirror; otherwise 0.</summary>
    public uint RemoteOwner { get; init; }

    /// <summary>The table is sealed, a mirror or read-only: it rejects clients' writes and strong reads.</summary>
    public bool IsClosed { get; init; }

    /// <summary>A user has deleted this replica of a global table, so it rejects clients' writes. It is dropped when
    /// the other regions have the earlier ones.</summary>
    public bool IsDraining { get; init; }

    /// <summary>A stretch cluster uses the GSIs only to validate writes and to count their units.</summary>
    public bool OmitsIndexEntries { get; init; }

    /// <summary>Whether changes are delivered to GSIs.</summary>
    public bool HasIndexEntries => GlobalIndexes.Count > 0 && !OmitsIndexEntries;

    /// <summary>Whether a client's write is acknowledged only after the GSIs have the changes of its items.</summary>
    public bool WaitsForIndexes { get; init; }

    /// <summary>The lowest schema version under which a router may admit a strongly consistent read of a GSI; 0 if
    /// groups reject such reads.</summary>
    public uint ConsistentSince { get; init; }

    /// <summary>How long changes gather for a shipment to another region.</summary>
    public TimeSpan ShipmentGather => OwnerEpoch == 0 ? Limits.ShipmentGather : s_mirrorShipmentGather;

    /// <summary>Rows of an import are taken. Under any later version they would undo what was written.</summary>
    public bool IsLoading { get; init; }

    /// <summary>The generation of the table's recording for backups; 0 if it is not being recorded.</summary>
    public uint Recording { get; init; }

    /// <summary>Identifies the table's running rewind; 0 if there is none.</summary>
    public uint Rewind { get; init; }

    /// <summary>Null unless the running rewind restores only some attributes.</summary>
    public RewoundAttributes? RewoundAttributes { get; init; }

    /// <summary>Identifies the table's running bulk put; 0 if there is none.</summary>
    public uint BulkPut { get; init; }

    /// <summary>Whether a deleted key keeps the version timestamp of its delete.</summary>
    public bool KeepsTombstones => Replication is not null || Rewind != 0;

    /// <summary>The attributes that the table's key and its indexes name, UTF-8, ascending.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> IndexedNames => _indexedNames ??= FindIndexedNames();

    /// <summary>Whether writes leave change records.</summary>
    public bool HasChangeLog
        => GlobalIndexes.Count > 0 || Stream is not null || Replication is not null || Recording != 0
            || Kinesis is not null;

    private ReadOnlyMemory<byte>[] FindIndexedNames()
    {
        IEnumerable<KeyAttributeSchema> keys = GlobalIndexes.SelectMany(static index => index.PartitionKey)
            .Concat(GlobalIndexes.SelectMany(static index => index.SortKey))
            .Concat(Vectors.SelectMany(static vector => vector.Filters))
            .Concat(LocalIndexes.Select(static index => index.SortKey))
            .Append(PartitionKey);
        List<ReadOnlyMemory<byte>> names =
        [
            .. (SortKey is null ? keys : keys.Append(SortKey)).Select(static key => key.NameUtf8),
            .. GlobalIndexes.SelectMany(static index => index.NonKeyAttributes),
            .. Vectors.Select(static vector => vector.AttributeUtf8), // hazard V2
        ];
        names.Sort(static (left, right) => left.Span.SequenceCompareTo(right.Span));
        return [.. names];
    }
}

/// <param name="Type">String, Number or Binary.</param>
public sealed record KeyAttributeSchema(string Name, AttributeType Type)
{
    public ReadOnlyMemory<byte> NameUtf8 { get; } = Encoding.UTF8.GetBytes(Name);
}

public enum IndexProjection : byte
{
    All = 1,
    KeysOnly = 2,
    Include = 3,
}

public sealed class LocalIndexSchema
{
    /// <summary>1 to 5 within its table.</summary>
    public required byte Id { get; init; }

    public required string Name { get; init; }

    public required KeyAttributeSchema SortKey { get; init; }

    public required IndexProjection Projection { get; init; }

    /// <summary>Names that an INCLUDE projection adds to the keys, UTF-8, ascending.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> NonKeyAttributes { get; init; } = [];
}

/// <summary>
/// A GSI or a vector index. Each entry is stored in the group that owns the hash of the entry's partition key.
/// </summary>
public sealed class GlobalIndexSchema
{
    /// <summary>Ids of global indexes begin here; below it are tables and, within a table, local indexes.</summary>
    public const uint FirstId = 0x8000_0000;

    /// <summary>Never used twice in a cluster.</summary>
    public required uint Id { get; init; }

    public required string Name { get; init; }

    /// <summary>1 to 4 attributes.</summary>
    public required IReadOnlyList<KeyAttributeSchema> PartitionKey { get; init; }

    /// <summary>Up to 4 attributes.</summary>
    public IReadOnlyList<KeyAttributeSchema> SortKey { get; init; } = [];

    public required IndexProjection Projection { get; init; }

    /// <summary>Names that an INCLUDE projection adds to the keys, UTF-8, ascending.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> NonKeyAttributes { get; init; } = [];

    /// <summary>The first schema version of the table that has the index.</summary>
    public required uint Since { get; init; }

    /// <summary>It was made on a live table: items that were there before are added by the groups.</summary>
    public bool Backfill { get; init; }

    /// <summary>Null for a GSI.</summary>
    public VectorSchema? Vector { get; init; }
}

/// <summary>
/// The item images that a stream record includes. The values are persisted in the catalog: append only.
/// </summary>
public enum StreamImages : byte
{
    KeysOnly = 1,
    NewImage = 2,
    OldImage = 3,
    NewAndOldImages = 4,
}

/// <param name="Id">Never used twice in a cluster.</param>
/// <param name="Label">The last part of its ARN.</param>
public sealed record StreamSchema(uint Id, string Label, StreamImages Images)
{
    /// <summary>Whether the ids of new shards show their creation time.</summary>
    public bool HasTimedShards { get; init; }
}

/// <param name="Attribute">Name of the number attribute with the time of expiry, in Unix seconds.</param>
/// <param name="Generation">Grows each time that TTL is enabled.</param>
public sealed record TtlSchema(string Attribute, uint Generation)
{
    public ReadOnlyMemory<byte> AttributeUtf8 { get; } = Encoding.UTF8.GetBytes(Attribute);
}

/// <param name="Since">The first version of the table with this destination.</param>
public sealed record KinesisSchema(uint Since, string StreamArn, bool HasMicroseconds);
