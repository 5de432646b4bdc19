using System.Collections.Concurrent;
using System.Text;
using DynaCluster.Consensus;
using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Logs;
using DynaCluster.Consensus.Ports;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.CrashHost.Wire;
using DynaCluster.Model;
using DynaCluster.Model.Files;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Hosting;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using Google.Protobuf;
using Microsoft.Extensions.Logging;

namespace DynaCluster.CrashHost.Nodes;

/// <summary>
/// A node on a real disk with a replica of every group, reached by the other nodes over real links, and by clients over
/// <see cref="HostPort"/> in place of the HTTP door. The first replicas' ids follow from group and node; where others
/// come to is told by control lines.
/// </summary>
public sealed partial class HostNode : IAsyncDisposable
{
    private const long MemoryBytes = 256L * 1024 * 1024;

    private static readonly Guid s_cluster = new(0x0c0ffee, 1, 2, [3, 4, 5, 6, 7, 8, 9, 10]);

    private readonly NodeOptions _options;
    private readonly ConcurrentDictionary<uint, RaftGroup> _groups = [];
    private readonly ILoggerFactory _logging = LoggerFactory.Create(
        static logging => logging.AddSimpleConsole().SetMinimumLevel(LogLevel.Warning)
            .AddFilter("DynaCluster.Node", LogLevel.Information));
    private readonly RocksResources _resources = RocksResources.For(MemoryShares.Of(MemoryBytes));
    private readonly BlockingLogStore _store;
    private readonly NodeLog _log;
    private readonly NodeLogThread _thread;
    private readonly PeerLinks _links;
    private readonly HostCluster _cluster;
    private readonly HostPlaces _places;
    private readonly SnapshotStore _shelf;
    private readonly ReplicaFolders _folders;
    private readonly DiskReplicaSupply _supply;
    private readonly NodeHost _host;
    private NodePort? _port;
    private HostPort? _clients;

    private HostNode(NodeOptions options)
    {
        _options = options;
        _store = new BlockingLogStore(SegmentLogStore.Open(Path.Combine(options.Folder, "raftlog"), options.Syncs));
        _log = new NodeLog(_store, ProcessEnd.Now) { UsesLoops = true };
        _thread = new NodeLogThread(_log);
        _links = new PeerLinks(s_cluster, (ulong)options.Node, TimeProvider.System, _logging.CreateLogger<PeerLinks>());
        _cluster = new HostCluster(options.Clients, TimeProvider.System);
        _places = new HostPlaces(options, _links.Directory);
        _shelf = new SnapshotStore(
            s_cluster, Path.Combine(options.Folder, "shelf"), TimeProvider.System,
            new TransferThrottle(options.SnapshotBytesPerSecond, TimeProvider.System));
        _folders = new ReplicaFolders(
            Path.Combine(options.Folder, "groups"), _log, _resources, TimeProvider.System);
        _supply = new DiskReplicaSupply(s_cluster, _links.Directory, _log, _folders, TimeProvider.System)
        {
            Space = FreeSpace.Unlimited,
        };
        _host = Compose();
    }

    /// <summary>The replica of a group on a node: ids are issued by this rule and never again.</summary>
    public static ulong ReplicaOf(uint group, int node, int nodes) => (group * (ulong)nodes) + (ulong)node;

    /// <summary>Opens the folder and both ports; it takes part from <see cref="StartAsync"/> on.</summary>
    public static async Task<HostNode> OpenAsync(NodeOptions options)
    {
        Directory.CreateDirectory(options.Folder);
        HostNode node = new(options);
        node._port = await NodePort.OpenAsync(
            options.Peers[options.Node - 1], node._links, node._logging, node._shelf);
        node._clients = new HostPort(options.Clients[options.Node - 1], node.AnswerAsync);
        return node;
    }

    /// <summary>Completes when the node knows its cluster.</summary>
    public Task StartAsync(CancellationToken token) => _host.StartAsync(token);

    public async ValueTask DisposeAsync()
    {
        _store.Control("release");
        _clients!.Close(); // set by OpenAsync, like the other
        await _host.DisposeAsync();
        await _clients.DisposeAsync(); // after the node: what still waits there is answered by its stop
        await _port!.DisposeAsync();
        await _links.DisposeAsync();
        _supply.Dispose();
        _shelf.Dispose();
        await _cluster.DisposeAsync();
        _thread.Dispose();
        _store.Dispose();
        _resources.Dispose();
        _logging.Dispose();
    }

