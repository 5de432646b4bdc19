using System.Formats.Cbor;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.Dax;
using DynaCluster.Router.Identity;
using DynaCluster.Tests.Router.Identity;
using Google.Protobuf;
using static DynaCluster.Tests.Router.Dax.DaxBed;

namespace DynaCluster.Tests.Router.Dax;

/// <summary>What AWS's clients cannot show. The suite "clients" runs those.</summary>
public sealed class DaxEndpointTests
{
    private static readonly byte[] s_get = Request(DaxMethod.GetItem, Table, Key, Map());

    private readonly RouterHost _host = RouterHost.WithMemory(1024 * 1024);

    [Fact]
    public async Task Requests_may_arrive_byte_by_byte_or_all_at_once()
    {
        DaxBed bed = await StartAsync();
        byte[] two = [.. s_get, .. s_get];
        Assert.Equal("80A080A0", Convert.ToHexString(await bed.SendAsync(two)));
        Assert.Equal("80A080A0", Convert.ToHexString(await bed.SendAsync([.. two.Chunk(1)])));
    }

    [Theory]
    [InlineData("on", "")]
    [InlineData("off", "Consistent reads are not supported")]
    public async Task A_consistent_read_of_a_GSI_depends_on_the_tag(string tag, string error)
    {
        await _host.CallAsync("CreateTable", $$"""
            {"TableName":"things","BillingMode":"PAY_PER_REQUEST","KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}],
             "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"},
               {"AttributeName":"g","AttributeType":"S"}],
             "GlobalSecondaryIndexes":[{"IndexName":"by-g","KeySchema":[{"AttributeName":"g","KeyType":"HASH"}],
               "Projection":{"ProjectionType":"ALL"} }],
             "Tags":[{"Key":"dynacluster:consistent-indexes","Value":"{{tag}}"}]}
            """);
        byte[] scan = Request(DaxMethod.Scan, Table, Map(2, true, 11, "by-g"u8.ToArray()));

        string found = ErrorOf(await new DaxBed(_host).SendAsync(scan));

        Assert.Equal(error.Length == 0, found.Length == 0);
        Assert.Contains(error, found);
    }

    [Theory]
    [InlineData("0105", "method is not supported")]
    [InlineData("021a0fb0cc6a", "method is not supported")]
    [InlineData("011a0fb0cc6a5a01000001", "larger than")]
    [InlineData("011a0fb0cc6a5bffffffffffffffff", "larger than")]
    [InlineData("011a0fb0cc6a818181818181818181", "nest too deep")]
    [InlineData("011a0fb0cc6a1c", "reserved length")]
    public async Task A_request_without_a_known_end_gets_an_error_and_ends_only_its_connection(
        string bytes, string text)
    {
        DaxBed bed = await StartAsync();
        (Peer good, Peer bad) = (bed.Connect(), bed.Connect());
        Assert.Contains(text, ErrorOf(await bad.CallAsync(Convert.FromHexString(bytes))));
        await bad.Serving;
        Assert.Equal("", ErrorOf(await good.CallAsync(s_get)));
        Assert.Equal((1, 1L, 0L), (bed.Endpoint.Connections, bed.Endpoint.Malformed, _host.Memory.Taken));
    }

    [Fact]
    public async Task A_request_without_memory_may_be_retried_on_its_connection()
    {
        Peer client = (await StartAsync()).Connect();
        _host.Memory.Take(1024 * 1024);
        byte[] large = Request(DaxMethod.PutItem, Table, Key, new byte[300_000], null);
        Assert.StartsWith("1 37 ", ErrorOf(await client.CallAsync(large)));
        Assert.Equal("", ErrorOf(await client.CallAsync(s_get)));
        Assert.Equal(1024 * 1024, _host.Memory.Taken);
    }

