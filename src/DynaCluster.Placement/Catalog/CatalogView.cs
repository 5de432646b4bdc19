using System.Collections.Frozen;
using System.Collections.Immutable;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Topology;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Placement.Catalog;

/// <summary>
/// A node's observable copy of the catalog: one immutable snapshot, replaced as a whole. It comes from the node's own
/// replica of group 0 or from another node's copy, and never reverts to an older revision.
/// </summary>
public sealed class CatalogView
{
    private readonly Lock _gate = new();
    private volatile CatalogSnapshot _current = CatalogSnapshot.Empty;
    private volatile CatalogSnapshot _stored = CatalogSnapshot.Empty;
    private volatile GroupSplit[] _unrecorded = [];
    private TaskCompletionSource _replaced = NewSignal();

    /// <summary>Also shows the <see cref="UnrecordedSplits"/>, so both halves of a split group can be reached while
    /// the catalog has no leader (hazards E6 and E8).</summary>
    public CatalogSnapshot Current => _current;

    /// <summary>The catalog exactly as it is at its revision.</summary>
    public CatalogSnapshot Stored => _stored;

    /// <summary>The splits that groups have reported and that <see cref="Stored"/> lacks, oldest first.</summary>
    public IReadOnlyList<GroupSplit> UnrecordedSplits => _unrecorded;

    /// <summary>Completes with the next replacement: take it, then look at Current, then await it.</summary>
    public Task Replaced => Volatile.Read(ref _replaced).Task.OnContext();

    /// <returns>False: what is here is as new.</returns>
    public bool Advance(CatalogSnapshot snapshot)
    {
        lock (_gate)
        {
            if (snapshot.Revision <= _current.Revision)
            {
                return false;
            }

            _stored = snapshot;
            _unrecorded = [.. _unrecorded.Where(IsUnrecorded)];
            _current = SplitFacts.Amend(snapshot, _unrecorded);
        }

        Interlocked.Exchange(ref _replaced, NewSignal()).SetResult();
        return true;
    }

    /// <summary>Notes splits that their parents have committed.</summary>
    public void Learn(IEnumerable<GroupSplit> splits)
    {
        lock (_gate)
        {
            GroupSplit[] all = [.. _unrecorded.UnionBy(splits.Where(IsUnrecorded), static split => split.Child)
                .OrderBy(static split => split.RangeEpoch)];
            if (all.Length == _unrecorded.Length)
            {
                return;
            }

            _unrecorded = all;
            _current = SplitFacts.Amend(_stored, all);
        }

        Interlocked.Exchange(ref _replaced, NewSignal()).SetResult();
    }

    /// <summary>Completes when the copy is as new as a revision.</summary>
    public async Task WaitForAsync(long revision, CancellationToken token)
    {
        while (true)
        {
            Task replaced = Replaced;
            if (_current.Revision >= revision)
            {
                return;
            }

            await replaced.WaitAsync(token);
        }
    }

    private bool IsUnrecorded(GroupSplit split) => _stored.Map?.Find(split.Child) is null;

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}

/// <summary>The catalog at one revision.</summary>
public sealed record CatalogSnapshot
{
    public static CatalogSnapshot Empty { get; } = new() { Cluster = new ClusterDefinition(), Revision = 0 };

    /// <summary>Grows with every applied change; orders watches only.</summary>
    public required long Revision { get; init; }

    public required ClusterDefinition Cluster { get; init; }

    /// <summary>Null before the cluster is defined.</summary>
    public PartitionMap? Map { get; init; }

    public CatalogTables Tables { get; init; } = CatalogTables.Empty;

    /// <summary>All nodes that there ever were, by id. Shared, like placements: never change them.</summary>
    public FrozenDictionary<ulong, NodeDefinition> Nodes { get; init; } = FrozenDictionary<ulong, NodeDefinition>.Empty;

    /// <summary>By group, the catalog's own (0) among them.</summary>
    public FrozenDictionary<uint, GroupPlacement> Placements { get; init; }
        = FrozenDictionary<uint, GroupPlacement>.Empty;

    /// <summary>Where replicas are, the leaving ones too.</summary>
    public FrozenDictionary<ulong, ulong> NodesByReplica { get; init; } = FrozenDictionary<ulong, ulong>.Empty;

    /// <summary>The newest replica id that was issued: who knows it knows whether an older replica is wanted.</summary>
    public ulong LastReplicaId { get; init; }

    /// <summary>All streams that can be read, also of tables that are gone; ascending by table name and label (one
    /// account). Shared: never change them.</summary>
    public IReadOnlyList<StreamDefinition> Streams { get; init; } = [];

    /// <summary>The regions that this one was introduced to, ascending by name. Shared: never change them.</summary>
    public IReadOnlyList<RegionDefinition> Regions { get; init; } = [];

    /// <inheritdoc cref="CatalogTables.Global"/>
    public ImmutableDictionary<ByteString, TableEntry> GlobalTables => Tables.Global;

    /// <summary>Global tables that this region has no replica of, though others may think so: they are to be told like
    /// of all others. Only name and global are set. Shared: never change them.</summary>
    public IReadOnlyList<TableDefinition> AbsentTables { get; init; } = [];

    /// <summary>The latest imports, ascending by id. Shared: never change them.</summary>
    public IReadOnlyList<ImportJob> Imports { get; init; } = [];

    /// <summary>The state of the archive. It is shared and must not be modified.</summary>
    public RecoveryState Recovery { get; init; } = new();

    /// <summary>The open jobs, oldest first. They are shared and must not be modified. Only the catalog's leader lists
    /// the jobs that have ended, such as available backups.</summary>
    public IReadOnlyList<Job> Jobs { get; init; } = [];

    /// <summary>Null if the snapshot is another node's copy.</summary>
    public JobChanges? EndedJobs { get; init; }

    /// <summary>Users and their keys. Shared: never change them.</summary>
    public Identities Identities { get; init; } = new();

    public AccessRecords Access { get; init; } = AccessRecords.Empty;

    /// <summary>No node can run a version below <see cref="FeatureLevels.Safeguards"/> any more.</summary>
    public bool HasSafeguards => Cluster.UsedLevel >= FeatureLevels.Safeguards;

    /// <summary>Another region has seen a later state of this one, so global tables are stopped.</summary>
    public bool IsRolledBack => Cluster.RegionStanding is { Witness.Length: > 0 };

    /// <summary>The throughput mode that is in effect for a table.</summary>
    public ThroughputMode ModeOf(TableDefinition table) => CapacityTags.ModeOf(table, Cluster);

    /// <summary>Null: there is none (any more).</summary>
    public StreamDefinition? FindStream(string tableName, string label)
    {
        for ((int low, int high) = (0, Streams.Count); low < high;)
        {
            int middle = (low + high) / 2;
            int order = CatalogSnapshots.Compare(Streams[middle], tableName, label);
            if (order == 0)
            {
                return Streams[middle];
            }

            (low, high) = order < 0 ? (middle + 1, high) : (low, middle);
        }

        return null;
    }

    /// <summary>Does not find the <see cref="SystemTables"/>.</summary>
    public TableEntry? Find(ReadOnlySpan<char> name) => name is SystemTables.AttributeLists ? null : Tables.Find(name);

    public TableEntry? Find(uint id) => Tables.Find(id);
}
