using DynaCluster.Model;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Placement.Catalog;

/// <summary>
/// Returns a catalog key's value as the next change must see it: the in-flight value if there is one, otherwise the
/// applied value, or null.
/// </summary>
public delegate ReadOnlyMemory<byte>? CatalogLookup(ReadOnlySpan<byte> key);

/// <summary>A key of the catalog and its new value; null deletes it.</summary>
public readonly record struct CatalogMutation(byte[] Key, byte[]? Value);

/// <summary>
/// A catalog change that is being evaluated. It collects absolute mutations, and every read sees the earlier ones, so
/// rules can be combined. A read returns a copy that belongs to the caller; a change to it counts only once it is
/// stored.
/// </summary>
public sealed class CatalogEdit(CatalogLookup lookup)
{
    private readonly List<CatalogMutation> _mutations = [];

    /// <summary>The latest value of each key in <see cref="_mutations"/>. One change can write thousands of keys.
    /// </summary>
    private readonly Dictionary<ByteString, byte[]?> _written = [];

    public IReadOnlyList<CatalogMutation> Mutations => _mutations;

    /// <summary>What the leader logs once the change is committed.</summary>
    public List<CatalogNotice> Notices { get; } = [];

    /// <summary>Of the client's request that the change is made for; 0: the cluster's own change.</summary>
    public long RequestId { get; set; }

    public string Account => Cluster.Account;

    /// <summary>Name of this region.</summary>
    public string Region => Cluster.Region;

    private ClusterDefinition Cluster
        => FindCluster() ?? throw new InvariantBrokenException("the cluster is defined");

    /// <returns>Null if there is no such record, or if this change has deleted it.</returns>
    public T? Find<T>(ReadOnlySpan<byte> key, MessageParser<T> parser)
        where T : class, IMessage<T>
    {
        if (_written.Count > 0 && _written.TryGetValue(ByteString.CopyFrom(key), out byte[]? own))
        {
            return own is null ? null : parser.ParseFrom(own);
        }

        return lookup(key) is { } bytes ? parser.ParseFrom(bytes.Span) : null;
    }

    /// <summary>Null before the cluster is defined.</summary>
    public ClusterDefinition? FindCluster() => Find(CatalogKeys.Cluster, ClusterDefinition.Parser);

    public TableDefinition? FindTable(string name) => Find(CatalogKeys.Table(Account, name), TableDefinition.Parser);

    public StreamDefinition? FindStream(string tableName, string label)
        => Find(CatalogKeys.Stream(Account, tableName, label), StreamDefinition.Parser);

    public CatalogCounters ReadCounters() => Find(CatalogKeys.Counters, CatalogCounters.Parser) ?? new();

    /// <summary>All nodes that there ever were, ascending by id.</summary>
    public List<NodeDefinition> ReadNodes() => [.. Find(CatalogKeys.Nodes, NodeDefinitions.Parser)?.Nodes ?? []];

    public GroupPlacement? FindPlacement(uint group) => Find(CatalogKeys.Placement(group), GroupPlacement.Parser);

    /// <summary>The regions that this one was introduced to, ascending by name.</summary>
    public List<RegionDefinition> ReadRegions()
        => [.. Find(CatalogKeys.Regions, RegionDefinitions.Parser)?.Regions ?? []];

    /// <summary>Global tables that this region has no replica of, the oldest first.</summary>
    public List<TableDefinition> ReadAbsentTables()
        => [.. Find(CatalogKeys.AbsentTables, AbsentTables.Parser)?.Tables ?? []];

    public Identities ReadIdentities() => Find(CatalogKeys.Identities, Identities.Parser) ?? new();

    public ImportJob? FindImport(uint id) => Find(CatalogKeys.ImportJob(id), ImportJob.Parser);

    public RecoveryState ReadRecovery() => Find(CatalogKeys.Recovery, RecoveryState.Parser) ?? new();

    public Job? FindJob(JobId id) => Find(CatalogKeys.Job(id), Job.Parser);

    public AccessRecord? FindAccess(AccessKind kind, string name)
        => Find(CatalogKeys.Access(kind, name), AccessRecord.Parser);

    /// <summary>The throughput mode that is in effect for a table.</summary>
    public ThroughputMode ModeOf(TableDefinition table) => CapacityTags.ModeOf(table, Cluster);

    /// <param name="record">Null to delete it.</param>
    public void Store(byte[] key, IMessage? record)
    {
        byte[]? value = record?.ToByteArray();
        _mutations.Add(new(key, value));
        _written[UnsafeByteOperations.UnsafeWrap(key)] = value;
    }

    public void Define(ClusterDefinition cluster) => Store(CatalogKeys.Cluster.ToArray(), cluster);

    public void Store(TableDefinition table)
    {
        if (RequestId != 0)
        {
            table.ChangedBy = RequestId;
        }

        Store(CatalogKeys.Table(table.Account, table.Name), table);
    }

    public void Remove(TableDefinition table) => Store(CatalogKeys.Table(table.Account, table.Name), null);

    public void Store(StreamDefinition stream)
        => Store(CatalogKeys.Stream(stream.Account, stream.TableName, stream.Label), stream);

    public void Remove(StreamDefinition stream)
        => Store(CatalogKeys.Stream(stream.Account, stream.TableName, stream.Label), null);

    public void Store(CatalogCounters counters) => Store(CatalogKeys.Counters.ToArray(), counters);

    /// <summary>All nodes, in place of those that were read.</summary>
    public void Store(IEnumerable<NodeDefinition> nodes)
        => Store(CatalogKeys.Nodes.ToArray(), new NodeDefinitions { Nodes = { nodes } });

    /// <summary>All regions, in place of those that were read.</summary>
    public void Store(IEnumerable<RegionDefinition> regions)
        => Store(CatalogKeys.Regions.ToArray(), new RegionDefinitions { Regions = { regions } });

    /// <summary>All of them, in place of those that were read.</summary>
    public void StoreAbsent(IEnumerable<TableDefinition> tables)
        => Store(CatalogKeys.AbsentTables.ToArray(), new AbsentTables { Tables = { tables } });

    /// <summary>In place of those that were read, with the next revision.</summary>
    public void Store(Identities identities)
    {
        CatalogCounters counters = ReadCounters();
        identities.Revision = ++counters.IdentityRevision;
        Store(counters);
        Store(CatalogKeys.Identities.ToArray(), identities);
    }

    /// <param name="record">Null to delete it.</param>
    public void Store(AccessKind kind, string name, AccessRecord? record)
        => Store(CatalogKeys.Access(kind, name), record);

    public void Store(RecoveryState state) => Store(CatalogKeys.Recovery.ToArray(), state);

    public void Store(Job job) => Store(CatalogKeys.Job(job.Id), job);

    public void Remove(Job job) => Store(CatalogKeys.Job(job.Id), null);

    public void Store(ImportJob job) => Store(CatalogKeys.ImportJob(job.Id), job);

    public void Remove(ImportJob job) => Store(CatalogKeys.ImportJob(job.Id), null);

    public void Store(GroupPlacement placement) => Store(CatalogKeys.Placement(placement.Group), placement);
}
