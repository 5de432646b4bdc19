using DynaCluster.Client;
using DynaCluster.Client.Errors;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Protocol.Api;
using Grpc.Core;
using Grpc.Net.Client;
using Grpc.Reflection.V1;

namespace DynaCluster.Cluster.Tests.Client;

/// <summary>The SDK against a real server; every test has a table of its own.</summary>
[Collection<SharedServer>]
public sealed class ClientTests(SharedServer fixture) : IAsyncLifetime
{
    private readonly DynaClient _client = fixture.Client;

    private static string Table => TestContext.Current.TestMethod!.MethodName; // a test runs

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
        => await _client.CreateTableAsync(Table, ("pk", "S"), ("sk", "N"), Token);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task An_item_of_all_types_comes_back_as_it_was_put()
    {
        AttributeMap item = new()
        {
            ["pk"] = "k",
            ["sk"] = -1.5m,
            ["binary"] = new byte[] { 0, 255 },
            ["bool"] = true,
            ["null"] = new AttributeValue { Null = true },
            ["list"] = AttributeValue.List("ä", 2, new AttributeMap { ["deep"] = "€" }),
            ["strings"] = new AttributeValue { Ss = new StringSet { Values = { "a", "b" } } },
            ["numbers"] = new AttributeValue { Ns = new NumberSet { Values = { "1", "2.5" } } },
        };
        await _client.PutAsync(Table, item, Token);
        Assert.Equal(item, await _client.GetAsync(Table, new() { ["pk"] = "k", ["sk"] = -1.5m }, Token));
    }

    [Fact]
    public async Task A_transaction_is_done_as_a_whole_or_says_which_action_could_not_be()
    {
        AttributeMap one = new() { ["pk"] = "k", ["sk"] = 1, ["n"] = 5 };
        AttributeMap two = new() { ["pk"] = "k", ["sk"] = 2 };
        await _client.TransactWriteItemsAsync(
            new TransactWriteItemsRequest
            {
                TransactItems =
                {
                    new TransactWriteItem { Put = new PutItemRequest { TableName = Table, Item = one } },
                    new TransactWriteItem { Put = new PutItemRequest { TableName = Table, Item = two } },
                },
            },
            Token);
        TransactionCanceledException refused = await Assert.ThrowsAsync<TransactionCanceledException>(
            () => _client.TransactWriteItemsAsync(
                new TransactWriteItemsRequest
                {
                    TransactItems =
                    {
                        new TransactWriteItem { Delete = new DeleteItemRequest { TableName = Table, Key = two } },
                        new TransactWriteItem
                        {
                            ConditionCheck = new ConditionCheck
                            {
                                TableName = Table,
                                Key = new() { ["pk"] = "k", ["sk"] = 1 },
                                ConditionExpression = "n > :n",
                                ExpressionAttributeValues = { [":n"] = 5 },
                                ReturnValuesOnConditionCheckFailure = "ALL_OLD",
                            },
                        },
                    },
                },
                Token));
        Assert.Equal(["None", "ConditionalCheckFailed"], refused.Reasons.Select(static reason => reason.Code));
        Assert.Equal(one, refused.Reasons[1].Item);
        TransactGetItemsResponse found = await _client.TransactGetItemsAsync(
            new TransactGetItemsRequest
            {
                TransactItems =
                {
                    new GetItemRequest { TableName = Table, Key = two },
                    new GetItemRequest { TableName = Table, Key = new() { ["pk"] = "k", ["sk"] = 3 } },
                },
            },
            Token);
        Assert.Equal([two, null], found.Responses.Select(static item => item.Item));
    }

    [Fact]
    public async Task A_table_is_tagged()
    {
        string arn = (await _client.DescribeTableAsync(Table, Token)).TableArn;
        await _client.TagAsync(arn, [new("stage", "test"), new("team", "")], Token);
        await _client.UntagAsync(arn, ["stage"], Token);
        Assert.Equal([new Tag { Key = "team", Value = "" }], await _client.ListTagsAsync(arn, Token));
    }

