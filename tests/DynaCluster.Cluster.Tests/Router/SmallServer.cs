using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Text;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Router;

/// <summary>A server with the least memory that is allowed, and raw clients of its APIs.</summary>
internal sealed class SmallServer(TemporaryFolder folder, ServerProcess process) : IAsyncDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        EnableMultipleHttp2Connections = true,
#pragma warning disable CA2262 // the unit is right
        MaxResponseHeadersLength = 64 * 1024, // KiB, because a failed condition returns its item in a trailer
#pragma warning restore CA2262
    });

    public ServerProcess Process => process;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<SmallServer> StartAsync(params string[] tables)
    {
        TemporaryFolder folder = new();
        SmallServer server = new(
            folder, await ServerProcess.StartAsync(folder.Path, ["--memory", "512MiB", "--groups", "2"]));
        foreach (string table in tables)
        {
            Assert.Equal("200", await server.SendAsync("DynamoDB_20120810.CreateTable", Encoding.UTF8.GetBytes($$"""
                {"TableName":"{{table}}","BillingMode":"PAY_PER_REQUEST",
                 "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}],
                 "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"}]}
                """)));
        }

        return server;
    }

    /// <returns>The HTTP status, or "grpc" and the gRPC status, or "broken" and why there is no response.</returns>
    public async Task<string> SendAsync(string target, byte[] body)
    {
        try
        {
            return await ExchangeAsync(target, body);
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            return $"broken: {e.GetBaseException().Message}";
        }
    }

    private async Task<string> ExchangeAsync(string target, byte[] body)
    {
        bool isGrpc = target.StartsWith('/');
        using HttpRequestMessage request = new(HttpMethod.Post, process.Endpoint + (isGrpc ? target : "/"));
        if (isGrpc)
        {
            (request.Version, request.VersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
            byte[] prefix = new byte[5];
            BinaryPrimitives.WriteInt32BigEndian(prefix.AsSpan(1), body.Length);
            request.Content = new ByteArrayContent([.. prefix, .. body]);
        }
        else
        {
            request.Content = new ByteArrayContent(body);
            request.Headers.Add("X-Amz-Target", target);
        }

        request.Content.Headers.ContentType = new(
            isGrpc ? "application/grpc"
            : target.Length == 0 ? "application/x-www-form-urlencoded"
            : "application/x-amz-json-1.0");
        using HttpResponseMessage response =
            await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Token);
        await response.Content.CopyToAsync(Stream.Null, Token);
        return isGrpc
            ? "grpc " + response.Headers.Concat(response.TrailingHeaders)
                .Single(static header => header.Key == "grpc-status").Value.Single()
            : ((int)response.StatusCode).ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>The server has stayed within its memory, has logged no fault, and holds nothing any more.</summary>
    public async Task AssertIntactAsync()
    {
        Assert.False(process.HasExited, process.Output);
        Assert.DoesNotContain("OutOfMemory", process.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("\"LogLevel\":\"Error\"", process.Output, StringComparison.Ordinal);
        Assert.InRange(ProcessMeter.PeakResidentBytes(process.Id) >> 20, 0, 768);
        await Eventually.IsSoAsync("all memory is returned", async () =>
            (await _http.GetStringAsync(process.Admin + "/metrics", Token)).Split('\n')
                .Single(static line => line.StartsWith("dynacluster_request_memory_used", StringComparison.Ordinal))
                .Split(' ').Contains("0"));
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await process.DisposeAsync();
        folder.Dispose();
    }
}