    [Fact]
    public async Task An_idle_connection_stays_and_one_with_an_unfinished_request_ends()
    {
        DaxBed bed = await StartAsync();
        (Peer idle, Peer slow) = (bed.Connect(), bed.Connect());
        await idle.SendAsync([]);
        await slow.SendAsync(Request(DaxMethod.PutItem, Table, Key, new byte[100_000], null)[..90_000]);
        Assert.NotEqual(0, _host.Memory.Taken);
        _host.Time.Advance(Limits.HttpBodyDuration);
        await slow.Serving;
        Assert.Equal("", ErrorOf(await idle.CallAsync(s_get)));
        Assert.Equal(0, _host.Memory.Taken);
    }

    [Fact]
    public async Task HazardD18_D19_A_list_is_stored_before_its_id_is_told_and_is_found_after_a_restart()
    {
        DaxBed bed = await StartAsync();
        List<WriteRequest> writes = [];
        byte[] define = Request(DaxMethod.DefineAttributeListId, [List("price")]);
        _host.Partitions.OnWrite = _ => new() { Error = new() { Fate = RequestFate.Unknown } };
        Assert.StartsWith("1 37 ", ErrorOf(await bed.SendAsync(define)));
        _host.Partitions.OnWrite = write =>
        {
            writes.Add(write);
            return new();
        };
        long id = CborExtensions.ReaderOf((await bed.SendAsync(define)).AsMemory(1)).ReadInt64();
        ByteString stored = Assert.Single(writes).Item;
        Assert.InRange(id, 2, 1L << 53);

        byte[] put = Request(DaxMethod.PutItem, Table, Key, Cbor(id, 5), null);
        Assert.Contains("attribute list", ErrorOf(await new DaxBed(_host).SendAsync(put)));
        _host.Partitions.OnGet = _ => new() { Found = true, Item = stored };
        Assert.Equal("", ErrorOf(await new DaxBed(_host).SendAsync(put)));
        Assert.Contains("price", writes[1].Item.ToStringUtf8());
        Assert.Equal("""{"TableNames":["things"]}""", (await _host.CallAsync("ListTables", "{}")).Text);
    }

    [Fact]
    public async Task Attribute_lists_must_be_valid_and_count_in_the_memory_budget()
    {
        DaxBed bed = await StartAsync();
        Assert.Contains(
            "twice", ErrorOf(await bed.SendAsync(Request(DaxMethod.DefineAttributeListId, [List("a", "a")]))));
        Assert.NotEqual("", ErrorOf(await bed.SendAsync(Request(DaxMethod.DefineAttributeListId, [List("")]))));
        object?[] names = [.. Enumerable.Range(0, 10_000).Select(static at => $"{at}")];
        long id = CborExtensions.ReaderOf(
            (await bed.SendAsync(Request(DaxMethod.DefineAttributeListId, [names]))).AsMemory(1)).ReadInt64();
        object?[] puts = [.. Enumerable.Range(0, 20).SelectMany(_ => List(Key, Cbor(id)))];
        Assert.StartsWith(
            "1 37 ", ErrorOf(await bed.SendAsync(Request(DaxMethod.BatchWriteItem, Map("things", puts), null))));
        Assert.Equal(0, _host.Memory.Taken);
    }

