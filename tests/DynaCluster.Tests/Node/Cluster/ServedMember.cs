using System.Collections.Concurrent;
using System.Net;
using DynaCluster.Consensus.Ports;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Control;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Disks;
using DynaCluster.Tests.Routing.Links;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Node.Cluster;

/// <summary>A member of a cluster on a real node port, which says of itself and its catalog what the test wants.
/// </summary>
internal sealed class ServedMember : IAsyncDisposable
{
    public static readonly Guid Cluster = new("00000000-0000-0000-0000-0000000000c7");

    private readonly CancellationTokenSource _closing = new();
    private NodePort? _port;
    private ulong _node;

    public CatalogView View { get; } = new();

    public ScriptedGroups Groups { get; } = new();

    /// <summary>Its replica of the catalog hears of a leader.</summary>
    public bool IsFresh { get; set; } = true;

    public SimulatedSpace Space { get; } = new();

    public List<ulong> Unreached { get; } = [];

    public NodeStatus Status { get; set; } = new();

    /// <summary>Called before its status is told.</summary>
    public Action OnStatus { get; set; } = static () => { };

    public Action OnHello { get; set; } = static () => { };

    public Func<DigestRequest, DigestResponse> OnDigest { get; set; } = static _ => new();

    /// <summary>The replicas that it was asked to hand a leadership to.</summary>
    public ConcurrentQueue<ComparisonVerdict> Verdicts { get; } = new();

    public ConcurrentQueue<ulong> Successors { get; } = new();

    private readonly ClusterClients _clients = new(TimeProvider.System);

    public string Address => $"127.0.0.1:{_port!.EndPoint.Port}"; // opened before anybody has it

    public static async Task<ServedMember> OpenAsync(ulong node = 1)
    {
        ServedMember member = new() { _node = node };
        member._port = await NodePort.OpenAsync(
            new IPEndPoint(IPAddress.Loopback, 0),
            NullLoggerFactory.Instance,
            [NodePortService.Of<Service>(member)]);
        return member;
    }

    /// <summary>Their clock stands: a busy machine makes no member count as silent.</summary>
    public static ClusterClients PatientClients() => new(new FakeTimeProvider());

    /// <summary>Its copy of the catalog.</summary>
    public void Show(CatalogSnapshot catalog) => View.Advance(catalog);

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _port!.DisposeAsync(); // opened before anybody has it
        _clients.Dispose();
    }

    /// <summary>Joins and catalog watches are served by the real classes.</summary>
    private sealed class Service(ServedMember member) : DynaCluster.Protocol.Cluster.ClusterBase
    {
        private static ByteString Name => ClusterClient.NameOf(Cluster);

        public override Task<HelloResponse> Hello(HelloRequest request, ServerCallContext context)
        {
            member.OnHello();
            return Task.FromResult(new HelloResponse
            {
                ClusterId = Name,
                Node = member._node,
                Incarnation = ClusterClient.NameOf(Guid.Empty),
                DiskNearlyFull = member.Space.IsNearlyFull,
                DiskLow = member.Space.IsLow,
                Unreached = { member.Unreached },
                ClockUs = (long)(TimeProvider.System.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalMicroseconds,
            });
        }

        public override async Task<JoinResponse> Join(JoinRequest request, ServerCallContext context)
        {
            JoinResponse response = await new NodeAdmission(member.View, member.Groups, member._clients.To)
                .AdmitAsync(request, context.CancellationToken);
            response.ClusterId = response.Node is null ? ByteString.Empty : Name;
            return response;
        }

        public override async Task WatchCatalog(
            CatalogWatchRequest request, IServerStreamWriter<CatalogCopy> copies, ServerCallContext context)
        {
            using CancellationTokenSource ending =
                CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, member._closing.Token);
            CatalogFeed feed = new(member.View, static () => true, () => member.IsFresh, TimeProvider.System);
            await foreach (CatalogCopy copy in feed.ReadAsync(ending.Token))
            {
                await copies.WriteAsync(copy, ending.Token);
            }
        }

        public override Task<NodeStatus> Status(NodeStatusRequest request, ServerCallContext context)
        {
            member.OnStatus();
            return Task.FromResult(member.Status);
        }

        public override Task<TransferResponse> TransferLeadership(TransferRequest request, ServerCallContext context)
        {
            member.Successors.Enqueue(request.Replica);
            return Task.FromResult(new TransferResponse { Transferred = true });
        }

        public override Task<DigestResponse> Digest(DigestRequest request, ServerCallContext context)
            => Task.FromResult(member.OnDigest(request));

        public override Task<VerdictRecorded> RecordVerdict(ComparisonVerdict request, ServerCallContext context)
        {
            member.Verdicts.Enqueue(request);
            return Task.FromResult(new VerdictRecorded());
        }
    }
}
