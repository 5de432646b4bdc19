using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Conformance.Tests.Recovery;
using DynaCluster.Processes;

namespace DynaCluster.Conformance.Tests.BulkPuts;

/// <summary>The tables have the items "a" and "b". In a record, ' stands for a quotation mark.</summary>
public sealed class BulkPutTests(RecoveryServer server) : IClassFixture<RecoveryServer>
{
    private const string IfNew = "'ConditionExpression':'attribute_not_exists(pk)'";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private AmazonDynamoDBClient Client => server.Client;

    [Fact]
    public async Task Each_record_is_written_skipped_or_reported()
    {
        string table = await CreateAsync(
            "{'Item':\n{'pk':{'S':'c'},'group':{'S':'g'}}} {'Item':{'pk':{'S':'d'}},'ExpressionAttributeNames':{}}",
            $"{{'Item':{{'pk':{{'S':'a'}}}},{IfNew}}}",
            "{'Item':{'pk':{'N':'1'}}}",
            "{'Item':{'pk':{'S':'e'}},'ConditionExpression':'not valid ('}",
            $"{{'Item':{{'pk':{{'S':'f'}},'large':{{'S':'{new string('x', 410_000)}'}}}}}}",
            $"{{'Item':{{'pk':{{'S':'g'}}}},{IfNew}}}");
        BulkOperationDescription done = await RunAsync(RequestOf(table));
        Assert.Equal(("COMPLETED_WITH_ERRORS", 7, 3), CountsOf(done));
        Assert.Equal(("abcdg", "abc"), (await server.KeysAsync(table), await server.KeysAsync(table, "by-group")));
        Assert.Equal([3, 4, 5], Output(table, "-0/output/errors/output-00000.json.gz").Indexes());
        JsonNode skipped = Assert.Single(Output(table, "-0/output/condition-check-failures/"));
        Assert.Equal(
            ("""{"Item":{"pk":{"S":"a"}}}""", """{"Item":{"group":{"S":"g"},"pk":{"S":"a"}}}""", 2),
            (skipped["newImage"]!.ToJsonString(), skipped["oldImage"]!.ToJsonString(), new[] { skipped }.Indexes()[0]));

        long length = new FileInfo(InputOf(table)).Length;
        Assert.Equal((length, length), (done.ProcessedInputBytes, done.TotalInputBytes));
        JsonNode manifest = Assert.Single(Output(table, "/manifest-files.json"));
        Assert.Equal(
            $"arn:aws:s3:::exports/{table}/in/0 [[0,{length - 1}]] FULLY_PROCESSED",
            $"{manifest["inputSourceArn"]} {manifest["processedRanges"]!.ToJsonString()} "
            + manifest["fileProcessingStatus"]);
        BulkOperationUsage usage = Assert.Single(done.BulkOperationUsage);
        Assert.Equal(
            (5120L, 4096L, 1024L),
            (usage.BulkPutBytes, usage.Table.BulkPutBytes, usage.GlobalSecondaryIndexes["by-group"].BulkPutBytes));
    }

    [Theory]
    [InlineData("{'Item':{'pk':{'S':'x'},'n':{'N':'one'}}}", "{'Item':{'pk':{'S':'d'}}}", "FAILED", "PARTIALLY")]
    [InlineData("{'Item':{'pk':{'S':'x'}},'Key':1}", " ", "COMPLETED_WITH_ERRORS", "FULLY")]
    public async Task A_record_that_cannot_be_parsed_ends_only_its_object(
        string record, string rest, string status, string processed)
    {
        string table = await CreateAsync("{'Item':{'pk':{'S':'c'}}}", record, rest);
        await File.WriteAllTextAsync(InputOf(table, "1"), """{"Item":{"pk":{"S":"e"}}}""", Token);
        BulkOperationDescription done = await RunAsync(RequestOf(table));
        Assert.Equal((status, 3, 1), CountsOf(done));
        Assert.Equal(status == "FAILED" ? "ValidationException" : null, done.FailureCode);
        Assert.Equal("abce", await server.KeysAsync(table));
        Assert.Equal([-1], Output(table, "/errors/").Indexes());
        Assert.Equal(
            [processed + "_PROCESSED", "FULLY_PROCESSED"],
            Output(table, "/manifest").Select(static row => (string?)row["fileProcessingStatus"]));
    }

