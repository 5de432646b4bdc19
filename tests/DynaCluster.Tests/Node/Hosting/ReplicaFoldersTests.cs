using System.Net;
using System.Text;
using DynaCluster.Consensus;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Logs;
using DynaCluster.Consensus.Ports;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Node.Hosting;
using DynaCluster.Node.Sequencing;
using DynaCluster.Simulation.Disks;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Tests.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace DynaCluster.Tests.Node.Hosting;

/// <summary>A replica's state that comes from another node, on real stores, with crashes between the steps.</summary>
public sealed class ReplicaFoldersTests : IAsyncLifetime
{
    private const uint Group = 7;

    private static readonly Guid s_cluster = new(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11);
    private static readonly ReplicaIdentity s_leader = new(s_cluster, Group, 1);
    private static readonly ReplicaIdentity s_learner = new(s_cluster, Group, 2);

    private readonly TemporaryFolder _folder = new();
    private readonly RocksResources _resources = new(32 * 1024 * 1024, 32 * 1024 * 1024);
    private readonly PeerLinks _links = new(s_cluster, 1, TimeProvider.System, NullLogger.Instance);
    private OpenReplica _leader = null!; // set by InitializeAsync
    private SnapshotStore _shelf = null!; // set by InitializeAsync
    private NodePort _port = null!; // set by InitializeAsync
    private readonly SimulatedSpace _space = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string LearnerRoot => _folder["learner"];

    public async ValueTask InitializeAsync()
    {
        _leader = await OpenAsync(_folder["leader"], s_leader);
        await _leader.Log.IncrementTermAsync(1);
        _leader.Log.BeginLeadership(_leader.Log.Term);
        _shelf = new SnapshotStore(
            s_cluster, _folder["shelf"], TimeProvider.System, new TransferThrottle(long.MaxValue, TimeProvider.System));
        _shelf.Register(Group, new SnapshotOrigin(_leader.Log, _leader.State.Checkpoint)
        {
            IsDamaged = static () => false,
            Suspect = static () => { },
        });
        _port = await NodePort.OpenAsync(
            new IPEndPoint(IPAddress.Loopback, 0), _links, NullLoggerFactory.Instance, _shelf);
        await WriteAsync("first", "1");
    }

    public async ValueTask DisposeAsync()
    {
        await _port.DisposeAsync();
        await _links.DisposeAsync();
        _shelf.Dispose();
        await _leader.DisposeAsync();
        _resources.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_new_replica_gets_state_and_log_of_the_leader()
    {
        await InstallAsync();
        await WriteAsync("second", "2");
        await using OpenReplica learner = await OpenAsync(LearnerRoot, s_learner);
        Assert.Equal(CatchUpOutcome.CaughtUp, await CatchUpAsync(learner));
        Assert.Equal(("1", "2"), (learner.Read("first"), learner.Read("second")));
    }

    [Fact]
    public async Task A_replica_that_fell_behind_gets_a_newer_state()
    {
        await InstallAsync();
        await WriteAsync("second", "2");
        await InstallAsync();
        await using OpenReplica learner = await OpenAsync(LearnerRoot, s_learner);
        Assert.Equal("2", learner.Read("second"));
        Assert.Equal(["7.2"], Folders());
    }

    [Fact]
    public async Task A_store_can_close_after_a_verification_has_given_up_waiting_for_an_index()
    {
        await InstallAsync();
        OpenReplica learner = await OpenAsync(LearnerRoot, s_learner);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => learner.State.TakeSnapshotAsync(learner.State.AppliedIndex + 1, new CancellationToken(true)));
        await WriteAsync("second", "2");
        await CatchUpAsync(learner);
        Assert.Null(await Record.ExceptionAsync(() => learner.DisposeAsync().AsTask()));
    }

    [Fact]
    public async Task HazardE30_A_snapshot_that_does_not_fit_is_not_fetched()
    {
        _space.Free = 200;
        Assert.Contains("Free some", (await Assert.ThrowsAsync<SnapshotException>(InstallAsync)).Message);
        Assert.Empty(Folders());
    }

