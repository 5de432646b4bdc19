using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Cli.Moving;
using DynaCluster.Cluster.Tests.Elasticity;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Replication;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Jobs;

/// <summary>A global table with a GSI and a stream is rewound while it is written to, and its server is killed. The
/// bad deploy overwrites the items 0 to 399, deletes 400 to 699, and creates -300 to -1.</summary>
[Trait("Suite", "production")]
public sealed partial class BadDeployTests : IAsyncDisposable
{
    private const string Table = "orders";
    private const string Index = "by-tag";

    /// <summary>The items below this number have the index's key.</summary>
    private const int Tagged = 1000;

    private static readonly int s_items = int.Parse(
        Environment.GetEnvironmentVariable("DYNA_REWIND_ITEMS") ?? "1000000", CultureInfo.InvariantCulture);

    private static readonly int[] s_victims = [.. Enumerable.Range(-300, 1000)];

    private readonly RegionServer _first = new("us-east-1", "--protect-new-tables");
    private readonly RegionServer _second = new("eu-west-1", "--protect-new-tables");
    private readonly TemporaryFolder _folder = new();

    /// <summary>The amounts of the good writes after the window. Every imported item has the amount 1.</summary>
    private readonly ConcurrentDictionary<int, int> _written = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [GeneratedRegex(@"^dynacluster_rewind_restored_total\S* (?<count>\d+)", RegexOptions.Multiline)]
    private static partial Regex RestoredMetric { get; }

    public async ValueTask DisposeAsync()
    {
        await _first.DisposeAsync();
        await _second.DisposeAsync();
        _folder.Dispose();
    }