    [Fact]
    public async Task An_empty_value_fails_only_its_record()
    {
        string table = await CreateAsync("{'Item':{'pk':{'S':'x'},'v':{'S':null}}}", "{'Item':{'pk':{'S':'c'}}}");
        Assert.Equal(("COMPLETED_WITH_ERRORS", 2, 1), CountsOf(await RunAsync(RequestOf(table))));
        Assert.Equal("abc", await server.KeysAsync(table));
    }

    [Fact]
    public async Task Compressed_Ion_is_read_and_only_the_requested_report_is_written()
    {
        string table = await CreateAsync();
        await using (GZipStream file = new(File.Create(InputOf(table)), CompressionLevel.Fastest))
        {
            file.Write(Encoding.UTF8.GetBytes("""
                $ion_1_0 {Item:{pk:"c",n:1.5}}
                {Item:{pk:"a"},ConditionExpression:"#g = :g",ExpressionAttributeNames:{'#g':"group"},
                 ExpressionAttributeValues:{':g':"other"}}
                """));
        }

        StartBulkPutItemsRequest request = RequestOf(table);
        (request.InputS3Configuration.InputFormat, request.InputS3Configuration.InputCompressionType) = ("ION", "GZIP");
        request.OutputS3Configuration.OutputType = ["ERROR"];
        Assert.Equal(("COMPLETED", 2, 0), CountsOf(await RunAsync(request)));
        Assert.Equal(("abc", "ab"), (await server.KeysAsync(table), await server.KeysAsync(table, "by-group")));
        Assert.Empty(Output(table, "/output/"));
    }

    [Fact]
    public async Task A_slow_operation_is_found_by_its_token_excludes_another_and_is_cancelled()
    {
        // At the lowest rate, these records take three minutes.
        string table = await CreateAsync(
            [.. Enumerable.Range(0, 200_000).Select(n => $"{{'Item':{{'pk':{{'S':'{n}'}}}}}}")]);
        StartBulkPutItemsRequest request = RequestOf(table);
        (request.ClientToken, request.MaxWriteRequestUnits) = (table, 1024);
        string arn = await StartAsync(request);
        request.PerformanceTier = "STANDARD";
        Assert.Equal(arn, await StartAsync(request));
        request.MaxWriteRequestUnits = 2048;
        await Assert.ThrowsAsync<IdempotentParameterMismatchException>(() => StartAsync(request));
        await Assert.ThrowsAsync<ResourceInUseException>(() => StartAsync(RequestOf(table)));
        await server.WaitAsync(() => DescribeAsync(arn), static operation => operation.ProcessedItemCount > 0);

        Assert.Equal("CANCELLING", (await CancelAsync(arn)).BulkOperationStatus);
        BulkOperationDescription done = await WaitForEndAsync(arn);
        Assert.Equal(("CANCELLED", "RequestCancelled"), (done.BulkOperationStatus.Value, done.FailureCode));
        Assert.InRange(done.ProcessedItemCount ?? 0, 1, 1024 * (done.EndTime - done.StartTime)!.Value.TotalSeconds);
        ScanRequest count = new(table) { Select = Select.COUNT, ConsistentRead = true };
        Assert.Equal(done.ProcessedItemCount + 2, (await Client.ScanAsync(count, Token)).Count);
        Assert.Equal("PARTIALLY_PROCESSED", (string?)Output(table, "/manifest")[0]["fileProcessingStatus"]);
        Assert.Equal(
            "ValidationException",
            (await Assert.ThrowsAsync<AmazonDynamoDBException>(() => CancelAsync(arn))).ErrorCode);
    }