    [Fact]
    public async Task A_crash_before_the_switch_leaves_the_old_state()
    {
        await InstallAsync();
        string groups = Path.Combine(LearnerRoot, "groups");
        TemporaryFolder.Copy(Path.Combine(groups, "7.1"), Path.Combine(groups, "7.2"));
        TemporaryFolder.Copy(Path.Combine(groups, "7.1"), Path.Combine(groups, "7.3.incoming"));
        await using OpenReplica learner = await OpenAsync(LearnerRoot, s_learner);
        Assert.Equal("1", learner.Read("first"));
        Assert.Equal(["7.1"], Folders());
    }

    [Fact]
    public async Task A_crash_behind_the_switch_leaves_the_new_state()
    {
        await InstallAsync();
        TemporaryFolder.Copy(Path.Combine(LearnerRoot, "groups/7.1"), _folder["old"]);
        await WriteAsync("second", "2");
        await InstallAsync();
        TemporaryFolder.Copy(_folder["old"], Path.Combine(LearnerRoot, "groups/7.1"));
        await using OpenReplica learner = await OpenAsync(LearnerRoot, s_learner);
        Assert.Equal("2", learner.Read("second"));
        Assert.Equal(["7.2"], Folders());
    }

    [Fact]
    public async Task An_install_that_fails_changes_nothing()
    {
        await InstallAsync();
        await _port.DisposeAsync();
        await Assert.ThrowsAsync<SnapshotException>(InstallAsync);
        await using OpenReplica learner = await OpenAsync(LearnerRoot, s_learner);
        Assert.Equal("1", learner.Read("first"));
    }

    [Fact]
    public async Task Hazard04_a_replica_that_ran_here_does_not_begin_anew_when_the_nodes_log_is_gone()
    {
        await InstallAsync();
        Directory.CreateDirectory(Path.Combine(LearnerRoot, "groups/7.1/engine")); // what a started replica leaves
        Directory.Delete(Path.Combine(LearnerRoot, "raftlog"), recursive: true);
        await Assert.ThrowsAsync<LogStoreException>(() => OpenAsync(LearnerRoot, s_learner));
    }

    [Fact]
    public async Task A_retired_replica_leaves_only_the_directories_of_other_groups()
    {
        await InstallAsync();
        Directory.CreateDirectory(Path.Combine(LearnerRoot, "groups/70"));

        await ChangeFoldersAsync(static folders => folders.RetireAsync(s_learner));

        Assert.Equal(["70"], Folders());
    }

    [Fact]
    public async Task Discarding_a_fetched_state_leaves_the_current_one()
    {
        await InstallAsync();
        using SnapshotClient client = Client();

        await ChangeFoldersAsync(
            async folders => folders.Discard(await folders.FetchAsync(s_learner, client, null, Token)));

        Assert.Equal(["7.1"], Folders());
    }

    [Fact]
    public async Task A_rebuilt_store_replaces_the_old_one()
    {
        await InstallAsync();
        using StateSnapshot moment = await _leader.State.TakeSnapshotAsync(0, Token);

        await ChangeFoldersAsync(async folders => Assert.True(await RebuildAsync(folders, moment)));

        Assert.Equal(["7.2"], Folders());
        await using OpenReplica learner = await OpenAsync(LearnerRoot, s_learner);
        Assert.Equal("1", learner.Read("first"));
    }

    [Fact]
    public async Task A_rebuilt_store_that_is_older_than_the_start_of_the_log_is_deleted()
    {
        using StateSnapshot moment = await _leader.State.TakeSnapshotAsync(0, Token);
        await WriteAsync("second", "2");
        await InstallAsync();

        await ChangeFoldersAsync(async folders => Assert.False(await RebuildAsync(folders, moment)));

        Assert.Equal(["7.1"], Folders());
    }

    [Fact]
    public async Task A_split_that_is_applied_again_does_not_replace_the_state_of_its_child()
    {
        await InstallAsync();
        ChildReplica child = new(
            s_learner, new LogStart(new LogPosition(1, 1), new Membership(s_learner.Replica)), _leader.State, default);

        await ChangeFoldersAsync(async folders => Assert.False(await folders.CreateChildAsync(child)));

        Assert.Equal(["7.1"], Folders());
    }