    [Fact(Explicit = true)]
    public async Task An_interrupted_rewind_repairs_exactly_the_items_that_were_not_written_again()
    {
        await PrepareAsync();
        string[] rewind = ["table", "rewind", Table, "--from", await MarkTimeAsync(), "--json", "--apply"];
        await Parallel.ForEachAsync(s_victims, Token, async (key, token) => await (key < 400
            ? (Task)_first.Client.PutItemAsync(Table, ItemOf(key, amount: -1, padding: 100_000), token)
            : _first.Client.DeleteItemAsync(Table, RegionPair.Key($"{key}"), token)));
        rewind = [.. rewind, "--to", await MarkTimeAsync()];
        int[] again = [.. s_victims.Where(static key => key % 10 == 0)];
        await Task.WhenAll(again.Select(key => WriteAsync(key % 20 == 0 ? _first : _second, key, amount: 2)));
        Assert.Contains("--allow-partial", (await RunAsync(_first, rewind, expectedCode: 1)).Errors);
        rewind = [.. rewind, "--allow-partial"];
        Assert.Contains("--allow-global", (await RunAsync(_first, rewind, expectedCode: 1)).Errors);
        rewind = [.. rewind, "--allow-global"];

        using CancellationTokenSource done = new();
        Task writing = KeepWritingAsync(done.Token);
        using (DynaProcess interrupted = new(_folder.Path, [.. rewind, "--endpoint", _first.Address]))
        {
            await Eventually.IsSoAsync(
                "it has begun", async () => await CountRestoredAsync() > 0 || interrupted.HasExited);
            await _first.KillAsync();
        }

        await _first.StartAsync();
        JsonNode report = JsonNode.Parse((await RunAsync(_first, rewind)).Output)!;
        await done.CancelAsync();
        await writing;

        Assert.InRange(await CountRestoredAsync(), 1, s_victims.Length - again.Length - 1);
        HashSet<int> listed =
            [.. report["items"]!.AsArray().Select(static one => Number((string)one!["key"]!["pk"]!["S"]!))];
        Assert.Superset(again.ToHashSet(), listed);
        Assert.Subset(_written.Keys.ToHashSet(), listed);
        Assert.Equal(s_victims.Length - listed.Count, (int)report["restored"]!);
        await CheckRegionAsync(_first);
        await CheckRegionAsync(_second);
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static Dictionary<string, AttributeValue> ItemOf(int key, int amount, int padding = 1) => new()
    {
        ["pk"] = new($"{key}"),
        ["amount"] = BackupClient.Number(amount),
        ["tag"] = new("tag"),
        ["padding"] = new(new string('x', padding)),
    };

    internal static async Task<string> MarkTimeAsync()
    {
        TimeSpan margin = TimeSpan.FromMilliseconds(50);
        await Task.Delay(margin, TimeProvider.System, Token); // commit times may be slightly ahead of the clock
        string time = TimeProvider.System.GetUtcNow().ToString("O", CultureInfo.InvariantCulture);
        await Task.Delay(margin, TimeProvider.System, Token); // the next write is in a later millisecond
        return time;
    }

    private async Task PrepareAsync()
    {
        await Task.WhenAll(_first.StartAsync(), _second.StartAsync());
        await File.WriteAllLinesAsync(
            Path.Combine(_folder.Path, "items.jsonl"),
            Enumerable.Range(0, s_items).Select(
                static key => $$"""{"pk":"{{key}}","amount":1{{(key < Tagged ? ",\"tag\":\"tag\"" : "")}}}"""),
            Token);
        await RunAsync(_first, ["import", "items.jsonl", "--table", Table, "--key", "pk"]);
        CreateGlobalSecondaryIndexAction index = new()
        {
            IndexName = Index,
            KeySchema = [new("tag", KeyType.HASH)],
            Projection = new() { ProjectionType = ProjectionType.INCLUDE, NonKeyAttributes = ["amount"] },
        };
        await UpdateAsync(new()
        {
            AttributeDefinitions = [new("tag", "S")],
            GlobalSecondaryIndexUpdates = [new() { Create = index }],
        });
        await UpdateAsync(
            new() { StreamSpecification = new() { StreamEnabled = true, StreamViewType = "NEW_AND_OLD_IMAGES" } });
        using AdminClient admin = _first.Operate();
        await admin.AddRegionAsync(_second.Name, [_second.Address], Token);
        await UpdateAsync(new() { ReplicaUpdates = [new() { Create = new() { RegionName = _second.Name } }] });
        foreach (RegionServer region in (RegionServer[])[_first, _second])
        {
            using AdminClient own = region.Operate();
            await Eventually.IsSoAsync($"default protection has made a base copy in {region.Name}", async ()
                => (await own.ArchiveStatusAsync(Token)).Tables is [{ Window.CopiedAtMs: > 0 }]);
        }
    }

    private async Task UpdateAsync(UpdateTableRequest request)
    {
        request.TableName = Table;
        await _first.Client.UpdateTableAsync(request, Token);
        await Eventually.IsSoAsync("all is active", async ()
            => (await _first.Client.DescribeTableAsync(Table, Token)).Table is { TableStatus.Value: "ACTIVE" } table
                && table.GlobalSecondaryIndexes[0].IndexStatus == IndexStatus.ACTIVE
                && table.Replicas?.TrueForAll(static one => one.ReplicaStatus == ReplicaStatus.ACTIVE) != false);
    }

    private Task WriteAsync(RegionServer region, int key, int amount) => Eventually.IsSoAsync(
        "it is written",
        async () => await region.Client.PutItemAsync(Table, ItemOf(key, _written[key] = amount), Token) is not null);

    /// <summary>Most writes go to other items. They also make the node busy, so that it paces the rewind.</summary>
    private async Task KeepWritingAsync(CancellationToken done)
    {
        for (int turn = 0; !done.IsCancellationRequested; turn++)
        {
            int key = turn % 20 == 0 ? s_victims[(5 + (turn / 2)) % 1000] : 700 + (turn % 300);
            await WriteAsync(_first, key, amount: 3 + turn);
        }
    }

    private async Task<int> CountRestoredAsync()
        => Number(RestoredMetric.Match(await _first.ReadMetricsAsync(Token)).Groups["count"].Value);

    private async Task<(string Output, string Errors)> RunAsync(
        RegionServer region, string[] words, int expectedCode = 0)
    {
        using DynaProcess dyna = new(_folder.Path, [.. words, "--endpoint", region.Address]);
        (int code, string output, string errors) = await dyna.EndAsync();
        Assert.True(code == expectedCode, errors);
        return (output, errors);
    }

    private async Task CheckRegionAsync(RegionServer region)
    {
        Dictionary<int, int> Expected(int count) => Enumerable.Range(0, count).Union(_written.Keys)
            .ToDictionary(static key => key, key => _written.GetValueOrDefault(key, 1));
        async Task<string?> CompareAsync(string? index, Dictionary<int, int> expected)
        {
            ScanRequest scan = new(Table) { IndexName = index, ProjectionExpression = "pk, amount" };
            List<KeyValuePair<int, int>> found = await region.Client.Paginators.Scan(scan).Responses
                .SelectMany(static page => page.Items ?? [])
                .Select(static item => KeyValuePair.Create(Number(item["pk"].S), Number(item["amount"].N)))
                .ToListAsync(Token);
            return found.Except(expected).Concat(expected.Except(found)).Take(5).ToArray() is [_, ..] wrong
                ? string.Join(", ", wrong)
                : null;
        }

        await Eventually.IsSoAsync($"the index in {region.Name} is right", () => CompareAsync(Index, Expected(Tagged)));
        await Eventually.IsSoAsync($"the table in {region.Name} is right", () => CompareAsync(null, Expected(s_items)));
        await using DynaCluster.Client.DynaClient client = new(region.Address);
        string arn = (await region.Client.DescribeTableAsync(Table, Token)).Table.LatestStreamArn;
        LineageReader stream = new(client, arn);
        (Dictionary<int, int> latest, Dictionary<int, int> right) = ([], Expected(Tagged));
        await Eventually.IsSoAsync($"the stream in {region.Name} ends with the right items", async () =>
        {
            await stream.PollAsync();
            stream.Changes.ForEach(change => latest[Number(change.Key)] = change.Amount ?? 0);
            stream.Changes.Clear();
            return s_victims.Where(key => latest.GetValueOrDefault(key, int.MinValue) != right.GetValueOrDefault(key))
                .Select(key => $"{key} is wrong or missing among {latest.Count} keys").FirstOrDefault();
        });
    }
}
