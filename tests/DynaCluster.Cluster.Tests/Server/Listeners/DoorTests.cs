using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Amazon.DynamoDBv2;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Model;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Server.Listeners;

/// <summary>What the doors of a server do with connections.</summary>
[Collection<SharedServer>]
public sealed class DoorTests(SharedServer shared) : IDisposable
{
    private const int OpenFilesMax = 1_600;

    private readonly TemporaryFolder _folder = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact(Explicit = true)]
    public async Task HazardL2_New_clients_get_in_beside_more_idle_connections_than_a_listener_may_have()
    {
        await using ServerProcess server = await ServerProcess.StartAsync(
            _folder.Path, prefix: ["/bin/sh", "-c", $"ulimit -n {OpenFilesMax} && exec \"$@\"", "sh"]);
        Uri door = new(server.Endpoint);
        List<TcpClient> idle = [];
        try
        {
            for (int i = 0; i < OpenFilesMax; i++)
            {
                idle.Add(new TcpClient());
                await idle[^1].ConnectAsync(door.Host, door.Port, Token);
            }

            using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
            Assert.Empty((await client.ListTablesAsync(Token)).TableNames);
        }
        finally
        {
            idle.ForEach(static connection => connection.Dispose());
        }
    }

    [Theory]
    [InlineData("/")]
    [InlineData("/prefix/")]
    public async Task A_request_of_the_http_api_over_http2_gets_an_error_status(string path)
    {
        using HttpClient http = new()
        {
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
            DefaultRequestHeaders = { { "X-Amz-Target", "DynamoDB_20120810.ListTables" } },
        };
        using StringContent body = new("{}", encoding: null, "application/x-amz-json-1.0");
        using HttpResponseMessage response =
            await http.PostAsync(new Uri(new Uri(shared.Server.Endpoint), path), body, Token);
        Assert.Equal(HttpStatusCode.HttpVersionNotSupported, response.StatusCode);
        Assert.Contains("HTTP/1.1", await response.Content.ReadAsStringAsync(Token));
    }

    [Fact]
    public async Task All_that_another_region_has_in_flight_fits_on_the_way_to_the_gRPC_door()
    {
        (long connection, long call) = await ReadWindowsAsync(new Uri(shared.Server.Grpc));
        Assert.True(connection >= Limits.ShipmentsInFlightMax * Limits.ShipmentBytesMax, $"{connection} bytes");
        Assert.True(call > Limits.ShipmentBytesMax, $"{call} bytes");
    }

    /// <summary>What a server of HTTP/2 says first: SETTINGS, and how much more than 65,535 bytes it takes (RFC 9113,
    /// 6.5 and 6.9).</summary>
    private static async Task<(long Connection, long Call)> ReadWindowsAsync(Uri door)
    {
        const int headerLength = 9;
        const byte settings = 4;
        const byte windowUpdate = 8;
        const ushort initialWindow = 4;
        using TcpClient client = new();
        await client.ConnectAsync(door.Host, door.Port, Token);
        NetworkStream stream = client.GetStream();
        byte[] emptySettings = [0, 0, 0, settings, 0, 0, 0, 0, 0];
        await stream.WriteAsync((byte[])[.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, .. emptySettings], Token);
        long call = 0;
        byte[] header = new byte[headerLength];
        while (true)
        {
            await stream.ReadExactlyAsync(header, Token);
            byte[] body = new byte[(header[0] << 16) | (header[1] << 8) | header[2]];
            await stream.ReadExactlyAsync(body, Token);
            if (header[3] == windowUpdate)
            {
                return (ushort.MaxValue + (long)BinaryPrimitives.ReadUInt32BigEndian(body), call);
            }

            for (int at = 0; header[3] == settings && at < body.Length; at += 6)
            {
                call = BinaryPrimitives.ReadUInt16BigEndian(body.AsSpan(at)) == initialWindow
                    ? BinaryPrimitives.ReadUInt32BigEndian(body.AsSpan(at + 2))
                    : call;
            }
        }
    }
}
