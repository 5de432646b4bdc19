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
/// A catalog change that is being evaluated. Reads the current state and collects absolute mutations.
/// </summary>
public sealed class CatalogEdit(CatalogLookup lookup)
{
    private readonly List<CatalogMutation> _mutations = [];
    private CatalogCounters? _counters;

    public IReadOnlyList<CatalogMutation> Mutations => _mutations;

    /// <summary>What the leader logs once the change is committed.</summary>
    public List<CatalogNotice> Notices { get; } = [];

    /// <summary>Of the client's request that the change is made for; 0: the cluster's own change.</summary>
    public long RequestId { get; set; }

    /// <summary>Null before the cluster is defined.</summary>
    public ClusterDefinition? FindCluster()
        => lookup(CatalogKeys.Cluster) is { } bytes ? ClusterDefinition.Parser.ParseFrom(bytes.Span) : null;

    /// <summary>A definition of the caller's own, or null.</summary>
    public TableDefinition? FindTable(string name)
        => lookup(CatalogKeys.Table(Account, name)) is { } bytes ? TableDefinition.Parser.ParseFrom(bytes.Span) : null;

    /// <summary>A definition of the caller's own, or null.</summary>
    public StreamDefinition? FindStream(string tableName, string label)
        => lookup(CatalogKeys.Stream(Account, tableName, label)) is { } bytes
            ? StreamDefinition.Parser.ParseFrom(bytes.Span)
            : null;

    /// <summary>The caller's own; with what this change has stored before.</summary>
    public CatalogCounters ReadCounters()
        => _counters?.Clone()
            ?? (lookup(CatalogKeys.Counters) is { } bytes ? CatalogCounters.Parser.ParseFrom(bytes.Span) : new());

    /// <summary>All nodes that there ever were, ascending by id, the caller's own.</summary>
    public List<NodeDefinition> ReadNodes()
        => lookup(CatalogKeys.Nodes) is { } bytes ? [.. NodeDefinitions.Parser.ParseFrom(bytes.Span).Nodes] : [];

    /// <summary>A placement of the caller's own, or null.</summary>
    public GroupPlacement? FindPlacement(uint group)
        => lookup(CatalogKeys.Placement(group)) is { } bytes ? GroupPlacement.Parser.ParseFrom(bytes.Span) : null;

    /// <summary>The regions that this one was introduced to, ascending by name, the caller's own.</summary>
    public List<RegionDefinition> ReadRegions()
        => lookup(CatalogKeys.Regions) is { } bytes ? [.. RegionDefinitions.Parser.ParseFrom(bytes.Span).Regions] : [];

    /// <summary>Global tables that this region has no replica of, the oldest first, the caller's own.</summary>
    public List<TableDefinition> ReadAbsentTables()
        => lookup(CatalogKeys.AbsentTables) is { } bytes ? [.. AbsentTables.Parser.ParseFrom(bytes.Span).Tables] : [];

    /// <summary>The caller's own.</summary>
    public Identities ReadIdentities()
        => lookup(CatalogKeys.Identities) is { } bytes ? Identities.Parser.ParseFrom(bytes.Span) : new();

    /// <summary>A job of the caller's own, or null.</summary>
    public ImportJob? FindImport(uint id)
        => lookup(CatalogKeys.ImportJob(id)) is { } bytes ? ImportJob.Parser.ParseFrom(bytes.Span) : null;

    /// <summary>Returns a copy that belongs to the caller.</summary>
    public RecoveryState ReadRecovery()
        => lookup(CatalogKeys.Recovery) is { } bytes ? RecoveryState.Parser.ParseFrom(bytes.Span) : new();

    /// <summary>Returns a copy that belongs to the caller, or null.</summary>
    public Job? FindJob(JobId id) => lookup(CatalogKeys.Job(id)) is { } bytes ? Job.Parser.ParseFrom(bytes.Span) : null;

    /// <summary>Returns a copy that belongs to the caller, or null.</summary>
    public AccessRecord? FindAccess(AccessKind kind, string name)
        => lookup(CatalogKeys.Access(kind, name)) is { } bytes ? AccessRecord.Parser.ParseFrom(bytes.Span) : null;

