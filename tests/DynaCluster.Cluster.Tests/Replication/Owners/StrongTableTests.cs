using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using DynaCluster.Chaos.Regions;
using DynaCluster.Client;
using DynaCluster.Client.Errors;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol.Api;
using DynaCluster.Replication.Links;
using DynaCluster.Telemetry.Metrics;
using Grpc.Core;
using static DynaCluster.Cluster.Tests.Replication.Owners.StrongRegion;

namespace DynaCluster.Cluster.Tests.Replication.Owners;

/// <summary>Strongly consistent tables while all regions work. Each test has its own tables.</summary>
[Trait("Suite", "strong")]
public sealed class StrongTableTests(StrongLab lab) : IClassFixture<StrongLab>
{
    private const string Strong = "`MultiRegionConsistency`:`STRONG`";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory(Explicit = true)]
    [InlineData("three", false)]
    [InlineData("witnessed", true)]
    public async Task A_table_with_items_is_converted_and_dissolved_while_it_is_written(string table, bool hasWitness)
    {
        await lab.Us.CreateAsync(table);
        await lab.Us.DoAsync("UpdateItem", table, Add("old", 7));
        using CancellationTokenSource stop = new();
        Task<int> counting = CountAsync(lab.Us, table, stop.Token);

        await lab.ConvertAsync(table, hasWitness);
        Assert.Equal(7, await lab.Eu.ReadAsync(table, "old", isStrong: false));
        await lab.Eu.DoAsync("UpdateItem", table, Add("old", 1));
        await lab.Ap.UntilAsync(table, hasWitness ? "absent" : "STRONG ACTIVE ACTIVE ACTIVE");
        Assert.Null((await lab.Eu.DoAsync("DescribeTable", table))["Table"]!["LatestStreamArn"]);

        await lab.Us.DoAsync("UpdateTable", table, StrongLab.Members("Delete", hasWitness));
        await lab.Us.UntilAsync(table, "ACTIVE");
        await lab.Eu.UntilAsync(table, "absent");
        await UntilStretchLogsAsync($"Table {table} is now owned by us-east-1");
        await stop.CancelAsync();
        Assert.Equal(
            (await counting, 8), (await lab.Us.ReadAsync(table, "count"), await lab.Us.ReadAsync(table, "old")));
        await lab.Us.DoAsync("DeleteTable", table);
    }

    [Fact(Explicit = true)]
    public async Task A_rewind_is_rejected()
    {
        const string Table = "rewound";
        await CreateAsync(Table);
        string now = $"{TimeProvider.System.GetUtcNow().ToUnixTimeSeconds()}";

        (int code, string output) = await lab.Cli.RunAsync(
            "table", "rewind", Table, "--from", "1700000000", "--to", now, "--apply", "--allow-global", "--region",
            lab.Eu.Name);

        Assert.True(code == 1 && output.Contains("cannot be rewound", StringComparison.Ordinal), output);
    }

    [Fact(Explicit = true)]
    public async Task Every_region_searches_a_vector_index_that_was_there_before_or_is_added_later()
    {
        const string Table = "vectors";
        static string Index(string name) => $$$"""
            `VectorIndexUpdates`:[{`Create`:{`IndexName`:`{{{name}}}`,`VectorAttribute`:{`AttributeName`:`emb`},
            `Dimensions`:1,`DistanceFunction`:`DOT_PRODUCT`,`Projection`:{`ProjectionType`:`ALL`}} }]
            """;
        static string Put(int key)
            => $"`Item`:{{`pk`:{{`S`:`{key}`}},`sk`:{{`N`:`0`}},`emb`:{{`L`:[{{`N`:`{key}`}}]}}}}";
        static Task UntilScoresAsync(StrongRegion region, string index, string scores)
            => Eventually.IsSoAsync($"{index} in {region.Name} returns {scores}", async () =>
            {
                JsonNode body = (await region.CallAsync(
                    "SearchVectors", Table, $"`IndexName`:`{index}`,`TopK`:9,`SearchVector`:[{{`N`:`1`}}]")).Body;
                return string.Join(' ', body["SearchResults"]?.AsArray().Select(static one => one!["Score"]) ?? [])
                    == scores ? null : body.ToJsonString();
            });

        await lab.Us.CreateAsync(Table);
        await lab.Us.DoAsync("PutItem", Table, Put(1));
        await lab.Us.DoAsync("UpdateTable", Table, Index("early"));
        await UntilScoresAsync(lab.Us, "early", "1.0");
        await lab.ConvertAsync(Table);
        await lab.Eu.DoAsync("PutItem", Table, Put(2));
        Assert.Contains("Invalid size", await lab.Ap.FailAsync("PutItem", Table, Put(3).Replace("[", "[{`N`:`0`},")));
        await lab.Ap.DoAsync("UpdateTable", Table, Index("late"));
        await Task.WhenAll(
            from region in lab.Regions
            from index in new[] { "early", "late" }
            select UntilScoresAsync(region, index, "2.0 1.0"));
    }

    [Fact(Explicit = true)]
    public async Task HazardG06_every_stream_has_each_increment_of_all_regions_in_order()
    {
        const string Table = "counter";
        await CreateAsync(Table);
        await Task.WhenAll(lab.Regions.Select(static region => region.EnableStreamAsync(Table)));
        JsonNode[] results = await Task.WhenAll(
            from region in lab.Regions
            from _ in Enumerable.Range(0, 40)
            select region.DoAsync("UpdateItem", Table, Add("a", 1) + ",`ReturnValues`:`ALL_NEW`"));

        int?[] expected = [.. Enumerable.Range(1, results.Length).Cast<int?>()];
        Assert.Equal(expected, results.Select(static result => NumberOf(result["Attributes"])).Order());
        foreach (StrongRegion region in lab.Regions)
        {
            await UntilMirroredAsync(region, Table, "a", results.Length);
            Assert.Equal(
                expected, (await region.ReadStreamAsync(Table))
                    .Select(static one => NumberOf(one["dynamodb"]!["NewImage"])));
            Assert.Equal(
                results.Length, NumberOf((await region.DoAsync("Scan", Table, "`IndexName`:`global`"))["Items"]![0]));
        }
    }

    [Fact(Explicit = true)]
    public async Task Every_kind_of_strong_read_sees_the_write_that_another_region_has_just_made()
    {
        const string Table = "reads", Query = "`ConsistentRead`:true,`KeyConditionExpression`:`pk = :a`,"
            + "`ExpressionAttributeValues`:{`:a`:{`S`:`a`}}";
        const string Where = "WHERE pk = 'a' AND sk = 0";
        await CreateAsync(Table);
        await using DynaClient grpc = new(lab.Ap.GrpcAddress);
        AttributeMap key = new() { ["pk"] = "a", ["sk"] = 0 };
        Func<Task<JsonNode?>>[] reads =
        [
            async () => (await lab.Ap.DoAsync("Query", Table, Query))["Items"]![0],
            async () => (await lab.Ap.DoAsync("Query", Table, Query + ",`IndexName`:`local`"))["Items"]![0],
            async () => (await lab.Ap.DoAsync("Scan", Table, "`ConsistentRead`:true"))["Items"]![0],
            async () => (await lab.Ap.DoAsync(
                "ExecuteStatement", null, $"`ConsistentRead`:true,`Statement`:`SELECT * FROM {Table} {Where}`"))
                ["Items"]![0],
            async () => (await lab.Ap.DoAsync(
                "BatchGetItem", null,
                $"`RequestItems`:{{`{Table}`:{{`ConsistentRead`:true,`Keys`:[{Key("a")[6..]}]}}}}"))
                ["Responses"]![Table]![0],
            async () => (await lab.Ap.DoAsync(
                "TransactGetItems", null, $"`TransactItems`:[{{`Get`:{{`TableName`:`{Table}`,{Key("a")}}}}}]"))
                ["Responses"]![0]!["Item"],
        ];
        foreach ((int at, Func<Task<JsonNode?>> read) in reads.Index())
        {
            await lab.Eu.DoAsync("UpdateItem", Table, Add("a", 1));
            Assert.Equal(at + 1, NumberOf(await read()));
        }

        await lab.Eu.DoAsync("ExecuteStatement", null, $"`Statement`:`UPDATE {Table} SET n = 50 {Where}`");
        Assert.Equal(
            "50", (await grpc.GetItemAsync(new() { TableName = Table, Key = key, ConsistentRead = true }, Token))
                .Item["n"].N);
        await grpc.DeleteAsync(Table, key, Token);
        Assert.Null(await lab.Us.ReadAsync(Table, "a"));
    }

    [Fact(Explicit = true)]
    public async Task A_transaction_spans_strong_tables_once_per_token_and_cannot_include_another_table()
    {
        static string Transfer(string to, string token) => $"`ClientRequestToken`:`{token}`,`TransactItems`:["
            + $"{{`Update`:{{`TableName`:`debits`,{Add("a", -5)}}}}},"
            + $"{{`Update`:{{`TableName`:`{to}`,{Add("b", 5)}}}}}]";
        await Task.WhenAll(CreateAsync("debits"), CreateAsync("credits"), lab.Us.CreateAsync("plain"));

        await lab.Eu.DoAsync("TransactWriteItems", null, Transfer("credits", "one"));
        await lab.Eu.DoAsync("TransactWriteItems", null, Transfer("credits", "one"));
        Assert.StartsWith(
            "400 A transaction that uses",
                await lab.Us.FailAsync("TransactWriteItems", null, Transfer("plain", "two")));
        Assert.Equal((-5, 5), (await lab.Ap.ReadAsync("debits", "a"), await lab.Ap.ReadAsync("credits", "b")));
    }

    [Fact(Explicit = true)]
    public async Task HazardG08_only_the_owner_expires_an_item_and_every_stream_names_the_service()
    {
        const string Table = "expiring";
        await CreateAsync(Table);
        await Task.WhenAll(lab.Regions.Select(static region => region.EnableStreamAsync(Table)));
        await lab.Ap.DoAsync(
            "UpdateTimeToLive", Table, "`TimeToLiveSpecification`:{`Enabled`:true,`AttributeName`:`n`}");
        await lab.Eu.DoAsync("UpdateItem", Table, Add("a", (int)TimeProvider.System.GetUtcNow().ToUnixTimeSeconds()));

        foreach (StrongRegion region in lab.Regions)
        {
            await Eventually.IsSoAsync("the item expires", async () => (await region.ReadStreamAsync(Table)).Count > 1);
            Assert.Equal(
                ["INSERT ", "REMOVE Service"],
                (await region.ReadStreamAsync(Table))
                    .Select(static one => $"{one["eventName"]} {one["userIdentity"]?["Type"]}"));
        }

        using StrongRegion leader = new(StrongLab.Stretch, lab.StretchPort(1), secrets: null);
        double[] expired = await Task.WhenAll(lab.Regions.Prepend(leader).Select(
            static one => one.ReadMetricAsync("dynacluster_time_to_live_deleted_items_total", Table)));
        Assert.Equal([1, 0, 0, 0], expired);
    }

    [Fact(Explicit = true)]
    public async Task HazardG10_each_region_is_charged_once_for_a_write_and_the_caller_for_a_failed_condition()
    {
        const string Table = "charged";
        await CreateAsync(Table);
        await lab.Eu.DoAsync("PutItem", Table, $"`Item`:{Key("a")[6..]}");
        Assert.StartsWith("400 The conditional", await lab.Eu.FailAsync(
            "DeleteItem", Table, $"{Key("a")},`ConditionExpression`:`attribute_not_exists(pk)`"));

        async Task<double> UnitsAsync(StrongRegion region)
            => await region.ReadMetricAsync("dynacluster_consumed_write_capacity_units_total", Table)
                + await region.ReadMetricAsync("dynacluster_replicated_write_capacity_units_total", Table);
        await Eventually.IsSoAsync("the regions are charged 1, 2 and 1 units", async ()
            => string.Join(' ', await Task.WhenAll(lab.Regions.Select(UnitsAsync))) is var units && units == "1 2 1"
                ? null
                : units);
    }

    [Fact(Explicit = true)]
    public async Task HazardG11_a_backup_has_the_write_that_another_region_has_just_made()
    {
        await CreateAsync("saved");
        await lab.Eu.DoAsync("UpdateItem", "saved", Add("a", 3));
        string backup = $"`BackupArn`:`{(await lab.Ap.DoAsync("CreateBackup", "saved", "`BackupName`:`now`"))
            ["BackupDetails"]!["BackupArn"]}`";

        await Eventually.IsSoAsync("the backup is restored", async () => (await lab.Ap.CallAsync(
            "RestoreTableFromBackup", null, $"{backup},`TargetTableName`:`restored`")).Status == 200);
        await lab.Ap.UntilAsync("restored", "ACTIVE");
        Assert.Equal(3, await lab.Ap.ReadAsync("restored", "a"));
    }

    [Fact(Explicit = true)]
    public async Task HazardG19_a_mirror_that_has_lost_an_item_does_not_become_the_owner()
    {
        const string Table = "damaged";
        await CreateAsync(Table);
        await lab.Us.DoAsync("UpdateItem", Table, Add("a", 1));
        await UntilMirroredAsync(lab.Us, Table, "a", 1);
        using ClusterWatch watch = WatchOf(lab.Us.Port), owner = WatchOf(lab.StretchPort(1));
        await Task.WhenAll(watch.MeetAsync(Eventually.Patience, Token), owner.MeetAsync(Eventually.Patience, Token));
        using RegionClient mirror = new([lab.Us.GrpcAddress], TimeProvider.System);
        Assert.Null(await TableCheck.DeleteOneAsync(
            mirror, (await watch.TableAsync(Table, Token)).Global, StrongLab.Stretch, owner.Cluster, Token));

        await lab.Us.DoAsync("UpdateTable", Table, StrongLab.Members("Delete", hasWitness: false));
        await UntilStretchLogsAsync("differ from the owner");
        await lab.Us.UntilAsync(Table, "STRONG ACTIVE ACTIVE ACTIVE");
        Assert.Equal(1, await lab.Us.ReadAsync(Table, "a"));

        static ClusterWatch WatchOf(int port)
            => new([new(0, "127.0.0.1", port, port + 100, 0) { Data = "", Log = "" }]);
    }

    [Fact(Explicit = true)]
    public async Task HazardG24_a_stretch_node_serves_no_client()
    {
        await CreateAsync("private");
        using StrongRegion http = new(StrongLab.Stretch, lab.StretchPort(1), secrets: null);
        await using DynaClient grpc = new(http.GrpcAddress);

        await Assert.ThrowsAsync<HttpRequestException>(() => http.CallAsync("Scan", "private"));
        DynaException failure = await Assert.ThrowsAnyAsync<DynaException>(
            () => grpc.PutAsync("private", new() { ["pk"] = "a", ["sk"] = 0 }, Token));
        Assert.Equal(StatusCode.Unimplemented, Assert.IsType<RpcException>(failure.InnerException).StatusCode);
        Assert.Null(await lab.Us.ReadAsync("private", "a"));
    }

    [Fact(Explicit = true)]
    public async Task Invalid_requests_get_the_errors_of_the_service()
    {
        static string Replicas(string action, string region)
            => $"`ReplicaUpdates`:[{StrongLab.Member(action, region)}]";
        static string Witness(string action, string region)
            => $"`GlobalTableWitnessUpdates`:[{StrongLab.Member(action, region)}]";
        string eu = Replicas("Create", "eu-west-1"), drop = Replicas("Delete", "eu-west-1");
        await Task.WhenAll(lab.Us.CreateAsync("single"), lab.Us.CreateAsync("double"), CreateAsync("triple"));
        await lab.ConvertAsync("double", hasWitness: true);

        foreach ((string table, string members, string error) in ((string, string, string)[])
        [
            ("single", $"{Strong},{eu}", "Unsupported replica count"),
            ("single", $"{eu},{Witness("Create", "ap-south-1")}", "MultiRegionConsistency must be set as STRONG"),
            ("single", Strong, "At least one of"),
            ("single", $"{Strong},{eu},{Witness("Create", "eu-west-1")}", "Cannot target multiple regions"),
            ("single", $"{Strong},{eu},{Witness("Create", "us-east-1")}", "Cannot add a witness in the same region"),
            ("single", $"{Strong},{eu},{Witness("Create", "us-west-1")}", "STRONG: [us-west-1]."),
            ("single", $"{Strong},{StrongLab.Members("Create", false)},`DeletionProtectionEnabled`:true",
                "must not also"),
            ("double", Replicas("Create", "ap-south-1"), "Cannot add replicas to a global table with strong"),
            ("double", $"`MultiRegionConsistency`:`EVENTUAL`,{Replicas("Create", "ap-south-1")}",
                "unsupported on existing"),
            ("double", $"{Strong},{drop}", "Only Replica Create actions"),
            ("double", drop, "does not include all witnesses"),
            ("double", $"{drop},{Witness("Delete", "us-west-1")}", "without these witnesses: [us-west-1]."),
            ("triple", drop, "Deletion of only one table replica"),
        ])
        {
            Assert.Matches($"^400 .*{Regex.Escape(error)}",
                await lab.Us.FailAsync("UpdateTable", table, members));
        }

        Assert.StartsWith("400 Deletion of only one table replica", await lab.Eu.FailAsync("DeleteTable", "triple"));
        Assert.Contains("still has a replica", (await lab.Cli.RunAsync(
            "table", "discard", "triple", "--accept-loss", "--region", StrongLab.Stretch)).Output);
        await lab.Us.UntilAsync("single", "ACTIVE");
    }

    [Fact(Explicit = true)]
    public async Task Every_metric_has_its_listed_labels()
    {
        await CreateAsync("watched");
        foreach (MetricDefinition metric in StrongMetricList.All)
        {
            string[] series = [];
            await Eventually.IsSoAsync(
                $"{metric} has a series", async () => (series = await lab.Eu.ReadSeriesAsync($"{metric}")).Length > 0);
            Assert.Equal(
                metric.Labels.Order(),
                Regex.Matches(series[0], @"\w+(?==)").Select(static one => one.Value)
                    .Except(["otel_scope_name"]).Order());
        }
    }

    [Fact(Explicit = true)]
    public async Task Strict_validation_rejects_what_the_service_lacks()
    {
        const string Ttl = "`TimeToLiveSpecification`:{`Enabled`:true,`AttributeName`:`n`}";
        const string Plain = "`BillingMode`:`PAY_PER_REQUEST`,`KeySchema`:[{`AttributeName`:`pk`,`KeyType`:`HASH`}],"
            + "`AttributeDefinitions`:[{`AttributeName`:`pk`,`AttributeType`:`S`}]";
        const string Item = "{`TableName`:`plain`,`Key`:{`pk`:{`S`:`a`}}}";
        string convert = $"{Strong},{StrongLab.Members("Create", hasWitness: false)}";
        await using StrongLab strict = new() { Options = ["--set", "strict-validation=true"], Cli = new(shift: 90) };
        await strict.InitializeAsync();
        await strict.Us.CreateAsync("indexed");
        await Task.WhenAll(
            strict.Us.DoAsync("CreateTable", "plain", Plain), strict.Us.DoAsync("CreateTable", "expiring", Plain));
        await strict.Us.DoAsync("UpdateTimeToLive", "expiring", Ttl);
        await strict.ConvertAsync("plain");

        foreach ((string operation, string? table, string members, string lack) in ((string, string?, string, string)[])
        [
            ("UpdateTable", "indexed", convert, "Local secondary indexes are"),
            ("UpdateTable", "expiring", convert, "Time To Live is"),
            ("UpdateTimeToLive", "plain", Ttl, "Time To Live is"),
            ("TransactWriteItems", null, $"`TransactItems`:[{{`Delete`:{Item}}}]", "Transactions are"),
            ("TransactGetItems", null, $"`TransactItems`:[{{`Get`:{Item}}}]", "Transactions are"),
        ])
        {
            Assert.StartsWith($"400 {lack} not supported", await strict.Us.FailAsync(operation, table, members));
        }
    }

    private static async Task<int> CountAsync(StrongRegion region, string table, CancellationToken stop)
    {
        int count = 0;
        for (; !stop.IsCancellationRequested; count++)
        {
            await region.DoAsync("UpdateItem", table, Add("count", 1));
        }

        return count;
    }

    private static Task UntilMirroredAsync(StrongRegion region, string table, string key, int value)
        => Eventually.IsSoAsync(
        $"{region.Name} has the write", async () => await region.ReadAsync(table, key, isStrong: false) == value);

    private Task UntilStretchLogsAsync(string text) => Eventually.IsSoAsync($"a stretch node logs {text}", ()
        => Task.FromResult(Directory.GetFiles(Path.Combine(lab.Cli.Folder, StrongLab.Stretch), "*.log")
            .SelectMany(File.ReadLines).Any(line => line.Contains(text))));

    private async Task CreateAsync(string table)
    {
        await lab.Us.CreateAsync(table);
        await lab.ConvertAsync(table);
    }
}