    [Fact]
    public async Task Time_to_live_that_was_enabled_is_described()
    {
        UpdateTimeToLiveResponse updated = await _client.UpdateTimeToLiveAsync(Table, "expires", enabled: true, Token);
        DescribeTimeToLiveResponse described = await _client.DescribeTimeToLiveAsync(Table, Token);
        Assert.Equal(
            ("expires", true, "expires"),
            (updated.TimeToLiveSpecification.AttributeName, updated.TimeToLiveSpecification.Enabled,
                described.AttributeName));
        Assert.StartsWith("ENABL", described.TimeToLiveStatus, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Time_to_live_that_is_disabled_is_not_disabled_again()
    {
        ValidationException refused = await Assert.ThrowsAsync<ValidationException>(
            () => _client.UpdateTimeToLiveAsync(Table, "expires", enabled: false, Token));
        Assert.Equal("TimeToLive is already disabled", refused.Message);
    }

    [Fact]
    public async Task A_failed_condition_is_its_own_exception_with_the_item_however_large()
    {
        AttributeMap item = new() { ["pk"] = "k", ["sk"] = 1, ["large"] = new string('x', 390_000) };
        await _client.PutAsync(Table, item, Token);
        ConditionalCheckFailedException failure = await Assert.ThrowsAsync<ConditionalCheckFailedException>(
            () => _client.PutItemAsync(
                new PutItemRequest
                {
                    TableName = Table,
                    Item = item,
                    ConditionExpression = "attribute_not_exists(pk)",
                    ReturnValuesOnConditionCheckFailure = "ALL_OLD",
                },
                Token));
        Assert.Equal(item, failure.Item);
    }

    [Fact]
    public async Task An_update_answers_what_it_changed()
    {
        UpdateItemResponse answer = await _client.UpdateItemAsync(
            new UpdateItemRequest
            {
                TableName = Table,
                Key = new() { ["pk"] = "k", ["sk"] = 1 },
                UpdateExpression = "ADD hits :one",
                ExpressionAttributeValues = { [":one"] = 1 },
                ReturnValues = "UPDATED_NEW",
            },
            Token);
        Assert.Equal(new AttributeMap { ["hits"] = 1 }, answer.Attributes);
    }

    [Fact]
    public async Task A_query_visits_all_pages_in_order()
    {
        await WriteManyAsync(60);
        List<string> found = [];
        await foreach (AttributeMap item in _client.QueryAsync(
            new QueryRequest
            {
                TableName = Table,
                KeyConditionExpression = "pk = :k",
                ExpressionAttributeValues = { [":k"] = "many" },
                Limit = 7,
            },
            Token))
        {
            found.Add(item["sk"].N);
        }

        Assert.Equal(Enumerable.Range(0, 60).Select(i => $"{i}"), found);
    }

    [Fact]
    public async Task A_scan_visits_all_pages()
    {
        await WriteManyAsync(60);
        int pages = 0;
        int items = 0;
        await foreach (ScanResponse page in _client.ScanPagesAsync(
            new ScanRequest { TableName = Table, Limit = 25 }, Token))
        {
            pages++;
            items += page.Count;
        }

        Assert.Equal((60, true), (items, pages > 2));
    }

    [Fact]
    public async Task A_batch_read_finds_what_a_batch_wrote()
    {
        await WriteManyAsync(130);
        int found = 0;
        await foreach (AttributeMap item in _client.BatchGetAsync(
            Table, Enumerable.Range(0, 150).Select(i => new AttributeMap { ["pk"] = "many", ["sk"] = i }), Token))
        {
            found++;
        }

        Assert.Equal(130, found);
    }

    [Fact]
    public async Task Tables_are_listed_described_and_deleted()
    {
        TableDescription table = await _client.DescribeTableAsync(Table, Token);
        await _client.DeleteTableAsync(Table, Token);
        List<string> left = await _client.ListTablesAsync(Token).ToListAsync(Token);
        Assert.Equal((Table, "ACTIVE", false), (table.TableName, table.TableStatus, left.Contains(Table)));
    }

    [Fact]
    public async Task A_table_that_is_not_there_is_its_own_exception()
        => await Assert.ThrowsAsync<ResourceNotFoundException>(
            () => _client.GetAsync("nowhere", new() { ["pk"] = "k" }, Token));

    [Fact]
    public async Task Nobody_there_is_told_as_not_applied()
    {
        await using DynaClient lost = new(new DynaClientOptions
        {
            Endpoints = ["127.0.0.1:1"],
            RetriesMax = 1,
        });
        ServiceUnavailableException failure = await Assert.ThrowsAsync<ServiceUnavailableException>(
            () => lost.PutAsync(Table, new() { ["pk"] = "k", ["sk"] = 1 }, Token));
        Assert.True(failure.IsNotApplied);
    }

    [Fact]
    public async Task Reflection_lists_the_services_of_the_door()
    {
        using GrpcChannel channel = GrpcChannel.ForAddress(fixture.Server.Grpc);
        using AsyncDuplexStreamingCall<ServerReflectionRequest, ServerReflectionResponse> call =
            new ServerReflection.ServerReflectionClient(channel).ServerReflectionInfo(cancellationToken: Token);
        await call.RequestStream.WriteAsync(new ServerReflectionRequest { ListServices = "" }, Token);
        Assert.True(await call.ResponseStream.MoveNext(Token));
        await call.RequestStream.CompleteAsync();
        Assert.Equal(
            [
                "dynacluster.v1.Access", "dynacluster.v1.Admin", "dynacluster.v1.Backups",
                "dynacluster.v1.CapacityAdmin", "dynacluster.v1.Items", "dynacluster.v1.RegionAdmin",
                "dynacluster.v1.Regions",
            ],
            call.ResponseStream.Current.ListServicesResponse.Service.Select(service => service.Name).Order());
    }

    [Fact]
    public async Task DescribeEndpoints_returns_a_host_in_Punycode_as_it_was_sent()
    {
        foreach (string host in (string[])["xn--0.example", "xn--bcher-kva.example:8001"])
        {
            using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
            http.DefaultRequestHeaders.Host = host;
            using GrpcChannel channel = GrpcChannel.ForAddress(fixture.Server.Grpc, new() { HttpClient = http });
            DescribeEndpointsResponse response =
                await new Items.ItemsClient(channel).DescribeEndpointsAsync(new(), cancellationToken: Token);
            Assert.Equal(host, Assert.Single(response.Endpoints).Address);
        }
    }

    private Task WriteManyAsync(int count)
        => _client.BatchWriteAsync(
            Table,
            Enumerable.Range(0, count).Select(i => new BatchWrite
            {
                Put = new AttributeMap { ["pk"] = "many", ["sk"] = i },
            }),
            Token);
}