    private static Task<bool> RebuildAsync(ReplicaFolders folders, StateSnapshot moment)
        => folders.TrySwitchAsync(Group, folders.Copy(s_learner, moment, static _ => { }), moment.AppliedIndex);

    private string?[] Folders()
        => [.. Directory.EnumerateDirectories(Path.Combine(LearnerRoot, "groups")).Select(Path.GetFileName).Order()];

    private Task InstallAsync() => ChangeFoldersAsync(async folders =>
    {
        using SnapshotClient client = Client();
        await folders.InstallAsync(s_learner, await folders.FetchAsync(s_learner, client, null, Token));
    });

    private async Task ChangeFoldersAsync(Func<ReplicaFolders, Task> change)
    {
        using SegmentLogStore store = SegmentLogStore.Open(Path.Combine(LearnerRoot, "raftlog"));
        NodeLog node = new(store, static (_, cause) => throw cause);
        using NodeLogThread thread = new(node);
        await change(FoldersOf(LearnerRoot, node));
    }

    private SnapshotClient Client()
        => new(s_cluster, new NodeAddress("127.0.0.1", _port.EndPoint.Port), TimeProvider.System)
        {
            Space = _space,
        };

    private async Task<CatchUpOutcome> CatchUpAsync(OpenReplica learner)
    {
        using SnapshotClient client = Client();
        CatchUpOutcome outcome = (await LogCatchUp.StepAsync(learner.Log, client, Token)).Outcome;
        await learner.Log.WaitForAppliedAsync(learner.Log.CommitIndex, Token);
        return outcome;
    }

    private async Task WriteAsync(string key, string value)
    {
        using EntryWriter writer = new();
        if (_leader.State.Meta.Epoch == 0)
        {
            writer.BeginBarrier();
            await AppendAsync(writer.Finish(new EntryHeader(1, 0, 1, 1)));
        }

        writer.BeginEffects();
        writer.Put(ColumnFamily.Items, Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value));
        GroupMeta meta = _leader.State.Meta;
        var header = new EntryHeader(meta.Epoch, meta.LastEffectIndex, meta.HighestCommittedAt + 1, 1);
        await AppendAsync(writer.Finish(header));
    }

    private async Task AppendAsync(byte[] entry)
    {
        LogPosition place = _leader.Log.TryAppend(_leader.Log.Term, _leader.LastAppended, entry)!.Value; // it leads
        _leader.LastAppended = place.Index;
        await _leader.Log.WaitForAppliedAsync(place.Index, Token);
    }

    private ReplicaFolders FoldersOf(string root, NodeLog node)
        => new(Path.Combine(root, "groups"), node, _resources, TimeProvider.System);

    private async Task<OpenReplica> OpenAsync(string root, ReplicaIdentity identity)
    {
        SegmentLogStore store = SegmentLogStore.Open(Path.Combine(root, "raftlog"));
        NodeLog node = new(store, static (_, cause) => throw cause);
        NodeLogThread thread = new(node);
        try
        {
            ReplicaFolders folders = FoldersOf(root, node);
            folders.Sweep(Group);
            PartitionState state = new(
                Group, RocksEngine.Open(_resources, folders.Current(Group), ReplicaFolders.OwnerOf(identity)),
                TimeProvider.System, faults: null);
            GroupState applied = new(state, new EntriesInFlight(), static () => { }) { Runs = null, Condition = null };
            GroupLog log = await GroupLog.OpenAsync(node, identity, new Membership(s_leader.Replica), applied);
            return new OpenReplica(store, thread, state, log);
        }
        catch
        {
            thread.Dispose();
            store.Dispose();
            throw;
        }
    }

    private sealed class OpenReplica(SegmentLogStore store, NodeLogThread thread, PartitionState state, GroupLog log)
        : IAsyncDisposable
    {
        public PartitionState State => state;

        public GroupLog Log => log;

        public long LastAppended { get; set; }

        public string? Read(string key)
            => state.Get(ColumnFamily.Items, Encoding.UTF8.GetBytes(key)) is { } value
                ? Encoding.UTF8.GetString(value)
                : null;

        public async ValueTask DisposeAsync()
        {
            await log.DisposeAsync();
            thread.Dispose();
            store.Dispose();
            state.Dispose();
        }
    }
}
