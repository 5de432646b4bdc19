using System.Text;
using System.Text.Json.Nodes;
using DynaCluster.Capacity.Metering;
using DynaCluster.Capacity.Patterns;
using DynaCluster.Capacity.Services;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Tests.Expressions;
using Google.Protobuf;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Capacity.Patterns;

/// <summary>The patterns of two nodes, and the advice that follows from them.</summary>
public sealed class PatternTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly ExpressionRequest _request = new("""{":s":"x",":n":1}""");
    private readonly CapacityCatalog _catalog;
    private readonly NodeCapacity[] _nodes;
    private int _turn;

    public PatternTests()
    {
        _catalog = new CapacityCatalog(_time);
        _catalog.Create(5, change: static table => table.GlobalIndexes.Add(
            [Index("by-state", "state", ProjectionType.All), Index("by-shop", "shop", ProjectionType.KeysOnly)]));
        _nodes = [new(_catalog.View, _time), new(_catalog.View, _time)];
    }

    private TableSchema Table => _catalog.View.Current.Find("tab")!.Schema;

    [Theory]
    [InlineData("a = :s", 10, 21, 10, FindingKind.RepeatedScan)]
    [InlineData("a > :s", 10, 21, 10, FindingKind.WastefulFilter)]
    [InlineData("a = :s OR b = :s", 10, 21, 10, FindingKind.WastefulFilter)]
    [InlineData("a = :s", 9, 1000, 0, null)]
    [InlineData("a = :s", 10, 1000, 500, null)]
    [InlineData("a = :s", 1000, 9, 0, null)]
    public async Task A_Scan_is_reported_if_it_is_repeated_and_discards_many_items_and_most_of_them(
        string filter, int scans, int read, int returned, FindingKind? expected)
    {
        Scan(filter, scans, read, returned);
        Assert.Equal(expected, (await FindAsync()).SingleOrDefault()?.Kind);
    }

    [Fact]
    public async Task The_pages_of_one_Scan_are_no_repetition()
    {
        Scan("a = :s", scans: 1);
        Scan("a = :s", scans: 100, change: static page => page.IsFirstPage = false);
        Assert.Empty(await FindAsync());
    }

    [Theory]
    [InlineData("pk = :s AND a = :s", "", "Query the table")]
    [InlineData("a = :s AND #state = :s", "", "Query the index by-state")]
    [InlineData("shop = :s", "pk", "Query the index by-shop")]
    [InlineData("shop = :s", "pk, a", "by-shop-2 shop:S INCLUDE a")]
    [InlineData("shop = :s", "", "by-shop-2 shop:S ALL")]
    [InlineData("b > :n AND a = :s AND c = :s", "", "by-a-b a:S b:N ALL")]
    public async Task The_remedy_of_a_Scan_is_a_key_that_exists_or_else_a_new_index(
        string filter, string projection, string remedy)
    {
        Scan(filter, change: scan => scan.Projection = projection == "" ? null : Plan(_request.Projection(projection)));
        PatternFinding finding = Assert.Single(await FindAsync());
        if (finding.UpdateTable.Length == 0)
        {
            Assert.StartsWith(remedy, finding.Remedy);
            return;
        }

        JsonNode request = JsonNode.Parse(finding.UpdateTable)!;
        JsonNode index = request["GlobalSecondaryIndexUpdates"]![0]!["Create"]!;
        object?[] words =
        [
            index["IndexName"],
            .. request["AttributeDefinitions"]!.AsArray()
                .Select(one => $"{one!["AttributeName"]}:{one["AttributeType"]}"),
            index["Projection"]!["ProjectionType"], .. index["Projection"]!["NonKeyAttributes"]?.AsArray() ?? [],
        ];
        Assert.Equal(remedy, string.Join(' ', words));
        Assert.Equal(5, (int)index["ProvisionedThroughput"]!["ReadCapacityUnits"]!);
        Assert.Contains("turn on auto scaling for the index", finding.Remedy);
    }

    [Theory]
    [InlineData("shop = :s", "Query the index by-shop")]
    [InlineData("a = :s", "KEYS_ONLY")]
    [InlineData("a = :s AND attribute_exists(b)", "\"NonKeyAttributes\":[\"b\"]")]
    public async Task A_Scan_that_only_counts_needs_no_attributes_except_those_of_its_filter(
        string filter, string remedy)
    {
        Scan(filter, change: static scan => scan.IsCount = true);
        PatternFinding finding = Assert.Single(await FindAsync());
        Assert.Contains(remedy, finding.Remedy + finding.UpdateTable);
    }

    [Theory]
    [InlineData(19, 0, 1, "KEYS_ONLY")]
    [InlineData(20, 0, 1, null)]
    [InlineData(9, 11, 2, "INCLUDE")]
    [InlineData(9, 11, 3, "ALL")]
    [InlineData(0, 0, 20, "INCLUDE")]
    [InlineData(0, 0, 22, "ALL")]
    public async Task A_new_index_stays_within_the_limits_of_indexes_and_projected_attributes(
        int indexes, int attributesOfEach, int attributesRead, string? projection)
    {
        static IEnumerable<string> Names(int count) => Enumerable.Range(0, count).Select(static number => $"a{number}");
        _catalog.Delete();
        _catalog.Create(5, change: table => table.GlobalIndexes.Add(Names(indexes).Select(name =>
        {
            GlobalIndexDefinition index = Index(
                $"by-{name}", "other", attributesOfEach > 0 ? ProjectionType.Include : ProjectionType.KeysOnly);
            index.NonKeyAttributes.Add(Names(attributesOfEach));
            return index;
        })));
        Scan("a0 = :s", change: scan
            => scan.Projection = Plan(_request.Projection(string.Join(", ", Names(attributesRead)))));

        PatternFinding finding = Assert.Single(await FindAsync());
        Assert.Equal(projection is null, finding.Remedy.Contains("delete one first"));
        Assert.Equal(projection, finding.UpdateTable.Length == 0 ? null : (string?)JsonNode.Parse(finding.UpdateTable)!
            ["GlobalSecondaryIndexUpdates"]![0]!["Create"]!["Projection"]!["ProjectionType"]);
    }

    [Fact]
    public async Task A_new_index_gets_the_key_type_of_a_Scan_that_has_matched()
    {
        Scan("a = :n", scans: 11, returned: 0);
        Assert.Equal("", Assert.Single(await FindAsync()).UpdateTable);
        Scan("a = :s", scans: 1);
        Assert.Contains("\"AttributeType\":\"S\"", Assert.Single(await FindAsync()).UpdateTable);
    }

    [Theory]
    [InlineData("a = :s", true)]
    [InlineData("#state = :s", false)]
    public async Task Replacing_the_Scan_of_a_sparse_index_by_another_key_gets_a_warning(string filter, bool warns)
    {
        Scan(filter, change: scan => scan.Global = Table.GlobalIndexes.Single(static one => one.Name == "by-state"));
        Assert.Equal(warns, Assert.Single(await FindAsync()).Remedy.Contains("have the keys of by-state"));
    }

    [Fact]
    public async Task An_index_that_should_replace_a_Scan_is_not_reported_as_unused()
    {
        WriteIndexes(units: 100);
        Scan("#state = :s");
        Assert.Equal(["", "by-shop"], (await FindAsync()).Select(static one => one.Index));
    }

    [Fact]
    public void A_search_shows_its_HASH_attribute_once()
    {
        ByteString term = Plan(_request.Filter("a = :s"));
        byte[] plan = [.. term.Span[..2], 1, (byte)(term.Length + 3), 0, 0, 0, 1, 0, 0, 0, 0, .. term.Span[2..]];
        PatternShape shape = new RequestPart(PatternKind.Search, Table)
        {
            Global = Table.GlobalIndexes[0],
            KeyCondition = new([[]], [], default),
            Condition = ByteString.CopyFrom(plan), // an empty conjunction, and then the term
        }.Describe(MeteredOperation.SearchVectors, out _);
        Assert.Equal(("state = ?", "a = ?"), (shape.KeyCondition, shape.Condition));
    }

    [Theory]
    [InlineData(10, 4096, 4096, 1, true)]
    [InlineData(9, 4096, 4096, 1, false)]
    [InlineData(10, 4095, 4095, 1, false)]
    [InlineData(10, 400_000, 100, 1, false)]
    [InlineData(10, 4096, 4096, 500, false)]
    public async Task An_update_is_reported_if_it_is_small_and_its_item_stays_large(
        int updates, int before, int after, int valueBytes, bool isReported)
    {
        ExpressionRequest request = new($$"""{":s":"{{new string('x', valueBytes)}}"}""");
        for (int i = 0; i < updates; i++)
        {
            RequestPart update = new(PatternKind.Update, Table) { Update = Plan(request.Update("SET a = :s")) };
            update.AddWrite(4, new WriteResponse { SizeBefore = (uint)before, SizeAfter = (uint)after });
            Record(update);
        }

        Assert.Equal(isReported ? [FindingKind.SmallUpdate] : [], (await FindAsync()).Select(static one => one.Kind));
    }

    [Fact]
    public async Task An_index_is_unused_until_any_node_reads_it_even_if_that_pattern_is_then_evicted()
    {
        WriteIndexes(units: 99);
        Assert.Empty(await FindAsync());
        WriteIndexes(units: 1);
        Assert.Equal(["by-shop", "by-state"], (await FindAsync()).Select(static one => one.Index).Order());
        Assert.Empty(await FindAsync(isComplete: false));

        Record(new RequestPart(PatternKind.Scan, Table) { Global = Table.GlobalIndexes[0] });
        Flood(2 * Limits.PatternsMax, requests: 4);
        Assert.DoesNotContain((await ObserveAsync()).Patterns, static one => one.Shape.Kind == PatternKind.Scan);
        Assert.Equal("by-shop", Assert.Single(await FindAsync()).Index);
    }

    [Fact]
    public async Task Writes_from_before_another_node_restarted_do_not_make_an_index_unused()
    {
        WriteIndexes(units: 100);
        Restart(1);
        Assert.Empty(await FindAsync());
        WriteIndexes(units: 100);
        Assert.Equal(2, (await FindAsync()).Count(static one => one.Evidence.Contains("cost 100 write units")));
    }

    [Theory]
    [InlineData(false, 0, false)]
    [InlineData(false, 1, true)]
    [InlineData(true, 0, true)]
    public async Task A_node_is_late_if_it_starts_after_a_reset_or_a_request_and_until_the_next_reset(
        bool resets, int scans, bool isLate)
    {
        async Task<(bool, bool)> LateAsync()
        {
            (ClusterPatterns observed, PatternReport[] reports) = (await ObserveAsync(), await ReportAsync(new()));
            return (observed.IsLate(reports[0]), observed.IsLate(reports[1]));
        }

        await ObserveAsync(resets);
        Scan("a = :s", scans);
        Restart(1);
        Assert.Equal((false, isLate), await LateAsync());
        await ObserveAsync(resets: true);
        Assert.Equal((false, false), await LateAsync());
    }

    [Theory]
    [InlineData(200, 200, true)]
    [InlineData(199, 0, false)]
    [InlineData(200, 201, false)]
    public async Task A_key_is_hot_with_half_of_the_requests_of_all_nodes(int own, int others, bool isHot)
    {
        Serve(0, Enumerable.Repeat("hot", own));
        Serve(1, Enumerable.Range(0, others).Select(static number => $"key{number}"));
        Assert.Equal(isHot ? [FindingKind.HotKey] : [], (await FindAsync()).Select(static one => one.Kind));
        _time.Advance(TimeSpan.FromMinutes(10));
        Assert.Empty(await FindAsync());
    }

    [Fact]
    public async Task Findings_outlive_their_table_and_end_with_a_reset()
    {
        Scan("a = :s");
        WriteIndexes(units: 100);
        Serve(0, Enumerable.Repeat("hot", 200));
        _catalog.Delete();
        PatternFinding[] findings = await FindAsync();
        Assert.Equal(4, findings.Count(static one => one.IsTableDeleted));

        _time.Advance(TimeSpan.FromSeconds(1));
        ClusterPatterns after = await ObserveAsync(resets: true);
        Assert.Equal((0, _time.GetUtcNow().ToUnixTimeMilliseconds()), (after.Patterns.Count, after.SinceMs));
        Assert.Empty(await FindAsync());
    }

    [Fact]
    public async Task A_flood_of_expressions_evicts_only_rare_patterns_and_their_requests_are_accounted_for()
    {
        Scan("a = :s");
        Flood(5 * Limits.PatternsMax, requests: 2);
        PatternReport[] reports = await ReportAsync(new() { BytesMax = int.MaxValue });
        Assert.All(reports, static one => Assert.InRange(one.Patterns.Count, 1, Limits.PatternsMax));
        Assert.Equal(
            10 + (10 * Limits.PatternsMax),
            reports.Sum(one => one.DroppedRequests + one.Patterns.Sum(p => p.Requests)));
        Assert.Equal(FindingKind.RepeatedScan, Assert.Single(await FindAsync()).Kind);

        PatternReport small = (await ReportAsync(new() { BytesMax = 1 }))[0];
        Assert.Equal((5, 5 * Limits.PatternsMax), (Assert.Single(small.Patterns).Requests, small.DroppedRequests));
    }

    [Fact]
    public async Task Percentiles_cover_all_nodes_and_are_at_most_a_quarter_too_high()
    {
        for (int request = 1; request <= 1000; request++)
        {
            Record(new RequestPart(PatternKind.Get, Table), microseconds: 1000 * request);
        }

        AccessPattern pattern = Assert.Single((await ObserveAsync()).Top(default, 1, _catalog.View.Current));
        Assert.InRange(pattern.MedianMicroseconds, 500_000, 625_000);
        Assert.InRange(pattern.P99Microseconds, 990_000, 1_237_500);
    }

    [Theory]
    [InlineData(PatternOrder.Errors, "ValidationException")]
    [InlineData(PatternOrder.Throttled, "ThrottlingException")]
    public async Task Other_errors_do_not_count_in_the_order_by_throttling(PatternOrder order, string first)
    {
        void Fail(PatternKind kind, string type) => _nodes[0].Patterns.Record(
            MeteredOperation.ExecuteStatement, new RequestPart(kind, Table),
            new RequestEnd(new ApiError(type, 400, "It failed."), _time.GetTimestamp(), 1));
        Fail(PatternKind.Get, "ThrottlingException");
        Fail(PatternKind.Put, "ValidationException");
        Fail(PatternKind.Put, "ValidationException");

        AccessPattern pattern = Assert.Single((await ObserveAsync()).Top(order, 1, _catalog.View.Current));
        Assert.Equal(first, Assert.Single(pattern.Errors).Key);
    }

    [Fact]
    public void Only_the_latest_requests_are_listed_and_long_messages_are_cut()
    {
        RecentRequests recent = new(_time);
        RequestEnd end = new(ApiErrors.Validation(new string('x', 1 << 20)), 0, 1);
        for (int request = 0; request <= RecentRequests.RecentRequestsMax; request++)
        {
            recent.Add("DescribeTable", null, null, "tab", end);
        }

        Assert.Equal(
            Enumerable.Range(2, RecentRequests.RecentRequestsMax).Reverse(), recent.Read().Select(r => (int)r.Number));
        Assert.Equal(1001, recent.Read()[0].Message.Length);
    }

    private static GlobalIndexDefinition Index(string name, string key, ProjectionType projection) => new()
    {
        Name = name,
        PartitionKey = { new KeyAttribute { Name = key, Type = KeyType.String } },
        Projection = projection,
        ReadCapacityUnits = 5,
        WriteCapacityUnits = 5,
    };

    private static ByteString Plan(Outcome<byte[]> compiled) => ByteString.CopyFrom(compiled.Value);

    /// <summary>The nodes take turns.</summary>
    private void Record(RequestPart part, long microseconds = 100) => _nodes[_turn++ % 2].Patterns.Record(
        MeteredOperation.ExecuteStatement, part, new RequestEnd(null, _time.GetTimestamp(), microseconds));

    private void Scan(
        string filter, int scans = 10, int read = 100, int returned = 1, Action<RequestPart>? change = null)
    {
        ByteString plan = Plan(new ExpressionRequest("""{":s":"x",":n":1}""", """{"#state":"state"}""").Filter(filter));
        for (int i = 0; i < scans; i++)
        {
            RequestPart scan = new(PatternKind.Scan, Table) { Condition = plan, IsFirstPage = true };
            scan.AddRead(1, read, returned);
            change?.Invoke(scan);
            Record(scan);
        }
    }

    private void Flood(int patterns, int requests)
    {
        for (int pattern = 0; pattern < patterns; pattern++)
        {
            ByteString projection = Plan(_request.Projection($"a{pattern}"));
            for (int i = 0; i < requests; i++)
            {
                Record(new RequestPart(PatternKind.Get, Table) { Projection = projection });
            }
        }
    }

    private void WriteIndexes(int units)
    {
        RequestPart put = new(PatternKind.Put, Table);
        put.AddWrite(1, new WriteResponse
        {
            IndexUnits = { Table.GlobalIndexes.Select(index => new IndexUnits { Index = index.Id, Units = units }) },
        });
        Record(put);
    }

    private void Serve(int node, IEnumerable<string> keys)
    {
        foreach (string key in keys)
        {
            using ItemWriter value = new();
            value.String(Encoding.UTF8.GetBytes(key));
            _nodes[node].Keys.Note(
                _nodes[node].Meters.Of(Table), 0, KeyCodec.BaseKey(Table.Id, new AttributeView(value.Written), default),
                isWhole: true);
        }
    }

    private Task<PatternReport[]> ReportAsync(PatternQuery query) => Task.WhenAll(_nodes.Select(async node
        => (await node.AnswerAsync(new() { Patterns = query }, TestContext.Current.CancellationToken))!.Patterns));

    private async Task<ClusterPatterns> ObserveAsync(bool resets = false) => new(
        await ReportAsync(
            new() { BytesMax = int.MaxValue, Resets = resets, ResetMs = _time.GetUtcNow().ToUnixTimeMilliseconds() }),
        static (_, _) => true);

    private void Restart(int node)
    {
        _time.Advance(TimeSpan.FromSeconds(1));
        _nodes[node] = new(_catalog.View, _time);
    }

    private async Task<PatternFinding[]> FindAsync(bool isComplete = true)
        => [.. new PatternAdvisor(await ObserveAsync(), _catalog.View.Current, 0).Find(isComplete)];
}
