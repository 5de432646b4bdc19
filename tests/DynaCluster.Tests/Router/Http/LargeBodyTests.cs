using System.IO.Pipelines;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Tests.Consensus.Links;
using DynaCluster.Tests.Node.Items;
using Google.Protobuf;

namespace DynaCluster.Tests.Router.Http;

/// <summary>Large requests and answers hold 4 MiB together at most, however long each takes.</summary>
public sealed class LargeBodyTests : IDisposable
{
    private const int BytesMax = 4 * 1024 * 1024;

    /// <summary>A body that leaves no room for another one, with what is made of it.</summary>
    private const int LargeBytes = 600_000;

    private readonly BlockingOperation _blocking = new();
    private readonly BlockingOperation _read = new("Read", isRead: true);
    private readonly LinkLog _log = new(1);
    private readonly RouterHost _host;
    private int _writes;

    public LargeBodyTests() => _host = RouterHost.WithMemory(BytesMax, _log, _blocking, _read);

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task A_large_request_is_refused_while_others_hold_the_memory()
    {
        Task<DoorAnswer> first = _host.CallAsync("Hold", Body(LargeBytes));
        DoorAnswer second = await _host.StallAsync(_host.CallAsync("Hold", Body(LargeBytes)));
        Assert.Equal((503, "close"), (second.Status, second.Headers.Connection.ToString()));
        Assert.Contains("nothing was changed", second.Text, StringComparison.Ordinal);
        Assert.Contains(("RequestMemoryExhausted", false), _log.Events);
        Assert.Equal(200, (await _host.CallAsync("ListTables", Body(50_000))).Status);
        _blocking.End(answerBytes: 10);
        Assert.Equal(200, (await first).Status);
        Assert.Equal(200, (await _host.CallAsync("Hold", Body(LargeBytes))).Status);
        Assert.Equal(0, _host.Memory.Taken);
    }

    [Fact]
    public async Task A_large_request_waits_while_others_end()
    {
        Task<DoorAnswer>[] calls = [.. Enumerable.Range(0, 10).Select(_ => _host.CallAsync("Hold", Body(LargeBytes)))];
        _blocking.End(answerBytes: 10);
        Assert.All(await Task.WhenAll(calls), answer => Assert.Equal(200, answer.Status));
    }

    [Fact]
    public async Task What_was_read_is_refused_when_there_is_no_memory_for_it_and_gives_back_what_it_had()
    {
        _host.Memory.Take(BytesMax / 4); // a request that runs alone may exceed the budget
        _read.End(answerBytes: 2 * BytesMax);
        for (int i = 0; i < 3; i++)
        {
            DoorAnswer answer = await _host.CallAsync("Read", Body(100_000));
            Assert.Equal(503, answer.Status);
            Assert.Contains("nothing was changed", answer.Text, StringComparison.Ordinal);
        }

        _read.End(answerBytes: 500_000);
        Assert.Equal(500_002, (await _host.CallAsync("Read", Body(1_000))).Text.Length);
        Assert.Equal(BytesMax / 4, _host.Memory.Taken);
    }

    [Theory]
    [InlineData("Scan", "")]
    [InlineData("GetItem", """, "Key": {"pk": {"S": "a"}}""")]
    public async Task A_read_of_a_table_is_throttled_while_there_is_no_memory_for_its_response(
        string operation, string members)
    {
        await CreateTableAsync();
        ByteString item = ByteString.CopyFrom(NodeItems.Map(("pk", new string('a', 390_000))));
        _host.Partitions.OnGet = _ => new GetResponse { Found = true, Item = item };
        _host.Partitions.OnRange = _ => new RangeResponse { Items = item, Count = 1, Scanned = 1, Stopped = true };
        string request = $$"""{"TableName": "Tunes"{{members}} }""";
        _host.Memory.Take(2 * BytesMax);
        DoorAnswer throttled = await _host.CallAsync(operation, request);
        Assert.Equal(400, throttled.Status);
        Assert.Contains("#ThrottlingException", throttled.Text, StringComparison.Ordinal);
        Assert.Contains("table/Tunes", throttled.Text, StringComparison.Ordinal);
        _host.Memory.Return(2 * BytesMax);
        Assert.Equal((200, 0), ((await _host.CallAsync(operation, request)).Status, _host.Memory.Taken));
    }

    [Fact]
    public async Task A_full_heap_throttles_a_read_but_leaves_the_outcome_of_a_write_unknown()
    {
        await CreateTableAsync();
        _host.Partitions.OnGet = _ => throw new InsufficientMemoryException();
        _host.Partitions.OnWrite = _ => throw new InsufficientMemoryException();
        DoorAnswer read = await _host.CallAsync("GetItem", """{"TableName": "Tunes", "Key": {"pk": {"S": "a"}}}""");
        Assert.Contains("#ThrottlingException", read.Text, StringComparison.Ordinal);
        Assert.Contains(("RequestMemoryExhausted", false), _log.Events);
        Assert.Equal(500, (await PutAsync("")).Status);
    }