    [Fact]
    public void Projections_take_no_memory_until_they_are_used()
    {
        byte[] projection = Cbor([List(1, Enumerable.Repeat<object?>(List(18, "a"), 2000).ToArray())]);
        byte[] arguments = Cbor([.. new[] { Table, Key, projection }.Select(
            static one => Enumerable.Repeat<object?>(one, 100).ToArray()), null]);
        long before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Equal(100, new DaxRequest(DaxMethod.TransactGetItems, arguments).Parts.Count);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, arguments.Length);
    }

    [Fact]
    public void The_lists_in_memory_are_bounded_and_the_one_in_use_stays()
    {
        AttributeLists lists = new();
        long[] ids = [.. Enumerable.Range(0, 2).Select(at => lists.Remember(Cbor([List($"name{at}")])).Id)];
        for (int at = 0; at < 2 * Limits.DaxListBytesMax / 60_000; at++)
        {
            lists.Remember(Cbor([List($"{at}", new string('x', 60_000))]));
            Assert.NotNull(lists.Find(ids[0]));
        }

        Assert.Null(lists.Find(ids[1]));
    }

    [Theory]
    [InlineData(2, "")]
    [InlineData(int.MaxValue, "1 37 The service is unavailable. Please try again shortly.")]
    public async Task A_batch_repeats_only_its_unprocessed_writes_until_the_deadline(int throttles, string error)
    {
        Peer client = (await StartAsync()).Connect();
        (int puts, int deletes) = (0, 0);
        _host.Partitions.OnWrite = write => (write.Kind == WriteKind.Put ? ++puts < 0 : ++deletes <= throttles)
            ? new() { Error = new() { Fate = RequestFate.Refused, Type = ApiErrors.ThrottlingType } }
            : new();
        Task<byte[]> call = client.CallAsync(Request(
            DaxMethod.BatchWriteItem, Map("things", List(Key, Cbor(1), (byte[])[0x61, 0x62, 0x80], null)), null));
        await _host.StallAsync(call);
        Assert.Equal((error, 1), (ErrorOf(await call), puts));
        Assert.InRange(deletes, 3, throttles == 2 ? 3 : 40);
    }

    /// <summary>The Go client sends ALL_ATTRIBUTES by default, and reads only an indefinite map as an index key.
    /// </summary>
    [Fact]
    public async Task The_differences_of_the_Go_client_are_allowed_for()
    {
        DaxBed bed = await StartAsync();
        byte[] projection = Cbor([List(1, List([List(18, "v")]))]);
        Assert.Equal("", ErrorOf(await bed.SendAsync(Request(DaxMethod.Scan, Table, Map(15, 1, 0, projection)))));
        CborWriter writer = CborExtensions.NewWriter();
        new DaxItemWriter(writer, new()).WriteIndexKey(default);
        writer.WriteFloat64(0.5);
        Assert.Equal("42BFFFFB3FE0000000000000", Convert.ToHexString(writer.Encode()));
    }

    [Fact]
    public async Task A_signature_counts_for_five_minutes_on_a_confidential_connection()
    {
        using GateBed gate = new();
        await CreateTableAsync(gate.Router);
        DaxBed bed = new(gate.Router, gate.Gate);
        byte[] Sign(AccessCredentials key, string service = "dax") => Signature(gate, key, service);
        byte[] endpoints = Request(DaxMethod.Endpoints), signed = Sign(gate.Reader);
        Assert.StartsWith("4 23 31 33 ", ErrorOf(await bed.SendAsync(s_get)));
        Assert.StartsWith("4 23 31 32 ", ErrorOf(await bed.SendAsync(Sign(gate.Reader, "dynamodb"), s_get)));
        Assert.StartsWith(
            "4 23 31 32 ", ErrorOf(await bed.SendAsync(Sign(new(gate.Reader.KeyId, gate.Writer.Secret)), s_get)));
        Assert.Contains(
            "must use TLS", ErrorOf(await bed.Connect(isConfidential: false).CallAsync([.. signed, .. s_get])));
        Assert.Equal((0x81, 0x82), ((await bed.SendAsync(endpoints))[1], (await bed.SendAsync(signed, endpoints))[1]));

        Peer client = bed.Connect();
        Assert.Equal("", ErrorOf(await client.CallAsync([.. signed, .. s_get])));
        Assert.StartsWith(
            "4 37 38 42 ", ErrorOf(await client.CallAsync(Request(DaxMethod.DeleteItem, Table, Key, null))));
        gate.Time.Advance(Gatekeeper.DaxSignatureDuration + TimeSpan.FromSeconds(1));
        Assert.StartsWith("4 23 31 33 ", ErrorOf(await client.CallAsync(s_get)));
        gate.Time.Advance(Limits.SignatureSkewMax);
        Assert.Contains("Signature expired", ErrorOf(await client.CallAsync([.. signed, .. s_get])));
        Assert.Equal("", ErrorOf(await client.CallAsync([.. Sign(gate.Reader), .. s_get])));
    }

    private async Task<DaxBed> StartAsync()
    {
        await CreateTableAsync(_host);
        return new DaxBed(_host);
    }
}
