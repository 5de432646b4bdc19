using System.Net;
using System.Net.Sockets;
using DynaCluster.Cli.Security;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Loops;
using DynaCluster.Consensus.Ports;
using DynaCluster.Model;
using DynaCluster.Processes;
using DynaCluster.Protocol.Channels;
using DynaCluster.Protocol.Security;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Consensus.Links;

/// <summary>How direct links begin and end. <see cref="PeerLinksTests"/> has the calls over them.</summary>
public sealed class DirectLinkTests : IAsyncDisposable
{
    private const string Region = "us-east-1";

    private static readonly LinkGreeting s_caller = new(LinkNode.Cluster, Node: 1, Run: 77);

    private readonly TemporaryFolder _folder = new();
    private readonly Stack<IAsyncDisposable> _open = [];
    private readonly LinkLog _log = new(2);
    private Func<HttpContext, RequestDelegate, Task> _gate = static (call, next) => next(call);
    private Task _disconnected = Task.CompletedTask;

    public DirectLinkTests() => Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux has direct links.");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        while (_open.TryPop(out IAsyncDisposable? one))
        {
            await one.DisposeAsync();
        }

        _folder.Dispose();

        // gRPC logs the end of every stream that its caller aborts.
        Assert.DoesNotContain(_log.Events, static one => one.HasFault && one.Event != "ErrorReadingMessage");
    }

    [Theory]
    [InlineData(true, true, false)]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(true, false, true)]
    [InlineData(false, true, false)]
    [InlineData(false, true, true)]
    public async Task HazardL12_A_link_is_direct_only_if_both_ends_support_it(bool caller, bool callee, bool tls)
    {
        using NodeCertificates? own = tls ? Issue("own") : null;
        PeerLinks links = await CallAsync(await ListenAsync(own, callee), own, caller, bytes: 3_000_000);
        Assert.Equal(1, links.CountLinks(direct: caller && callee));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Links_stay_direct_while_a_cluster_turns_TLS_on(bool isCallerFirst)
    {
        using NodeCertificates strict = Issue("own"), own = new(Region, strict.Current) { AllowsClearText = true };
        PeerLinks links = await CallAsync(await ListenAsync(isCallerFirst ? null : own), isCallerFirst ? own : null);
        Assert.Equal(1, links.CountLinks(direct: true));
    }

    [Fact]
    public async Task A_link_that_was_rejected_only_at_first_still_becomes_direct()
    {
        int calls = 0;
        _gate = (call, next) => Interlocked.Increment(ref calls) == 1 ? Task.CompletedTask : next(call);
        PeerConnect grpc = new GrpcPeers(s_caller.Cluster, 1, null, s_caller.Run).ConnectAsync;
        PeerConnection connection =
            await new DirectPeer(s_caller, null, RaftLoop.For(0)!, grpc).ConnectAsync(await ListenAsync(), Token);
        connection.Abort();
        Assert.Equal((3, true), (calls, connection.Loop is not null));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_link_stays_on_gRPC_only_after_two_direct_attempts_have_run_out_of_time(bool isLateAgain)
    {
        int calls = 0;
        _gate = (call, next) => Interlocked.Increment(ref calls) == 1 ? Task.CompletedTask : next(call);
        NodeAddress node = await ListenAsync();
        PeerConnect grpc = new GrpcPeers(s_caller.Cluster, 1, null, s_caller.Run).ConnectAsync;
        using CancellationTokenSource first = new(), second = new();
        DirectPeer peer = new(s_caller, null, RaftLoop.For(0)!, async (address, token) =>
        {
            PeerConnection stream = await grpc(address, Token);
            await (token == second.Token && isLateAgain ? second : first).CancelAsync();
            return stream;
        });
        await Assert.ThrowsAsync<OperationCanceledException>(() => peer.ConnectAsync(node, first.Token));
        PeerConnection connection = await peer.ConnectAsync(node, second.Token);
        connection.Abort();
        Assert.Equal(isLateAgain, connection.Loop is null);
    }

    [Fact]
    public async Task HazardL8_A_link_needs_the_cluster_and_a_run_that_the_gate_admits()
    {
        _gate = static (call, next) => call.Request.Headers[RunHeader.Name] == "78" ? Task.CompletedTask : next(call);
        NodeAddress node = await ListenAsync();
        Assert.True(await IsAdmittedAsync(node, s_caller));
        Assert.False(await IsAdmittedAsync(node, s_caller with { Run = 78 }));
        Assert.False(await IsAdmittedAsync(node, s_caller with { Cluster = Guid.AllBitsSet }));
    }

    [Fact]
    public async Task HazardL8_Both_ends_need_a_certificate_of_the_cluster()
    {
        using NodeCertificates own = Issue("own"), foreign = Issue("foreign");
        (NodeAddress node, ChannelTls tls) = (await ListenAsync(own), ChannelTls.BetweenNodes(own)!);
        Assert.True(await IsAdmittedAsync(node, s_caller, tls));
        Assert.False(await IsAdmittedAsync(node, s_caller));
        foreach (NodeCertificates? stranger in new[] { null, foreign })
        {
            Assert.False(await IsAdmittedAsync(node, s_caller, tls with { Own = stranger }));
            Assert.False(await IsAdmittedAsync(await ListenAsync(stranger), s_caller, tls));
        }
    }

    [Fact]
    public async Task HazardL8_A_link_ends_when_the_gate_revokes_its_run()
    {
        TaskCompletionSource<HttpContext> admitted = new();
        _gate = (call, next) => admitted.TrySetResult(call) ? next(call) : Task.CompletedTask;
        await CallAsync(await ListenAsync());
        (await admitted.Task).Abort();
        await Phase.InAsync("end", _disconnected);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task HazardL8_A_link_ends_when_either_end_withdraws_the_CA(bool isCaller)
    {
        using NodeCertificates caller = Issue("own"), callee = new(Region, caller.Current), next = Issue("next");
        await CallAsync(await ListenAsync(callee), caller);
        (isCaller ? caller : callee).Replace(next.Current);
        await Phase.InAsync("end", _disconnected);
    }

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public async Task HazardL8_An_idle_link_stays_open_until_its_pings_stop()
    {
        await using PausableProxy proxy = new(await ListenAsync());
        await CallAsync(proxy.Address);
        await Task.Delay(Limits.LinkPingDelay + (2 * Limits.LinkPingDuration), TimeProvider.System, Token); // is idle
        Assert.False(_disconnected.IsCompleted);
        proxy.Pause();
        await Phase.InAsync("end", _disconnected);
    }

    [Theory]
    [InlineData(new byte[] { 255, 255, 255, 255 })]
    [InlineData(new byte[] { 0, 0, 0, 0, 2, 0, 0, 0, 1, 1 })]
    public async Task An_unreadable_message_closes_the_link_and_is_logged(byte[] message)
    {
        using TcpClient client = new();
        await client.ConnectAsync(IPAddress.Loopback, (await ListenAsync()).Port, Token);
        NetworkStream stream = client.GetStream();
        stream.Write(LinkGreeting.Preface(isEncrypted: false));
        await s_caller.WriteAsync(stream, Token);
        await stream.WriteAsync(message, Token);
        await Phase.InAsync("end", stream.CopyToAsync(Stream.Null, Token));
        await _open.Pop().DisposeAsync(); // the port waits for its connections
        Assert.Contains(("PeerStreamRefused", false), _log.Events);
    }

    private static async Task<bool> IsAdmittedAsync(NodeAddress node, LinkGreeting caller, ChannelTls? tls = null)
    {
        FakePeer grpc = new();
        PeerConnection connection =
            await new DirectPeer(caller, tls, RaftLoop.For(0)!, grpc.ConnectAsync).ConnectAsync(node, Token);
        connection.Abort();
        return connection.Loop is not null;
    }

    private async Task<NodeAddress> ListenAsync(NodeCertificates? certificates = null, bool isDirect = true)
    {
        PeerLinks links = Open(2, certificates, isDirect);
        links.Register(LinkPair.Group, LinkPair.Far, new ScriptedReceiver(frame =>
        {
            _disconnected = frame.Disconnected;
            return ScriptedReceiver.Echo(frame);
        }));
        NodePort port = await NodePort.OpenAsync(
            new IPEndPoint(IPAddress.Loopback, 0), links, _log, snapshots: null,
            new NodePortService(static _ => { }, static _ => { }) { Gates = [_gate] });
        _open.Push(port);
        return new NodeAddress("localhost", port.EndPoint.Port);
    }

    /// <summary>The caller's time stands still, so that a busy machine ends no attempt.</summary>
    private async Task<PeerLinks> CallAsync(
        NodeAddress node, NodeCertificates? certificates = null, bool isDirect = true, int bytes = 10)
    {
        PeerLinks links = Open(1, certificates, isDirect);
        links.Directory.Set(LinkPair.Far, node);
        byte[] body = new byte[bytes];
        new Random(1).NextBytes(body);
        using PeerReply reply = await Phase.InAsync("answer", links.CallAsync(
            LinkPair.Route, FrameKind.Vote, new EncodedBody(body), LinkPair.Timeout, Token).AsTask());
        Assert.True(reply.Body.Span.SequenceEqual(body), $"{reply.Outcome}");
        Assert.False(_disconnected.IsCompleted);
        return links;
    }

    private PeerLinks Open(ulong node, NodeCertificates? certificates, bool isDirect)
    {
        PeerLinks links = new(LinkNode.Cluster, node, new FakeTimeProvider(), _log, certificates)
        {
            Run = s_caller.Run,
            IsDirect = isDirect,
        };
        _open.Push(links);
        return links;
    }

    private NodeCertificates Issue(string name)
    {
        (string path, TimeProvider time) = (Path.Combine(_folder.Path, name), TimeProvider.System);
        new CertificateFolder(path, time).Create(Region, ["localhost"], days: 30, null);
        return new NodeCertificates(Region, CertificateFiles.Read(path).Check(Region, time.GetUtcNow()));
    }
}
