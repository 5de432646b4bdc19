using DynaCluster.Consensus.Loops;
using DynaCluster.Protocol.Channels;
using DynaCluster.Protocol.Security;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Consensus.Links;

/// <summary>
/// A node's links to the other nodes. One stream per ordered pair of nodes carries the Raft frames of all groups:
/// requests in one direction, responses in the other. A link connects on first use and reconnects as long as the peer
/// directory lists the node.
/// </summary>
public sealed class PeerLinks : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly GroupInboxes _groups;
    private readonly Dictionary<ulong, InboundLink> _inbound = [];
    private readonly Dictionary<NodeAddress, PeerLink> _links = [];
    private readonly List<Task> _ending = [];
    private readonly LinkScope _scope;
    private readonly PeerConnect? _connect;
    private ulong _opened;
    private bool _stopped;

    /// <param name="node">This node's id, which is sent to the peers. It is unique in the cluster.</param>
    public PeerLinks(Guid cluster, ulong node, TimeProvider time, ILogger log, NodeCertificates? certificates = null)
        : this(cluster, node, time, log, connect: null)
        => Certificates = certificates;

    /// <param name="connect">Replaces the network, unless it is null.</param>
    internal PeerLinks(Guid cluster, ulong node, TimeProvider time, ILogger log, PeerConnect? connect)
    {
        Node = node;
        _connect = connect;
        _scope = new LinkScope { Cluster = cluster, Time = time, Log = log };
        _groups = new GroupInboxes(log);
        Directory.Changed += CloseUnlistedLinks;
    }

    public Guid Cluster => _scope.Cluster;

    public ulong Node { get; }

    /// <summary>The certificates for incoming and outgoing links, or null for plaintext.</summary>
    public NodeCertificates? Certificates { get; }

    /// <summary>The run of this process, which the peers must have met.</summary>
    public ulong Run { get; init; }

    public PeerDirectory Directory { get; } = new();

    public LinkCounters Counters => _scope.Counters;

    /// <summary>Whether this node opens and accepts direct links. If not, it uses gRPC.</summary>
    internal bool IsDirect { get; init; } = OperatingSystem.IsLinux();

    internal LinkGreeting Greeting => new(Cluster, Node, Run);

    internal RetainedBytes Retained => _scope.Retained;

    /// <summary>Counts the connected links that this node has opened, either the direct ones or the others.</summary>
    public int CountLinks(bool direct)
    {
        lock (_gate)
        {
            return _links.Values.Count(link => link.IsDirect == direct);
        }
    }

    /// <summary>
    /// Starts dispatching the frames for this replica to the receiver. A node runs at most one replica of each group.
    /// </summary>
    public void Register(uint group, ulong replica, FrameReceiver receiver) => _groups.Open(group, replica, receiver);

    /// <summary>Starts rejecting the group's frames, and waits for the running handlers to finish.</summary>
    public ValueTask UnregisterAsync(uint group) => _groups.CloseAsync(group);

    /// <summary>
    /// Sends one frame and waits for its response. The call ends immediately as unavailable if the peer is known to be
    /// unreachable, the connection breaks, or a queue is full. Frames sent one after another to one replica arrive in
    /// that order or not at all.
    /// </summary>
    /// <param name="token">Cancels the wait with an OperationCanceledException. The peer may still handle the
    /// frame.</param>
    /// <returns>A task that must be awaited exactly once. Only then is the call's slot reused.</returns>
    public ValueTask<PeerReply> CallAsync<TBody>(
        FrameRoute route, FrameKind kind, TBody body, TimeSpan timeout, CancellationToken token)
        where TBody : IFrameBody
        => LinkTo(route.Receiver) is { } link
            ? link.CallAsync(route, kind, body, timeout, token)
            : ValueTask.FromResult(PeerReply.Unavailable);

    /// <summary>Sends a frame that gets no response, in order with the calls. It may be lost.</summary>
    public void Notify<TBody>(FrameRoute route, FrameKind kind, TBody body)
        where TBody : IFrameBody
        => LinkTo(route.Receiver)?.Notify(route, kind, body);

    /// <summary>
    /// Asks the receiver to confirm that its term is not higher than the sender's. The requests of all groups to one
    /// node share a frame. Only <see cref="CallOutcome.Answered"/> is a confirmation. The caller's continuation runs on
    /// the link's receive loop and must not block it.
    /// </summary>
    /// <inheritdoc cref="CallAsync"/>
    public ValueTask<PeerReply> ConfirmAsync(FrameRoute route, long term, TimeSpan timeout, CancellationToken token)
        => LinkTo(route.Receiver) is { } link
            ? link.ConfirmAsync(route, term, timeout, token)
            : ValueTask.FromResult(PeerReply.Unavailable);

    /// <summary>Closes all links and all group inboxes. The node port must be closed first.</summary>
    public async ValueTask DisposeAsync()
    {
        Directory.Changed -= CloseUnlistedLinks;
        List<Task> ending;
        lock (_gate)
        {
            _stopped = true;
            Close([.. _links.Keys]);
            ending = [.. _ending];
        }

        await Task.WhenAll(ending);
        await _groups.CloseAllAsync();
    }

    /// <summary>Serves a stream that another node opened, after closing any earlier stream from that node.</summary>
    /// <exception cref="FrameException">The node sent an unreadable frame.</exception>
    /// <param name="accept">Tells the node that it is connected. Only then may it open its next stream.</param>
    internal async Task ServeAsync(PeerConnection connection, Func<Task> accept, CancellationToken token)
    {
        InboundLink link = new(_scope, _groups);
        InboundLink? earlier;
        lock (_gate)
        {
            earlier = _inbound.GetValueOrDefault(connection.Node);
            _inbound[connection.Node] = link;
        }

        try
        {
            if (earlier is not null)
            {
                _scope.Log.PeerStreamReplaced(connection.Node);
                await earlier.CloseAsync();
            }

            RetryPausedLinks();
            await link.RunAsync(connection, accept, token);
        }
        finally
        {
            lock (_gate)
            {
                if (_inbound.GetValueOrDefault(connection.Node) == link)
                {
                    _inbound.Remove(connection.Node);
                }
            }
        }
    }

    private PeerLink? LinkTo(ulong replica)
        => Directory.FindEntry(replica) is { } entry ? entry.Link ?? OpenLink(entry) : null;

    private PeerLink? OpenLink(PeerEntry entry)
    {
        lock (_gate)
        {
            if (!_links.TryGetValue(entry.Address, out PeerLink? link) && !_stopped && Directory.Names(entry.Address))
            {
                // The seed differs by node, so nodes that lost the same peer retry at different times.
                Random random = new(unchecked((int)Node));
                link = new PeerLink(_scope, entry.Address, _connect ?? CreateConnector(), random);
                _links.Add(entry.Address, link);
                link.Start();
            }

            entry.Link = link;
            return link;
        }
    }

    private PeerConnect CreateConnector()
    {
        ChannelTls? tls = ChannelTls.BetweenNodes(Certificates);
        PeerConnect grpc = new GrpcPeers(Cluster, Node, tls, Run).ConnectAsync;
        return IsDirect && RaftLoop.For(_opened++) is { } loop
            ? new DirectPeer(Greeting, tls, loop, grpc).ConnectAsync
            : grpc;
    }

    private void CloseUnlistedLinks()
    {
        lock (_gate)
        {
            Close([.. _links.Keys.Where(address => !Directory.Names(address))]);
        }
    }

    private void Close(List<NodeAddress> addresses)
    {
        _ending.RemoveAll(ended => ended.IsCompleted);
        foreach (NodeAddress address in addresses)
        {
            if (_links.Remove(address, out PeerLink? link))
            {
                _ending.Add(link.DisposeAsync().AsTask());
            }
        }
    }

    private void RetryPausedLinks()
    {
        lock (_gate)
        {
            foreach (PeerLink link in _links.Values)
            {
                link.Hear();
            }
        }
    }
}
