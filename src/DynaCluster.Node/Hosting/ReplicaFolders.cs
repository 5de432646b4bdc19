using System.Globalization;
using DynaCluster.Consensus;
using DynaCluster.Consensus.Logs;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Files;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Folders;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Hosting;

/// <summary>
/// The directories of a node's replicas under one root. Group 7 starts in <c>7</c>; a snapshot from another replica is
/// downloaded to <c>7.1.incoming</c> and renamed to <c>7.1</c>. The node's log records which directory is current; the
/// others are leftovers.
/// </summary>
public sealed class ReplicaFolders(string root, NodeLog log, RocksResources resources, TimeProvider time)
{
    private const string Incoming = ".incoming";

    /// <summary>They are in the directory <c>set-aside</c> beside the root.</summary>
    public SetAsideStores SetAside { get; } = new(Path.GetFullPath(Path.Combine(root, "..", "set-aside")));

    /// <summary>The groups that have a directory.</summary>
    public IEnumerable<uint> Groups => (Directory.Exists(root) ? Directory.GetDirectories(root) : [])
        .Select(static folder => uint.TryParse(Path.GetFileName(folder).Split('.')[0], out uint group) ? group : 0);

    /// <summary>The directory that holds the group's state.</summary>
    /// <exception cref="LogStoreException">A replica has run on this node, but the node's log has no record of it any
    /// more.</exception>
    public string Current(uint group)
    {
        string name = GroupLog.StateFolder(log.Store, group);
        if (GroupLog.FindIdentity(log.Store, group) is null && !GroupLog.IsRetired(log.Store, group)
            && FoldersOf(group).FirstOrDefault(RaftGroup.RanIn) is { } orphan)
        {
            throw LogStoreException.Damaged($"group {group} has run in {orphan} before, but its log is missing");
        }

        return Path.Combine(root, name.Length > 0 ? name : NameOf(group, 0));
    }

    /// <summary>Deletes the leftovers of interrupted transfers, replaced states and retired replicas.</summary>
    /// <inheritdoc cref="Current"/>
    public void Sweep(uint group)
    {
        string current = GroupLog.IsRetired(log.Store, group) ? "" : Current(group);
        foreach (string folder in FoldersOf(group))
        {
            if (folder != current)
            {
                Directory.Delete(folder, recursive: true);
            }
        }
    }

    /// <summary>Opens the replica's state, or creates it if there is none.</summary>
    /// <exception cref="FolderRefusedException">The message says what to do.</exception>
    /// <inheritdoc cref="Current"/>
    public RocksEngine OpenState(ReplicaIdentity identity) => OpenState(identity, compacts: true);

    /// <inheritdoc cref="OpenState(ReplicaIdentity)"/>
    public RocksEngine OpenState(ReplicaIdentity identity, bool compacts)
    {
        Sweep(identity.Group);
        string folder = Current(identity.Group);
        return !Directory.Exists(folder) && GroupLog.StartIndex(log.Store, identity.Group) > 0
            ? throw FolderRefusedException.Damaged($"The directory {folder} has lost its state: it is missing.")
            : RocksEngine.Open(resources, folder, OwnerOf(identity), compacts);
    }

    /// <summary>
    /// Fetches a snapshot of a group's state from another node, and verifies every block of it. The local replica may
    /// stay open meanwhile.
    /// </summary>
    /// <param name="leader">The client for the node that leads the group.</param>
    /// <exception cref="SnapshotException">The fetch failed. Nothing has changed, and the caller may retry.</exception>
    public async Task<FetchedState> FetchAsync(
        ReplicaIdentity identity,
        SnapshotClient leader,
        IProgress<SnapshotProgress>? progress,
        CancellationToken token)
    {
        uint group = identity.Group;
        Sweep(group);
        Directory.CreateDirectory(root);
        string name = NextName(group);
        string incoming = Path.Combine(root, name + Incoming);
        try
        {
            await leader.FetchStateAsync(group, identity.Replica, incoming, progress, token);
        }
        catch (SnapshotException)
        {
            Sweep(group); // the partial copy may have filled the disk
            throw;
        }

        GroupIdentity owner = OwnerOf(identity);
        try
        {
            StoreKey.Find(incoming, resources.Keys.Master);
        }
        catch (MasterKeyException unknown)
        {
            throw new SnapshotException(unknown.Message);
        }

        LogPosition position;
        try
        {
            position = await Task.Factory.StartNew(
                () => Verify(incoming, owner), CancellationToken.None, TaskCreationOptions.LongRunning,
                TaskScheduler.Default);
        }
        catch (Exception failure) when (
            failure is RocksException or FolderRefusedException or MasterKeyException { IsDamage: true })
        {
            Sweep(group);
            await leader.ReportDamageAsync(group, token);
            throw new SnapshotException(
                $"The snapshot of group {group} failed its verification: {(failure.InnerException ?? failure).Message}",
                failure);
        }

        Membership members = await leader.FetchMembersAsync(group, identity.Replica, position, token);
        return new FetchedState(name, new LogStart(position, members), BytesIn(incoming));
    }