    /// <summary>Reads a record that is in no snapshot of the catalog. Returns null if there is none.</summary>
    public T? Find<T>(ReadOnlySpan<byte> key, MessageParser<T> parser)
        where T : class, IMessage<T>
    {
        foreach (CatalogMutation own in Enumerable.Reverse(_mutations))
        {
            if (key.SequenceEqual(own.Key))
            {
                return own.Value is null ? null : parser.ParseFrom(own.Value);
            }
        }

        return lookup(key) is { } bytes ? parser.ParseFrom(bytes.Span) : null;
    }

    /// <param name="record">Null to delete it.</param>
    public void Store(byte[] key, IMessage? record) => _mutations.Add(new(key, record?.ToByteArray()));

    /// <summary>The throughput mode that is in effect for a table.</summary>
    public ThroughputMode ModeOf(TableDefinition table)
        => CapacityTags.ModeOf(table, Cluster) is var mode and not ThroughputMode.Off
            && CapacityTags.AreSupported(ReadNodes())
            ? mode
            : ThroughputMode.Off;

    public string Account => Cluster.Account;

    /// <summary>Name of this region.</summary>
    public string Region => Cluster.Region;

    private ClusterDefinition Cluster
        => FindCluster() ?? throw new InvariantBrokenException("the cluster is defined");

    public void Define(ClusterDefinition cluster)
        => _mutations.Add(new(CatalogKeys.Cluster.ToArray(), cluster.ToByteArray()));

    public void Store(TableDefinition table)
    {
        if (RequestId != 0)
        {
            table.ChangedBy = RequestId;
        }

        _mutations.Add(new(CatalogKeys.Table(table.Account, table.Name), table.ToByteArray()));
    }

    public void Remove(TableDefinition table)
        => _mutations.Add(new(CatalogKeys.Table(table.Account, table.Name), null));

    public void Store(StreamDefinition stream)
        => _mutations.Add(new(
            CatalogKeys.Stream(stream.Account, stream.TableName, stream.Label), stream.ToByteArray()));

    public void Remove(StreamDefinition stream)
        => _mutations.Add(new(CatalogKeys.Stream(stream.Account, stream.TableName, stream.Label), null));

    public void Store(CatalogCounters counters)
    {
        _counters = counters.Clone();
        _mutations.Add(new(CatalogKeys.Counters.ToArray(), counters.ToByteArray()));
    }

    /// <summary>All nodes, in place of those that were read.</summary>
    public void Store(IEnumerable<NodeDefinition> nodes)
        => _mutations.Add(new(CatalogKeys.Nodes.ToArray(), new NodeDefinitions { Nodes = { nodes } }.ToByteArray()));

    /// <summary>All regions, in place of those that were read.</summary>
    public void Store(IEnumerable<RegionDefinition> regions)
        => _mutations.Add(new(
            CatalogKeys.Regions.ToArray(), new RegionDefinitions { Regions = { regions } }.ToByteArray()));

    /// <summary>All of them, in place of those that were read.</summary>
    public void StoreAbsent(IEnumerable<TableDefinition> tables)
        => _mutations.Add(new(
            CatalogKeys.AbsentTables.ToArray(), new AbsentTables { Tables = { tables } }.ToByteArray()));

    /// <summary>In place of those that were read, with the next revision.</summary>
    public void Store(Identities identities)
    {
        CatalogCounters counters = ReadCounters();
        identities.Revision = ++counters.IdentityRevision;
        Store(counters);
        _mutations.Add(new(CatalogKeys.Identities.ToArray(), identities.ToByteArray()));
    }

    /// <param name="record">Null to delete it.</param>
    public void Store(AccessKind kind, string name, AccessRecord? record)
        => _mutations.Add(new(CatalogKeys.Access(kind, name), record?.ToByteArray()));

    public void Store(RecoveryState state) => _mutations.Add(new(CatalogKeys.Recovery.ToArray(), state.ToByteArray()));

    public void Store(Job job) => _mutations.Add(new(CatalogKeys.Job(job.Id), job.ToByteArray()));

    public void Remove(Job job) => _mutations.Add(new(CatalogKeys.Job(job.Id), null));

    public void Store(ImportJob job) => _mutations.Add(new(CatalogKeys.ImportJob(job.Id), job.ToByteArray()));

    public void Remove(ImportJob job) => _mutations.Add(new(CatalogKeys.ImportJob(job.Id), null));

    public void Store(GroupPlacement placement)
        => _mutations.Add(new(CatalogKeys.Placement(placement.Group), placement.ToByteArray()));
}
