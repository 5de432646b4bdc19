using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using DynaCluster.Router.Http;
using DynaCluster.Server.Listeners;
using DynaCluster.Server.Listeners.Plain;
using DynaCluster.Tests.Consensus.Links;
using Microsoft.AspNetCore.Builder;

namespace DynaCluster.Tests.Server.Listeners.Plain;

/// <summary>The HTTP API on a loopback port, with or without the direct way for plain requests.</summary>
internal sealed partial class ListenerBed : IAsyncDisposable
{
    private static readonly X509Certificate2 s_certificate =
        new CertificateRequest("CN=test", ECDsa.Create(), HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));

    private readonly LinkLog _log = new(1);
    private int _kestrelRequests;
    private int _port;

    private ListenerBed(DynamoEndpoint endpoint, PlainService? plain)
    {
        Listener = HttpHost.BuildForRequests(
            new([new(IPAddress.Loopback, 0)]), _log, _ => new() { ServerCertificate = s_certificate },
            new SharedPort(requiresTls: false), plain);
        Listener.Run(context =>
        {
            Interlocked.Increment(ref _kestrelRequests);
            return endpoint.HandleAsync(context);
        });
    }

    public WebApplication Listener { get; }

    /// <summary>The requests that have reached the endpoint through Kestrel.</summary>
    public int KestrelRequests => Volatile.Read(ref _kestrelRequests);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [GeneratedRegex(@"(?<=\r\n(Date|x-amzn-RequestId): )[^\r]+")]
    private static partial Regex Varying { get; }

    public static async Task<ListenerBed> StartAsync(DynamoEndpoint endpoint, PlainService? plain)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux has socket loops.");
        ListenerBed bed = new(endpoint, plain);
        bed._port = new Uri(await HttpHost.StartAsync(bed.Listener, new(IPAddress.Loopback, 0), "port")).Port;
        return bed;
    }

    public static string Request(string operation = "ListTables", string body = "{}", string headers = "")
        => $"POST / HTTP/1.1\r\nHost: db.example\r\nX-Amz-Target: DynamoDB_20120810.{operation}\r\n{headers}"
            + $"Content-Type: application/x-amz-json-1.0\r\nContent-Length: {body.Length}\r\n\r\n{body}";

    public static ValueTask WriteAsync(Stream client, string text)
        => client.WriteAsync(Encoding.Latin1.GetBytes(text), Token);

    /// <summary>Reads until the connection ends, and masks the headers that differ between any two responses.</summary>
    public static async Task<string> ReadToEndAsync(Stream client)
    {
        using MemoryStream received = new();
        try
        {
            await client.CopyToAsync(received, Token);
        }
        catch (IOException)
        {
            // The server has reset the connection.
        }

        return Varying.Replace(Encoding.Latin1.GetString(received.ToArray()), static value => $"({value.Length})");
    }

    public static async Task<string> CallAsync(Stream client, string request)
    {
        await WriteAsync(client, request);
        string head = "";
        for (byte[] next = new byte[1]; !head.EndsWith("\r\n\r\n", StringComparison.Ordinal); head += (char)next[0])
        {
            await client.ReadExactlyAsync(next, Token);
        }

        byte[] body = new byte[int.Parse(head.Split("Content-Length: ")[1].Split('\r')[0], provider: null)];
        await client.ReadExactlyAsync(body, Token);
        return head + Encoding.Latin1.GetString(body);
    }

    public static async Task UntilAsync(Func<bool> isDone)
    {
        for (int wait = 0; !isDone(); wait++)
        {
            Assert.True(wait < 6000, "The condition has not become true.");
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, Token);
        }
    }

    public async Task<Stream> ConnectAsync(bool tls = false) => await SecureAsync(await OpenAsync(), tls);

    /// <summary>Sends the pieces one by one on a new connection, half-closes it, and reads all responses.</summary>
    public async Task<string> ExchangeAsync(IEnumerable<string> pieces, bool tls = false)
    {
        Socket socket = await OpenAsync();
        await using Stream client = await SecureAsync(socket, tls);
        Task<string> responses = ReadToEndAsync(client);
        try
        {
            foreach (string piece in pieces)
            {
                await WriteAsync(client, piece);
                await Task.Yield();
            }

            socket.Shutdown(SocketShutdown.Send);
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            // The server has already closed the connection.
        }

        return await responses;
    }

    public async ValueTask DisposeAsync()
    {
        await HttpHost.StopAsync(Listener);
        Assert.True(_log.Faults.IsEmpty, string.Join('\n', _log.Faults));
    }

    private static async Task<Stream> SecureAsync(Socket socket, bool tls)
    {
        NetworkStream stream = new(socket, ownsSocket: true);
        if (!tls)
        {
            return stream;
        }

        SslStream secure = new(stream, false, (_, shown, _, _) => s_certificate.Equals(shown));
        await secure.AuthenticateAsClientAsync(new SslClientAuthenticationOptions(), Token);
        return secure;
    }

    private async Task<Socket> OpenAsync()
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPAddress.Loopback, _port, Token);
        return socket;
    }
}
