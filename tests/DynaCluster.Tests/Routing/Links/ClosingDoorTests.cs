using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using DynaCluster.Consensus.Ports;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Groups;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Routing.Links;
using DynaCluster.Tests.Router;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Routing.Links;

/// <summary>A node that has joined closes its first door and opens the real one on the same port, just when the others
/// learn of it and connect.</summary>
public sealed class ClosingDoorTests
{
    private const int PrefaceBytes = 24;
    private const int FrameHeaderBytes = 9;
    private const byte HeadersFrame = 1;
    private const ulong Other = 2;

    /// <summary>HTTP/2: empty SETTINGS, and a GOAWAY which says that no stream was looked at.</summary>
    private static readonly byte[] s_goAway
        = Convert.FromHexString("000000040000000000" + "000008070000000000" + "0000000000000000");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Hazard16_A_write_is_not_lost_in_a_stream_that_the_first_door_sent_away()
    {
        FakeTimeProvider time = new();
        using TcpListener first = new(IPAddress.Loopback, 0);
        first.Start();
        IPEndPoint address = (IPEndPoint)first.LocalEndpoint;
        await using NodeLinks links = new(Guid.Empty, own: 1, time, NullLogger.Instance)
        {
            HasLeaderAsync = static (_, _) => Task.FromResult(false),
        };
        await links.SetAsync(new Dictionary<ulong, string> { [Other] = address.ToString() });
        Task<WriteResponse> write = links.Find(Other)!.AskAsync(new WriteRequest(), Token).AsTask(); // it was just set

        using TcpClient caller = await first.AcceptTcpClientAsync(Token);
        await ReadRequestAsync(caller.GetStream());
        first.Stop();
        PartitionsServiceParts parts = new(Guid.Empty, new FakePartitions(time), new MemoryBudget(int.MaxValue, time))
        {
            Link = static _ => null,
            LargeReads = new(),
        };
        await using NodePort second = await NodePort.OpenAsync(
            address, NullLoggerFactory.Instance, [NodePortService.Of<PartitionsService>(parts)]);
        await caller.GetStream().WriteAsync(s_goAway, Token);

        Assert.Equal(RequestFate.NotApplied, (await write).Error.Fate);
    }

    private static async Task ReadRequestAsync(Stream connection)
    {
        await connection.ReadExactlyAsync(new byte[PrefaceBytes], Token);
        byte[] header = new byte[FrameHeaderBytes]; // begins with three bytes of length and one of type
        do
        {
            await connection.ReadExactlyAsync(header, Token);
            await connection.ReadExactlyAsync(new byte[BinaryPrimitives.ReadInt32BigEndian(header) >> 8], Token);
        }
        while (header[3] != HeadersFrame);
    }
}