    private NodeHost Compose() => new(
        new NodeSettings
        {
            ClusterId = s_cluster,
            Region = "us-east-1",
            Account = "000000000000",
            DataGroups = _options.DataGroups,
            Replicas = [.. Enumerable.Range(0, _options.DataGroups + 1)
                .Select(group => FindPlacement((uint)group)).OfType<ReplicaPlacement>()],
        },
        new NodeParts
        {
            Rows = null,
            Cluster = Connect(),
            Storage = new Storage(this),
            Supply = _supply,
            Clock = new(TimeProvider.System, Limits.ClockOffsetMax, Limits.DeletionDelayMax) { IsCompared = false },
            Time = TimeProvider.System,
            Random = new Random(_options.Node),
            Logging = _logging,
            Failed = static fault => ProcessEnd.Now("a part of the node failed", fault),
        });

    /// <summary>What the node has of a group when it starts: what its log knows; else what was told to come here; else,
    /// unless it joins a cluster that others made, a first replica.</summary>
    private ReplicaPlacement? FindPlacement(uint group)
    {
        int nodes = _options.Peers.Count;
        ulong first = ReplicaOf(group, _options.Node, nodes);
        ulong told = _places.NewestOn(group, _options.Node);
        ReplicaIdentity? known = GroupLog.FindIdentity(_store, group);
        if (known is null && told == first && (_options.Joins || GroupLog.IsRetired(_store, group)))
        {
            return null;
        }

        ReplicaIdentity identity = known ?? new ReplicaIdentity(s_cluster, group, told);
        Membership founding = new([.. Enumerable.Range(1, _options.Voters)
            .Select(node => ReplicaOf(group, node, nodes))]);
        return new ReplicaPlacement(identity)
        {
            Others = _places.Others(group),
            Founding = identity.Replica == first ? founding : null,
        };
    }

    private async Task<byte[]> AnswerAsync(HostCall call, ReadOnlyMemory<byte> body) => call switch
    {
        HostCall.Group => await AskGroupAsync(PartitionCall.Parser.ParseFrom(body.Span)),
        HostCall.Cluster => _host.Catalog.Current.Cluster.ToByteArray(),
        HostCall.Control => Encoding.UTF8.GetBytes(await ControlAsync(Encoding.UTF8.GetString(body.Span))),
        _ => throw new FormatException($"unknown call {call}"),
    };

    private async Task<byte[]> AskGroupAsync(PartitionCall call)
    {
        IGroupRequest request = call.Request ?? throw new FormatException($"not a request: {call.CallCase}");
        PartitionAnswer answer = new();
        answer.Set(request, await _host.Partitions.SendAsync(request, CancellationToken.None));
        return answer.ToByteArray();
    }

    private ClusterParts Connect()
    {
        PartitionService own = new(
            new ReplicaTable(new()), new(), TimeProvider.System, _logging.CreateLogger("DynaCluster.Node"),
            static _ => Task.FromResult<IReadOnlyList<Protocol.NodeStatus>>([]));
        ClusterDisks disks = new(0, FreeSpace.Unlimited, new(), TimeProvider.System);
        return new ClusterParts(own, _cluster, disks, Runs: null, new HostVoterPlan(_places, _shelf))
        {
            Unreachable = new(),
        };
    }

    /// <summary>Remembers the logs that it opens, for the control lines.</summary>
    private sealed class Storage(HostNode node) : IReplicaStorage
    {
        private readonly DiskReplicaStorage _disk = new(
            node._folders, new(node._log, node._links, TimeProvider.System, node._shelf) { Fitness = new AlwaysFit() },
            checks: []);

        public IStorageEngine OpenEngine(ReplicaIdentity replica, bool isDamaged)
            => _disk.OpenEngine(replica, isDamaged);

        public IReplicatedLog OpenLog(ReplicaIdentity replica, Membership? founding, ReplicatedState state)
            => node._groups[replica.Group] = (RaftGroup)_disk.OpenLog(replica, founding, state);

        public Task<bool> CreateChildAsync(ChildReplica child) => _disk.CreateChildAsync(child);

        public Task PaceCheckAsync(int bytes, CancellationToken token) => _disk.PaceCheckAsync(bytes, token);
    }

    private sealed class AlwaysFit : ILeaderFitness
    {
        public bool MayLead => true;

        public bool MustStepDown(Membership members) => false;

        public bool PausesFollower(ulong replica) => false;
    }
}
