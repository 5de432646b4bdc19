using DynaCluster.Model.Encryption;
using DynaCluster.Model.Errors;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Keys;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Salvage;

/// <summary>Reads the data directories of stopped nodes of one cluster, without changing them. The caller must keep
/// servers from starting on them meanwhile.</summary>
public sealed class StoppedCluster : IDisposable
{
    private const long CacheBytes = 64 * 1024 * 1024;
    private const long WriteBufferBytes = 64 * 1024 * 1024;

    private readonly List<StoppedNode> _nodes = [];
    private readonly List<string> _notes = [];
    private readonly RocksResources _resources;
    private readonly ReplicaSelection _replicas;
    private readonly uint _lastTableId;

    /// <summary>Opens the directories and reads the catalog.</summary>
    /// <param name="scratch">An empty directory for copies. The caller deletes it after disposing of this.</param>
    /// <exception cref="SalvageException">The directories are not different nodes of one cluster.</exception>
    /// <exception cref="MasterKeyException">A directory needs another master key.</exception>
    public StoppedCluster(
        IReadOnlyList<string> folders, string scratch, MasterKeys master, TimeProvider time, CancellationToken token)
    {
        _resources = new RocksResources(CacheBytes, WriteBufferBytes, new NodeKeys(scratch, master));
        _replicas = new ReplicaSelection(scratch, _resources, time, _notes);
        try
        {
            foreach (string folder in folders)
            {
                _nodes.Add(new StoppedNode(folder, Path.Combine(scratch, $"log-{_nodes.Count}"), master, _notes));
                CheckLastNode();
            }

            Add(0, token);
            (CatalogSnapshot? replicated, _lastTableId) = ReadCatalogReplica();
            Catalog = _nodes.Select(static node => node.FindCatalogCopy()).Prepend(replicated)
                .OfType<CatalogSnapshot>().Where(static one => one.Map is not null).MaxBy(static one => one.Revision);
            NoteRollbacks();
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>The latest catalog in a replica or a node's copy; null if there is none.</summary>
    public CatalogSnapshot? Catalog { get; }

    /// <summary>Whether the catalog has every acknowledged change.</summary>
    public bool IsCatalogComplete => CatalogReplica is { IsComplete: true };

    public bool IsEncrypted => _nodes.Exists(static node => node.IsEncrypted)
        || _replicas.Groups.Values.Any(static replica => replica.State.KeyGeneration > 0);

    /// <summary>Sentences about what could not be read, and about tables that are left out or in doubt.</summary>
    public IReadOnlyList<string> Notes => _notes;

    private ReplayedReplica? CatalogReplica => _replicas.Groups.GetValueOrDefault(0u);

    /// <summary>Replays the data groups, and settles their open transactions. Call it once.</summary>
    /// <param name="site">Used only if there is no catalog.</param>
    /// <param name="progress">Called with the number of groups that are done, and of all groups.</param>
    public SalvagedContent ReadData(NodeSite site, Action<int, int> progress, CancellationToken token)
    {
        // A child's id is above its parent's.
        uint[] groups = [.. _nodes.SelectMany(static node => node.Groups).Except([0u]).OrderDescending()];
        foreach ((int done, uint group) in groups.Index())
        {
            progress(done, groups.Length);
            Add(group, token);
        }

        NodeIdentity identity = _nodes[0].Identity;
        ClusterDefinition founding = ClusterDefinitions.Create(
            identity.Cluster, site.Region, site.Account, identity.DataGroups, DateTimeOffset.UnixEpoch);
        CatalogSnapshot catalog = Catalog ?? CatalogSnapshot.Empty with { Cluster = founding };
        List<SalvagedRange> ranges = SalvagedRange.Divide(_replicas.Groups.Values, founding.Groups);
        PartitionState[] states = [.. ranges.Select(static one => one.Replica?.State).OfType<PartitionState>()];

        // A node's copy of the catalog has no counters, but its highest table id was issued too.
        uint lastTableId = catalog.Tables.Select(static table => table.Definition.Id).Append(_lastTableId).Max();
        TableDefinition[] tables = SalvagedTables.Merge(catalog, lastTableId, states, _notes);
        return new SalvagedContent(catalog, tables, ranges, OpenTransactions.Settle(ranges, _notes));
    }

    /// <summary>Exports the catalog's identities. A key whose secret no keyring opens has an empty one.</summary>
    /// <param name="keyring">A file to try in addition to the directories' own keyrings.</param>
    public IdentityExport ExportIdentities(string? keyring)
    {
        Keyring[] keyrings = [.. _nodes.Select(static node => Path.Combine(node.Folder, Keyring.FileName))
            .Append(keyring).OfType<string>().Select(TryOpenKeyring).OfType<Keyring>()];
        return IdentityTransfer.Export(
            Catalog ?? CatalogSnapshot.Empty,
            key => keyrings.Select(one => one.Open(key)).FirstOrDefault(static secret => secret is not null));
    }

    public void Dispose()
    {
        _replicas.Dispose();
        _resources.Dispose();
        _nodes.ForEach(static node => node.Dispose());
    }

    private void Add(uint group, CancellationToken token)
        => _replicas.Add(group, _nodes.Select(node => node.FindReplica(group)).OfType<StoppedReplica>(), token);

    private Keyring? TryOpenKeyring(string path)
    {
        try
        {
            return new Keyring(path, _resources.Keys);
        }
        catch (Exception e) when (e is InvalidDataException or MasterKeyException { IsDamage: true })
        {
            _notes.Add($"The keyring {path} is damaged, and is not used.");
            return null;
        }
    }

    private (CatalogSnapshot? Catalog, uint LastTableId) ReadCatalogReplica()
    {
        if (CatalogReplica is not { } replica)
        {
            return default;
        }

        try
        {
            byte[]? counters = replica.State.Get(ColumnFamily.Catalog, CatalogKeys.Counters);
            return (
                new CatalogSnapshots(replica.State).Build(),
                CatalogCounters.Parser.ParseFrom(counters ?? []).LastTableId);
        }
        catch (StoreException damage) when (damage.Fault == StoreFault.Damaged)
        {
            replica.IsComplete = false;
            _notes.Add($"The catalog in {replica.Origin.StateFolder} is damaged, and is not used.");
            return default;
        }
    }

    private void NoteRollbacks()
    {
        RunHistory[] recorded = [.. _nodes.SelectMany(static node => node.Records)];
        _notes.AddRange(
            from node in _nodes
            where node.IsRolledBack(recorded)
            select $"{node.Folder} is an older copy of node {node.Identity.Node}. The writes that the node "
                + "acknowledged later are missing, unless another of these directories has them.");
        if (Catalog is { IsRolledBack: true })
        {
            _notes.Add("This region is an older copy or a clone, so the later writes of its original are missing.");
        }
    }

    private void CheckLastNode()
    {
        StoppedNode node = _nodes[^1];
        if (node.Identity.Cluster != _nodes[0].Identity.Cluster)
        {
            throw new SalvageException(
                $"{_nodes[0].Folder} and {node.Folder} belong to different clusters. Salvage them separately.");
        }

        if (_nodes.Find(other => other != node && other.Identity.Node == node.Identity.Node) is { } copy)
        {
            throw new SalvageException($"{copy.Folder} and {node.Folder} are both node {node.Identity.Node}, and may "
                + "have conflicting histories. Specify only the newer one.");
        }

        // Equal terms and indexes may name different entries in such logs.
        foreach (StoppedNode other in _nodes.SkipLast(1))
        {
            if (RunRecords.Conflicts(other.Records, node.Records).Select(static one => one.Mine).FirstOrDefault()
                is { } disputed)
            {
                throw new SalvageException($"{other.Folder} and {node.Folder} know different histories of node "
                    + $"{disputed.Node}, which has run again after a rollback or as a copy. Salvage them separately.");
            }
        }
    }
}

/// <summary>What stopped directories contain. It can be read until their <see cref="StoppedCluster"/> is disposed of.
/// </summary>
/// <param name="Tables">They replace those of the catalog.</param>
/// <param name="Ranges">Ascending; together they cover all hashes.</param>
public sealed record SalvagedContent(
    CatalogSnapshot Catalog, IReadOnlyList<TableDefinition> Tables, IReadOnlyList<SalvagedRange> Ranges,
    IReadOnlyList<DiscardedPart> Discarded);
