using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Router;

/// <summary>No request ends a server with little memory, or makes it fail.</summary>
public sealed class OverloadTests
{
    private const int Clients = 100;
    private const int LargeBodyBytes = 4_000_000;

    private static readonly byte[] s_smallPut =
        Encoding.UTF8.GetBytes($$"""{"TableName":"{{ModelRequests.Table}}","Item":{"pk":{"S":"other"} } }""");

    /// <summary>HTTP 500, and gRPC's UNKNOWN and INTERNAL.</summary>
    private static readonly string[] s_faults = ["500", "grpc 2", "grpc 13"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static HostileRequest[] Generated
        => [.. ModelRequests.OfHttp(), .. ModelRequests.OfGrpc(), .. ModelRequests.OfForms()];

    [Fact(Explicit = true), Trait("Suite", "overload-short")]
    public Task Long_lists_and_maps_from_many_clients_cause_no_fault() => SendGeneratedAsync(copies: 1);

    [Fact(Explicit = true), Trait("Suite", "overload")]
    public Task Each_long_list_and_map_from_every_client_causes_no_fault() => SendGeneratedAsync(Clients);

    [Fact(Explicit = true), Trait("Suite", "overload-short")]
    public Task The_largest_requests_from_many_clients_cause_no_fault() => SendLargestAsync(copies: 5);

    [Fact(Explicit = true), Trait("Suite", "overload")]
    public Task Each_largest_request_from_every_client_causes_no_fault() => SendLargestAsync(Clients);

    [Fact(Explicit = true), Trait("Suite", "overload")]
    public async Task Ten_times_the_input_costs_at_most_fifteen_times_the_processor_time()
    {
        TimeSpan resolution = TimeSpan.FromMilliseconds(30);
        await using SmallServer server = await SmallServer.StartAsync(ModelRequests.Table);
        async Task<TimeSpan> MeasureAsync(HostileRequest request, int bytes)
        {
            (byte[] body, TimeSpan before) =
                (request.Body(request.LengthFor(bytes)), ProcessMeter.Cpu(server.Process.Id));
            await server.SendAsync(request.Target, body);
            return ProcessMeter.Cpu(server.Process.Id) - before;
        }

        List<string> costly = [];
        foreach (HostileRequest request in Generated)
        {
            // The larger request of the first pair stays below the limit on elements.
            TimeSpan[] times = [await MeasureAsync(request, 40_000), await MeasureAsync(request, 400_000),
                await MeasureAsync(request, LargeBodyBytes)];
            if (times.Zip(times[1..]).Any(pair => pair.Second > 15 * (pair.First + resolution)))
            {
                costly.Add($"{request}: {string.Join(", ", times)}");
            }
        }

        Assert.Empty(costly);
    }

    [Theory(Explicit = true), Trait("Suite", "overload-short")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Clients_that_stop_reading_or_sending_keep_no_other_from_writing(bool sendsHeads)
    {
        const string item = $$"""{"TableName":"{{ModelRequests.Table}}","Key":{"pk":{"S":"read"} } }""";
        byte[] sent = Encoding.ASCII.GetBytes(sendsHeads
            ? "POST / HTTP/1.1\r\nX-Long: " + new string('a', 31_000)
            : string.Concat(Enumerable.Repeat(
                "POST / HTTP/1.1\r\nHost: x\r\nX-Amz-Target: DynamoDB_20120810.GetItem\r\n"
                + $"Content-Type: application/x-amz-json-1.0\r\nContent-Length: {item.Length}\r\n\r\n{item}", 5)));
        await using SmallServer server = await SmallServer.StartAsync(ModelRequests.Table);
        await server.SendAsync("DynamoDB_20120810.PutItem", Encoding.UTF8.GetBytes(
            item.Replace(
                "\"Key\":{", $"\"Item\":{{\"v\":{{\"S\":\"{new string('x', 60_000)}\"}},", StringComparison.Ordinal)));
        List<Socket> deaf = [];
        for (int i = 0; i < 3000; i++)
        {
            Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)
            {
                ReceiveBufferSize = 4096,
            };
            deaf.Add(socket);
            socket.SetRawSocketOption(6, 2, BitConverter.GetBytes(1400)); // TCP_MAXSEG, as on Ethernet
            await socket.ConnectAsync("127.0.0.1", new Uri(server.Process.Endpoint).Port, Token);
            await socket.SendAsync(sent, Token);
            Assert.Equal("200", i % 50 == 0 ? await server.SendAsync("DynamoDB_20120810.PutItem", s_smallPut) : "200");
        }

        deaf.ForEach(static socket => socket.Dispose());
        await server.AssertIntactAsync();
    }

    private static async Task SendGeneratedAsync(int copies)
    {
        await using SmallServer server = await SmallServer.StartAsync(ModelRequests.Table);
        await SendAllAsync(server, copies, Generated.SelectMany(static request =>
            new[] { request.Limit, 10 * request.Limit, request.LengthFor(LargeBodyBytes / 4) }
                .Select(length => (request, request.Body(length)))));
    }

    private static async Task SendLargestAsync(int copies)
    {
        LargestRequests[] tables = [LargestRequests.Texts, LargestRequests.Lists];
        await using SmallServer server =
            await SmallServer.StartAsync([ModelRequests.Table, .. tables.Select(static one => one.Table)]);
        foreach (LargestRequests table in tables)
        {
            for (int key = 0; key < LargestRequests.Items; key++)
            {
                Assert.Equal("200", await server.SendAsync("DynamoDB_20120810.PutItem", table.Put(key)));
            }
        }

        await SendAllAsync(
            server, copies, tables.SelectMany(static table => table.All()).Select(static one => (one, one.Body(1))));
    }

    /// <summary>Each client also sends a small write after each of its requests.</summary>
    private static async Task SendAllAsync(
        SmallServer server, int copies, IEnumerable<(HostileRequest Request, byte[] Body)> requests)
    {
        ConcurrentDictionary<string, int> faults = [];
        ParallelOptions clients = new() { MaxDegreeOfParallelism = Clients, CancellationToken = Token };
        await Parallel.ForEachAsync(
            requests.SelectMany(one => Enumerable.Repeat(one, copies)), clients, async (one, _) =>
        {
            string status = await server.SendAsync(one.Request.Target, one.Body);
            if (s_faults.Contains(status) || status.StartsWith("broken", StringComparison.Ordinal))
            {
                faults[$"{one.Request}: {status}"] = one.Body.Length;
            }

            if (await server.SendAsync("DynamoDB_20120810.PutItem", s_smallPut) is var small and not "200")
            {
                faults[$"a small write after {one.Request}: {small}"] = one.Body.Length;
            }
        });

        Assert.True(faults.IsEmpty, $"{string.Join('\n', faults.Take(20))}\n{server.Process.Output}");
        await server.AssertIntactAsync();
    }
}
