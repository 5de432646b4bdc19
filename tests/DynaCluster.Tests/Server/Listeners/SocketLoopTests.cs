using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Threading.Channels;
using DynaCluster.Consensus.Loops;
using DynaCluster.Consensus.Ports;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Server.Listeners;
using DynaCluster.Server.Listeners.Loops;
using DynaCluster.Tests.Consensus.Links;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Tests.Server.Listeners;

/// <summary>The listener of the HTTP API. By default it responds with its thread and the body's length.</summary>
public sealed class SocketLoopTests : IAsyncDisposable
{
    private readonly X509Certificate2 _certificate =
        new CertificateRequest("CN=test", ECDsa.Create(), HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));

    private readonly CancellationTokenSource _late = new(TimeSpan.FromSeconds(60), TimeProvider.System);
    private readonly LinkLog _log = new(1);
    private readonly List<IDisposable> _open = [];
    private WebApplication? _listener;
    private int _port;

    public async ValueTask DisposeAsync()
    {
        _open.ForEach(one => one.Dispose());
        await HttpHost.StopAsync(_listener);
        _certificate.Dispose();
        _late.Dispose();
        Assert.True(_log.Faults.IsEmpty, string.Join('\n', _log.Faults));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_small_read_runs_on_the_thread_that_received_it(bool tls)
    {
        await ListenAsync();
        await ReachLoopAsync(await ConnectAsync(tls));
    }

    [Theory]
    [InlineData("Scan", 2, "")]
    [InlineData("BatchGetItem", 2, "")]
    [InlineData("PutItem", Limits.InlineRequestBytesMax + 1, "")]
    [InlineData("PutItem", 2, "Content-Encoding: gzip\r\n")]
    public async Task Any_other_request_leaves_that_thread(string operation, int bytes, string headers)
    {
        await ListenAsync();
        Stream client = await ConnectAsync(tls: false);
        for (int round = 0; round < 5; round++)
        {
            await ReachLoopAsync(client);
            byte[] request = Request(operation, bytes, headers);
            await client.WriteAsync(request.AsMemory(..^bytes), _late.Token);
            await PauseAsync();
            Assert.Equal($"pool {bytes}", await CallAsync(client, request[^bytes..]));
        }
    }

    [Fact]
    public async Task After_a_request_that_was_slow_the_next_one_runs_on_the_thread_pool()
    {
        await ListenAsync(async context =>
        {
            await DescribeAsync(context);
            Thread.Sleep(2 * Limits.InlineRequestDuration); // makes the request slow
        });
        Stream client = await ConnectAsync(tls: false);
        for (int round = 0; round < 10; round++)
        {
            Assert.Equal("pool 2", await CallAsync(client, Request("PutItem")));
            await PauseAsync();
            await PauseAsync();
        }
    }

    [Theory]
    [InlineData("nothing", false, true)]
    [InlineData("the disk", false, true)]
    [InlineData("a sequencer", false, false)]
    [InlineData("a sequencer", true, true)]
    public void Only_a_request_that_can_share_work_sends_the_next_one_to_a_busy_pool(
        string waitedFor, bool isPoolIdle, bool staysOnLoop)
    {
        using LoopStream stream = new(new Socket(SocketType.Stream, ProtocolType.Tcp), static () => { });
        stream.WasSlow = false;
        long begun = InlineRequests.BeginRun();
        SocketThreads.WaitsForDisk = waitedFor == "the disk";
        InlineRequests.NoteRun(stream, isSmall: true, isCompleted: waitedFor == "nothing", begun);
        Assert.Equal(staysOnLoop, stream.Notify(Epoll.Readable, mayRunInline: true, isPoolIdle));
    }

    [Fact]
    public async Task Requests_that_ran_on_a_loop_are_counted_for_the_overload_protection()
    {
        await ListenAsync();
        Stream client = await ConnectAsync(tls: false);
        long before = SocketThreads.Requests;
        await ReachLoopAsync(client);
        await ReachLoopAsync(client); // the loop has finished the round of the first one
        Assert.True(SocketThreads.Requests > before);
    }

    [Fact]
    public async Task Requests_that_wait_behind_a_slow_one_move_to_the_thread_pool()
    {
        using ManualResetEventSlim allSent = new();
        await ListenAsync(context =>
        {
            if (context.Request.ContentLength == 3 && SocketThreads.IsCurrent)
            {
                allSent.Wait(_late.Token);
                Thread.Sleep(2 * Limits.SocketLoopRoundDuration); // makes the loop fall behind
            }

            return DescribeAsync(context);
        });
        List<Stream> clients = [];
        while (clients.Count < 4 * Environment.ProcessorCount)
        {
            clients.Add(await ConnectAsync(tls: false));
            await ReachLoopAsync(clients[^1]);
        }

        // On a busy machine, all loops may be behind already. The deadline of the test bounds the repetitions.
        int onLoops;
        do
        {
            allSent.Reset();
            await PauseAsync();
            clients.ForEach(static client => client.Write(Request("GetItem", 3)));
            allSent.Set();
            onLoops = (await Task.WhenAll(clients.Select(ReadResponseAsync))).Count(static one => one == "loop 3");
        }
        while (onLoops == 0);

        // A loop serves one of its clients in the round that waits for the others, and one in the next round.
        Assert.InRange(onLoops, 1, 2 * Environment.ProcessorCount);
    }

    [Fact]
    public async Task A_client_that_is_given_up_gets_a_reset_instead_of_the_rest_of_its_response()
    {
        await ListenAsync(async context =>
        {
            await context.Response.WriteAsync("a");
            context.Abort();
        });
        Stream client = await ConnectAsync(tls: false);
        await client.WriteAsync(Request("Scan"), _late.Token);
        await Assert.ThrowsAsync<IOException>(() => client.CopyToAsync(Stream.Null, _late.Token));
    }

    [Fact]
    public async Task A_malformed_request_gets_its_error_without_a_reset_although_it_is_not_read_to_its_end()
    {
        await ListenAsync();
        Stream client = await ConnectAsync(tls: false);
        await client.WriteAsync(Request("Scan", 20_000, headers: "no colon\r\n"), _late.Token);
        using StreamReader response = new(client);
        Assert.StartsWith("HTTP/1.1 400", await response.ReadToEndAsync(_late.Token), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Bodies_that_exceed_the_sockets_buffers_arrive_whole(bool tls)
    {
        await ListenAsync(async context =>
        {
            byte[] body = new byte[context.Request.ContentLength!.Value];
            await context.Request.Body.ReadExactlyAsync(body);
            context.Response.ContentLength = body.Length;
            await context.Response.Body.WriteAsync(body);
        });
        Stream client = await ConnectAsync(tls);
        byte[] request = Request("BatchWriteItem", 12_000_000);
        new Random(1).GetItems("abcdefgh"u8, request.AsSpan(^12_000_000));
        Assert.True(await CallAsync(client, request) == Encoding.ASCII.GetString(request.AsSpan(^12_000_000)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Requests_that_are_sent_together_with_the_end_of_input_all_get_responses(bool tls)
    {
        await ListenAsync();
        Stream client = await ConnectAsync(tls);
        await ReachLoopAsync(client);
        await client.WriteAsync(Enumerable.Range(0, 200).SelectMany(n => Request("GetItem", n)).ToArray(), _late.Token);
        _open.OfType<Socket>().Single().Shutdown(SocketShutdown.Send);
        for (int n = 0; n < 200; n++)
        {
            Assert.EndsWith($" {n}", await ReadResponseAsync(client), StringComparison.Ordinal);
        }

        Assert.Equal(0, await client.ReadAsync(new byte[1], _late.Token));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_client_that_leaves_during_a_response_ends_the_request(bool tls)
    {
        TaskCompletionSource ended = new();
        await ListenAsync(async context =>
        {
            await context.Response.Body.WriteAsync(new byte[50_000_000]);
            ended.SetResult();
        });
        Stream client = await ConnectAsync(tls);
        await client.WriteAsync(Request("Scan"), _late.Token);
        await client.ReadExactlyAsync(new byte[1], _late.Token);
        Assert.False(ended.Task.IsCompleted);
        _open.OfType<Socket>().Single().Close(timeout: 0);
        await ended.Task.WaitAsync(_late.Token);
    }

    [Fact]
    public async Task A_stop_closes_idle_connections_and_unfinished_handshakes_without_waiting()
    {
        await ListenAsync();
        Stream[] clients = [await ConnectAsync(tls: false), await ConnectAsync(tls: false), await ConnectAsync(true)];
        await clients[1].WriteAsync(new[] { TlsListener.HandshakeRecord }, _late.Token);
        await ReachLoopAsync(clients[2]);
        await _listener!.StopAsync(_late.Token).WaitAsync(TlsListener.HandshakeDuration / 2, _late.Token);
        foreach (Stream client in clients)
        {
            Assert.Equal(0, await client.ReadAsync(new byte[1], _late.Token));
        }
    }

    [Fact]
    public async Task A_broken_handshake_closes_only_its_connection()
    {
        await ListenAsync();
        Stream broken = await ConnectAsync(tls: false);
        await broken.WriteAsync(new byte[] { TlsListener.HandshakeRecord, 3, 1, 0, 4, 9, 9, 9, 9 }, _late.Token);
        await broken.CopyToAsync(Stream.Null, _late.Token);
        await ReachLoopAsync(await ConnectAsync(tls: true));
    }

    [Fact]
    public async Task Handshakes_and_their_failures_are_in_the_metrics_of_Kestrel()
    {
        await ListenAsync();
        Channel<string> measured = Channel.CreateUnbounded<string>();
        using MeterListener meters = new()
        {
            InstrumentPublished = (instrument, listener) =>
            {
                if (instrument.Meter.Scope == _listener!.Services.GetService(typeof(IMeterFactory))
                    && instrument.Name.StartsWith("kestrel.", StringComparison.Ordinal))
                {
                    listener.EnableMeasurementEvents(instrument);
                }
            },
        };
        meters.SetMeasurementEventCallback<double>((instrument, _, tags, _)
            => measured.Writer.TryWrite($"{instrument.Name} {string.Concat(tags.ToArray())}"));
        meters.Start();
        await ConnectAsync(tls: true);
        Assert.Matches(
            $@"^kestrel.tls_handshake.duration .*port, {_port}\].*version, 1.3",
            await measured.Reader.ReadAsync(_late.Token));
        Stream broken = await ConnectAsync(tls: false);
        await broken.WriteAsync(new byte[] { TlsListener.HandshakeRecord, 3, 1, 0, 4, 9, 9, 9, 9 }, _late.Token);
        Assert.Matches("^kestrel.tls_handshake.duration .*error.type", await measured.Reader.ReadAsync(_late.Token));
        Assert.Matches(
            "^kestrel.connection.duration .*tls_handshake_failed", await measured.Reader.ReadAsync(_late.Token));
    }

    private static byte[] Request(string operation, int bytes = 2, string headers = "") => Encoding.ASCII.GetBytes(
        $"POST / HTTP/1.1\r\nHost: a\r\nX-Amz-Target: DynamoDB_20120810.{operation}\r\n{headers}"
        + $"Content-Length: {bytes}\r\n\r\n{new string('a', bytes)}");

    private static async Task DescribeAsync(HttpContext context)
    {
        using MemoryStream body = new();
        bool wasOnPool = Thread.CurrentThread.IsThreadPoolThread;
        await context.Request.Body.CopyToAsync(body);
        string text = $"{(wasOnPool && Thread.CurrentThread.IsThreadPoolThread ? "pool" : "loop")} {body.Length}";
        context.Response.ContentLength = text.Length;
        await context.Response.WriteAsync(text);
    }

    /// <summary>A server that is not yet waiting for its socket would not use its loop.</summary>
    private Task PauseAsync()
        => Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, _late.Token); // lets the server wait

    private async Task ListenAsync(RequestDelegate? serve = null)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux has socket loops.");
        IPEndPoint address = new(IPAddress.Loopback, 0);
        _listener = HttpHost.BuildForRequests(
            new([address]), _log, _ => new() { ServerCertificate = _certificate }, new SharedPort(requiresTls: false));
        _listener.Run(serve ?? DescribeAsync);
        _port = new Uri(await HttpHost.StartAsync(_listener, address, "port")).Port;
    }

    private async Task<Stream> ConnectAsync(bool tls)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        _open.Add(socket);
        await socket.ConnectAsync(IPAddress.Loopback, _port, _late.Token);
        Stream stream = new NetworkStream(socket);
        if (tls)
        {
            SslStream secure = new(stream, false, (_, shown, _, _) => _certificate.Equals(shown));
            _open.Add(stream = secure);
            await secure.AuthenticateAsClientAsync(new SslClientAuthenticationOptions(), _late.Token);
        }

        return stream;
    }

    /// <summary>A request stays on the thread pool if it arrives before the server has finished the previous one.
    /// </summary>
    private async Task ReachLoopAsync(Stream client)
    {
        for (int attempt = 0; await CallAsync(client, Request("GetItem")) != "loop 2"; attempt++)
        {
            Assert.True(attempt < 10_000, "No request has run on a loop.");
        }
    }

    private async Task<string> CallAsync(Stream client, byte[] request)
    {
        await client.WriteAsync(request, _late.Token);
        return await ReadResponseAsync(client);
    }

    private async Task<string> ReadResponseAsync(Stream client)
    {
        string head = "";
        for (byte[] next = new byte[1]; !head.EndsWith("\r\n\r\n", StringComparison.Ordinal); head += (char)next[0])
        {
            await client.ReadExactlyAsync(next, _late.Token);
        }

        byte[] body = new byte[int.Parse(head.Split("Content-Length: ")[1].Split('\r')[0], provider: null)];
        await client.ReadExactlyAsync(body, _late.Token);
        return Encoding.ASCII.GetString(body);
    }
}