    /// <summary>
    /// Replaces the replica's state, which must not be open, with a fetched one. A crash at any moment leaves either
    /// the old state or the new one.
    /// </summary>
    public async Task InstallAsync(ReplicaIdentity identity, FetchedState state)
    {
        Directory.Move(Path.Combine(root, state.Name + Incoming), Path.Combine(root, state.Name));
        DurableFile.SyncFolder(root);
        await GroupLog.InstallAsync(log, identity, state.Start, state.Name);
        Sweep(identity.Group);
    }

    /// <summary>Links the parent's files into the child's directory, and installs that like a snapshot.</summary>
    /// <returns>False if the node has or had the replica already.</returns>
    public async Task<bool> CreateChildAsync(ChildReplica child)
    {
        if (child.IsKnownTo(log.Store))
        {
            return false;
        }

        string name = NextName(child.Identity.Group);
        await Task.Factory.StartNew(
            () =>
            {
                (string incoming, GroupIdentity owner) = (Path.Combine(root, name + Incoming), OwnerOf(child.Identity));
                Sweep(owner.Group);
                child.Parent.Checkpoint(incoming);
                RocksEngine.Adopt(incoming, owner);
                child.Initialize(RocksEngine.Open(resources, incoming, owner, compacts: false), time);
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await InstallAsync(child.Identity, new FetchedState(name, child.Start, Bytes: 0));
        return true;
    }

    /// <summary>Copies a replica's own state into a new store with new data keys. It blocks.</summary>
    /// <inheritdoc cref="StateSnapshot.CopyTo" path="/param"/>
    /// <returns>The name that the copy's directory has after <see cref="TrySwitchAsync"/>.</returns>
    public string Copy(ReplicaIdentity identity, StateSnapshot moment, Action<int> copied)
    {
        Sweep(identity.Group);
        string name = NextName(identity.Group);
        using RocksEngine copy = RocksEngine.Open(resources, Path.Combine(root, name + Incoming), OwnerOf(identity));
        moment.CopyTo(copy, copied);
        return name;
    }

    /// <summary>
    /// Replaces the replica's state, which must not be open, with a copy, or deletes the copy if it cannot be used. A
    /// crash at any moment leaves either the old state or the new one.
    /// </summary>
    /// <inheritdoc cref="GroupLog.TrySwitchFolderAsync" path="/returns"/>
    public async Task<bool> TrySwitchAsync(uint group, string name, long applied)
    {
        Directory.Move(Path.Combine(root, name + Incoming), Path.Combine(root, name));
        DurableFile.SyncFolder(root);
        bool hasSwitched = await GroupLog.TrySwitchFolderAsync(log, group, applied, name);
        Sweep(group);
        return hasSwitched;
    }

    /// <summary>The directories under a root, without the copies that are still being made.</summary>
    public static IEnumerable<string> CompleteIn(string root)
        => (Directory.Exists(root) ? Directory.GetDirectories(root) : [])
            .Where(static folder => !folder.EndsWith(Incoming, StringComparison.Ordinal));

    /// <summary>The size of the files below a folder. Those that are deleted meanwhile count as empty.</summary>
    public static long BytesIn(string folder) => new DirectoryInfo(folder)
        .EnumerateFiles("*", SearchOption.AllDirectories).Sum(static file => file.Exists ? file.Length : 0);

    /// <summary>Deletes a fetched state that is not needed after all.</summary>
    public void Discard(FetchedState state)
        => Directory.Delete(Path.Combine(root, state.Name + Incoming), recursive: true);

    /// <summary>
    /// Removes a replica permanently; it must not be open. Its log and state are deleted, and its id is never used on
    /// this node again.
    /// </summary>
    public async Task RetireAsync(ReplicaIdentity identity)
    {
        await GroupLog.RetireAsync(log, identity);
        Sweep(identity.Group);
    }

    /// <summary>The identity under which a group directory records the replica that it belongs to.</summary>
    public static GroupIdentity OwnerOf(ReplicaIdentity identity)
        => new(identity.Cluster.ToString("N", CultureInfo.InvariantCulture), identity.Group, identity.Replica);

    private static string NameOf(uint group, int number)
        => number == 0
            ? group.ToString(CultureInfo.InvariantCulture)
            : string.Create(CultureInfo.InvariantCulture, $"{group}.{number}");

    private string NextName(uint group)
    {
        string current = Path.GetFileName(Current(group));
        int point = current.IndexOf('.', StringComparison.Ordinal);
        int number = point < 0 ? 0 : int.Parse(current.AsSpan(point + 1), CultureInfo.InvariantCulture);
        return NameOf(group, number + 1);
    }

    private IEnumerable<string> FoldersOf(uint group)
        => Directory.Exists(root)
            ? Directory.EnumerateDirectories(root).Where(
                folder => Path.GetFileName(folder).Split('.')[0] == NameOf(group, 0)).Order(StringComparer.Ordinal)
            : [];

    /// <returns>The position that the fetched state has applied.</returns>
    private LogPosition Verify(string folder, GroupIdentity owner)
    {
        RocksEngine.Adopt(folder, owner);
        using RocksEngine engine = RocksEngine.Open(resources, folder, owner, compacts: false);
        engine.VerifyAtOnce();
        using var state = new PartitionState(owner.Group, engine, time, faults: null);
        Invariant.That(state.AppliedIndex > 0);
        return new LogPosition(state.AppliedIndex, state.AppliedTerm);
    }
}