    [Fact]
    public async Task A_missing_bucket_fails_the_operation_before_it_writes_and_operations_are_listed_newest_first()
    {
        string table = await CreateAsync("{'Item':{'pk':{'S':'c'}}}");
        (StartBulkPutItemsRequest input, StartBulkPutItemsRequest output) = (RequestOf(table), RequestOf(table));
        input.InputS3Configuration.S3Bucket = output.OutputS3Configuration.S3Bucket = "missing";
        BulkOperationDescription[] failed = [await RunAsync(input), await RunAsync(output)];
        Assert.All(failed, one => Assert.Equal(("FAILED", "S3NoSuchBucket"), (CountsOf(one).Status, one.FailureCode)));
        Assert.Equal("ab", await server.KeysAsync(table));

        ListBulkOperationsResponse first = await Client.ListBulkOperationsAsync(new() { MaxResults = 1 }, Token);
        ListBulkOperationsResponse second =
            await Client.ListBulkOperationsAsync(new() { MaxResults = 1, NextToken = first.NextToken }, Token);
        Assert.Equal(
            failed.Select(static one => one.BulkOperationArn),
            new[] { second, first }.Select(page => Assert.Single(page.BulkOperationsSummaryList).BulkOperationArn));
    }

    [Fact]
    public async Task Deleting_the_table_fails_the_operation()
    {
        string table = await CreateAsync([.. Enumerable.Repeat("{'Item':{'pk':{'S':'c'}}}", 100_000)]);
        StartBulkPutItemsRequest request = RequestOf(table);
        request.MaxWriteRequestUnits = 1024;
        string arn = await StartAsync(request);
        await Client.DeleteTableAsync(table, Token);
        Assert.Equal("DynamoDBResourceNotFoundException", (await WaitForEndAsync(arn)).FailureCode);
        await Assert.ThrowsAsync<ResourceNotFoundException>(() => StartAsync(RequestOf(table)));
        await Assert.ThrowsAsync<ResourceNotFoundException>(() => DescribeAsync(arn[..^8] + "00000000"));
    }

    private static (string Status, long? Processed, long? Failed) CountsOf(BulkOperationDescription operation)
        => (operation.BulkOperationStatus, operation.ProcessedItemCount, operation.FailedItemCount);

    private static StartBulkPutItemsRequest RequestOf(string table) => new()
    {
        TableName = table,
        InputS3Configuration = new()
        {
            S3Bucket = RecoveryServer.Bucket,
            S3KeyPrefix = $"{table}/in/",
            InputFormat = "DYNAMODB_JSON",
        },
        OutputS3Configuration = new()
        {
            S3Bucket = RecoveryServer.Bucket,
            S3KeyPrefix = $"{table}/out",
            OutputType = ["ERROR", "CONDITION_CHECK_FAILURE"],
        },
    };

    private string InputOf(string table, string name = "0") => Path.Join(server.BucketPath, table, "in", name);

    private JsonNode[] Output(string table, string part)
        => BucketLines.Read(Path.Join(server.BucketPath, table, "out/AWSDynamoDB/BulkOperation"), part);

    private async Task<string> CreateAsync(params string[] records)
    {
        string table = (await server.CreateTableAsync()).TableName;
        Directory.CreateDirectory(InputOf(table, ""));
        await File.WriteAllLinesAsync(InputOf(table), records.Select(static one => one.Replace('\'', '"')), Token);
        return table;
    }

    private async Task<string> StartAsync(StartBulkPutItemsRequest request)
        => (await Client.StartBulkPutItemsAsync(request, Token)).BulkOperationDescription.BulkOperationArn;

    private async Task<BulkOperationDescription> DescribeAsync(string arn)
        => (await Client.DescribeBulkOperationAsync(new() { BulkOperationArn = arn }, Token)).BulkOperationDescription;

    private Task<CancelBulkOperationResponse> CancelAsync(string arn)
        => Client.CancelBulkOperationAsync(new() { BulkOperationArn = arn }, Token);

    private Task<BulkOperationDescription> WaitForEndAsync(string arn)
        => server.WaitAsync(() => DescribeAsync(arn), static operation => operation.EndTime is not null);

    private async Task<BulkOperationDescription> RunAsync(StartBulkPutItemsRequest request)
        => await WaitForEndAsync(await StartAsync(request));
}
