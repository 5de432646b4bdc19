using System.Collections.Concurrent;
using System.Net;
using DynaCluster.Consensus;
using DynaCluster.Consensus.Ports;
using DynaCluster.Node.Cluster;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Disks;
using DynaCluster.Tests.Routing.Links;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Node.Cluster;

/// <summary>A member of a cluster on a real node port, which says of itself and its catalog what the test wants.
/// </summary>
internal sealed class ServedMember : IAsyncDisposable
{
    public static readonly Guid Cluster = new("00000000-0000-0000-0000-0000000000c7");

    private NodePort? _port;

    public CatalogView View { get; } = new();

    public ScriptedGroups Groups { get; } = new();

    /// <summary>Its replica of the catalog hears of a leader.</summary>
    public bool IsFresh { get; set; } = true;

    public SimulatedSpace Space { get; } = new();

    public List<ulong> Unreached { get; } = [];

    public NodeStatus Status { get; set; } = new();

    /// <summary>Called before its status is told.</summary>
    public Action OnStatus { get; set; } = static () => { };

    public Func<DigestRequest, DigestResponse> OnDigest { get; set; } = static _ => new();

    /// <summary>The replicas that it was asked to hand a leadership to.</summary>
    public ConcurrentQueue<ComparisonVerdict> Verdicts { get; } = new();

    public ConcurrentQueue<ulong> Successors { get; } = new();

    private readonly ClusterClients _clients = new(TimeProvider.System);

    public string Address => $"127.0.0.1:{_port!.EndPoint.Port}"; // opened before anybody has it

    public static async Task<ServedMember> OpenAsync(ulong node = 1)
    {
        ServedMember member = new();
        member._port = await NodePort.OpenAsync(
            new IPEndPoint(IPAddress.Loopback, 0),
            NullLoggerFactory.Instance,
            [NodePortService.Of<ClusterService>(member.Parts(node))]);
        return member;
    }

    /// <summary>Their clock stands: a busy machine makes no member count as silent.</summary>
    public static ClusterClients PatientClients() => new(new FakeTimeProvider());

    /// <summary>Its copy of the catalog.</summary>
    public void Show(CatalogSnapshot catalog) => View.Advance(catalog);

    public async ValueTask DisposeAsync()
    {
        await _port!.DisposeAsync(); // opened before anybody has it
        _clients.Dispose();
    }

    private ClusterServiceParts Parts(ulong node) => new(new NodeIdentity(Cluster, node, Guid.Empty, 1), View, Groups)
    {
        Meet = static _ => throw new NotSupportedException(),
        HasCatalog = static () => true,
        IsCatalogFresh = () => IsFresh,
        Space = Space,
        Unreached = () => Unreached,
        Time = TimeProvider.System,
        Clients = _clients,
        Status = () =>
        {
            OnStatus();
            return Status;
        },
        RecentMetrics = new(TimeProvider.System),
        TransferAsync = (_, replica, _) =>
        {
            Successors.Enqueue(replica);
            return Task.FromResult<TransferOutcome?>(TransferOutcome.Transferred);
        },
        DigestAsync = (request, _) => Task.FromResult(OnDigest(request)),
        RecordVerdict = Verdicts.Enqueue,
        Describe = static hello => new HelloResponse(hello)
        {
            ClockUs = (long)(TimeProvider.System.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalMicroseconds,
        },
    };
}