    [Fact]
    public async Task The_answer_of_a_change_goes_out_and_one_that_will_have_a_large_answer_is_refused_before()
    {
        _blocking.End(answerBytes: 2 * BytesMax);
        _read.End(answerBytes: 10);
        await CreateTableAsync();
        var unread = new Pipe();
        Task<DoorAnswer> slow = CallAsync("Hold", 1_000, unread);
        Assert.Equal((2 * BytesMax) + 2, (await _host.CallAsync("Hold", Body(1_000))).Text.Length);
        DoorAnswer refused = await PutAsync(", \"ReturnValues\": \"ALL_OLD\"");
        Assert.Equal((503, 0), (refused.Status, _writes));
        Assert.Contains("nothing was changed", refused.Text, StringComparison.Ordinal);
        Assert.Equal((200, 1), ((await PutAsync("")).Status, _writes));
        Assert.Equal(200, (await _host.CallAsync("Read", Body(1_000))).Status);

        await ReadAllAsync(unread);
        Assert.Equal(200, (await slow).Status);
        Assert.Equal(200, (await PutAsync(", \"ReturnValues\": \"ALL_OLD\"")).Status);
    }

    [Fact]
    public async Task An_item_that_failed_a_condition_is_told_whatever_others_hold()
    {
        await CreateTableAsync();
        byte[] item = NodeItems.Map(("pk", new string('a', BytesMax)));
        _host.Partitions.OnWrite = _ => new WriteResponse
        {
            Error = RequestErrors.Refused(ApiErrors.ConditionalCheckFailed(item)),
        };
        _host.Memory.Take(BytesMax);
        DoorAnswer failed = await PutAsync("");
        Assert.Equal(400, failed.Status);
        Assert.True(failed.Text.Length > BytesMax);
        Assert.Equal(BytesMax, _host.Memory.Taken);
    }

    [Fact]
    public async Task Who_does_not_read_an_answer_holds_no_memory_of_requests()
    {
        _blocking.End(answerBytes: 60_000);
        var unread = new Pipe(new PipeOptions(pauseWriterThreshold: 10_000, resumeWriterThreshold: 5_000));
        Task<DoorAnswer> slow = CallAsync("Hold", LargeBytes, unread);
        Assert.Equal(200, (await _host.CallAsync("Hold", Body(LargeBytes))).Status);
        Assert.False(slow.IsCompleted);
        await ReadAllAsync(unread);
        Assert.Equal(200, (await slow).Status);
    }

    [Fact]
    public async Task Who_does_not_send_on_loses_its_place()
    {
        var pipe = new Pipe();
        Task<DoorAnswer> slow = _host.SendAsync(request =>
        {
            request.Headers["X-Amz-Target"] = "DynamoDB_20120810.Hold";
            request.ContentType = "application/x-amz-json-1.0";
            request.ContentLength = LargeBytes;
            request.Body = pipe.Reader.AsStream();
        });
        Assert.Equal(503, (await _host.StallAsync(_host.CallAsync("ListTables", Body(LargeBytes)))).Status);
        _host.Time.Advance(Limits.HttpBodyDuration);
        await slow;
        Assert.Equal(200, (await _host.CallAsync("ListTables", Body(LargeBytes))).Status);
    }

    private async Task CreateTableAsync()
    {
        DoorAnswer created = await _host.CallAsync("CreateTable", """
            {"TableName": "Tunes", "BillingMode": "PAY_PER_REQUEST",
             "AttributeDefinitions": [{"AttributeName": "pk", "AttributeType": "S"}],
             "KeySchema": [{"AttributeName": "pk", "KeyType": "HASH"}]}
            """);
        Assert.Equal(200, created.Status);
        _host.Partitions.OnWrite = _ =>
        {
            _writes++;
            return new WriteResponse();
        };
    }

    private Task<DoorAnswer> PutAsync(string more)
        => _host.CallAsync("PutItem", $$$"""{"TableName": "Tunes", "Item": {"pk": {"S": "a"}}{{{more}}}}""");

    private Task<DoorAnswer> CallAsync(string operation, int bytes, Pipe answer) => _host.SendAsync(request =>
    {
        request.Headers["X-Amz-Target"] = "DynamoDB_20120810." + operation;
        request.ContentType = "application/x-amz-json-1.0";
        request.Body = new MemoryStream(Body(bytes));
        request.HttpContext.Response.Body = answer.Writer.AsStream();
    });

    /// <summary>Until the answer's last byte: its closing quotation mark.</summary>
    private static async Task ReadAllAsync(Pipe answer)
    {
        bool isEnd = false;
        while (!isEnd)
        {
            ReadResult read = await answer.Reader.ReadAsync(TestContext.Current.CancellationToken);
            isEnd = read.Buffer.Length > 1 && read.Buffer.Slice(read.Buffer.Length - 1).FirstSpan[0] == '"';
            answer.Reader.AdvanceTo(read.Buffer.End);
        }
    }

    private static byte[] Body(int bytes) => Encoding.UTF8.GetBytes($"{{\"Unknown\":\"{new string('a', bytes)}\"}}");
}
