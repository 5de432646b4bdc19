using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.Json;
using DynaCluster.Bench.Backups;
using DynaCluster.Chaos.Clusters;
using DynaCluster.Client.Admin;
using DynaCluster.Processes;

namespace DynaCluster.Bench.Aging;

/// <summary>Encrypted nodes, and requests for tables with the keys pk and sk.</summary>
internal sealed class AgingCluster : IAsyncDisposable
{
    public const int BatchSize = 25;

    private readonly RunFolder _folder;
    private readonly Target _first;
    private HttpClient _http = new();

    private AgingCluster(RunFolder folder, int nodes, int groups, Func<NodeSetup, NodeSetup> adjust)
    {
        _folder = folder;
        File.WriteAllText(folder.At("master"), RandomNumberGenerator.GetHexString(64));
        NodeSetup[] places = [.. Enumerable.Range(0, nodes).Select(node => adjust(NodeSetup.In(folder, node)))
            .Select(place => place with
            {
                Options = [.. place.Options, "--split", "off", "--master-key", $"file:{folder.At("master")}"],
            })];
        Nodes = new LocalCluster(places, folder) { Groups = groups };
        Admin = new AdminClient(places[0].GrpcAddress);
        _first = new Target("node", [$"http://127.0.0.1:{places[0].Port}"], [], static () => default);
    }

    public LocalCluster Nodes { get; }

    public AdminClient Admin { get; }

    /// <summary>The CPU time of the running processes.</summary>
    public TimeSpan Cpu => Nodes.Places.Aggregate(TimeSpan.Zero, (sum, place) => sum + CpuOf(place.Index));

    /// <param name="folder">The cluster disposes of it.</param>
    public static async Task<AgingCluster> StartAsync(
        RunFolder folder, int nodes, int groups, Func<NodeSetup, NodeSetup>? adjust = null)
    {
        AgingCluster cluster = new(folder, nodes, groups, adjust ?? (static place => place));
        try
        {
            Enumerable.Range(0, nodes).ToList().ForEach(cluster.Nodes.Start);
            await cluster.WaitUntilSteadyAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public static object Key(string pk, long sk) => new { pk = new { S = pk }, sk = new { N = $"{sk}" } };

    /// <summary>An item that is in both indexes, if its table has them.</summary>
    public static object Put(string pk, long sk, int bytes, long expires = 0) => new
    {
        PutRequest = new
        {
            Item = new
            {
                pk = new { S = pk },
                sk = new { N = $"{sk}" },
                queue = new { S = pk },
                rank = new { N = $"{sk}" },
                expires = new { N = $"{expires}" },
                body = new { S = RandomNumberGenerator.GetHexString(bytes) },
            },
        },
    };

    public static object Delete(string pk, long sk) => new { DeleteRequest = new { Key = Key(pk, sk) } };

    /// <summary>Calls a function at a fixed rate, until it is cancelled. A late call is not omitted.</summary>
    /// <returns>The number of calls.</returns>
    public static async Task<long> RepeatAsync(double perSecond, Func<long, Task> call, CancellationToken stop)
    {
        long calls = 0;
        for (long begun = Stopwatch.GetTimestamp(); !stop.IsCancellationRequested;)
        {
            await (calls < Stopwatch.GetElapsedTime(begun).TotalSeconds * perSecond
                ? call(calls++)
                : Task.Delay(1, CancellationToken.None));
        }

        return calls;
    }

    public TimeSpan CpuOf(int node) => ProcessMeter.Cpu(Nodes.ProcessIdOf(node));

    public async Task WaitUntilSteadyAsync()
    {
        await new ClusterOperator(Admin, CancellationToken.None).UntilSteadyAsync(Nodes.Count);
        await BackupRequests.WaitUntilAsync("all nodes are ready", AreReadyAsync);
    }

    /// <summary>Waits until every protected table has a base copy, and no job is open.</summary>
    public async Task WaitUntilArchivedAsync() => await BackupRequests.WaitUntilAsync(
        "the tables are archived",
        async () =>
        {
            await Task.Delay(1000); // the status grows with the tables
            return await Admin.ArchiveStatusAsync(CancellationToken.None) is { OpenJobs.Count: 0 } status
                && status.Tables.All(static table => table.Window?.CopiedAtMs > 0);
        });

    /// <summary>Makes later requests use new connections. No request may be in progress.</summary>
    public void Reconnect()
    {
        _http.Dispose();
        _http = new();
    }

    public async Task<JsonElement> CallAsync(string operation, object request)
        => JsonElement.Parse(await Dataset.SendAsync(_http, _first, operation, JsonSerializer.Serialize(request)));

    /// <param name="isIndexed">Adds the LSI "local" and the GSI "global".</param>
    public async Task CreateAsync(string table, bool isIndexed, bool isStreamed = false)
    {
        static object[] Keys(string hash, string range)
            => [new { AttributeName = hash, KeyType = "HASH" }, new { AttributeName = range, KeyType = "RANGE" }];
        static object[] Index(string name, object[] keys)
            => [new { IndexName = name, KeySchema = keys, Projection = new { ProjectionType = "ALL" } }];
        string[] names = isIndexed ? ["pk", "sk", "queue", "rank"] : ["pk", "sk"];
        await CallAsync("CreateTable", new
        {
            TableName = table,
            BillingMode = "PAY_PER_REQUEST",
            KeySchema = Keys("pk", "sk"),
            AttributeDefinitions = names.Select(
                static (name, at) => new { AttributeName = name, AttributeType = at % 2 == 0 ? "S" : "N" }),
            LocalSecondaryIndexes = isIndexed ? Index("local", Keys("pk", "rank")) : null,
            GlobalSecondaryIndexes = isIndexed ? Index("global", Keys("queue", "rank")) : null,
            StreamSpecification = isStreamed ? new { StreamEnabled = true, StreamViewType = "NEW_IMAGE" } : null,
        });
        await Dataset.WaitAsync(_http, _first, table);
    }

    /// <summary>Writes in parallel batches, and repeats what was throttled.</summary>
    public Task WriteAsync(string table, IEnumerable<object> requests) => Parallel.ForEachAsync(
        requests.Chunk(BatchSize),
        new ParallelOptions { MaxDegreeOfParallelism = 8 },
        async (batch, _) => await BackupRequests.WaitUntilAsync("a batch is written", () => TryAsync(table, batch)));

    /// <summary>The CPU time that the servers use in a period with so many requests per second.</summary>
    /// <returns>That time, and the number of requests.</returns>
    public async Task<(TimeSpan Cpu, long Calls)> MeasureAsync(TimeSpan length, double rate, Func<long, Task> call)
    {
        using CancellationTokenSource stop = new(length);
        TimeSpan before = Cpu;
        long calls = await RepeatAsync(rate, call, stop.Token);
        return (Cpu - before, calls);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        Admin.Dispose();
        await _first.DisposeAsync();
        await Nodes.DisposeAsync();
        await _folder.DisposeAsync();
    }

    /// <returns>False if any request was throttled.</returns>
    private async Task<bool> TryAsync(string table, object[] batch)
    {
        try
        {
            object request = new { RequestItems = new Dictionary<string, object> { [table] = batch } };
            JsonElement response = await CallAsync("BatchWriteItem", request);
            return !response.GetProperty("UnprocessedItems").EnumerateObject().Any();
        }
        catch (InvalidOperationException rejected) when (rejected.Message.Contains("Thro", StringComparison.Ordinal))
        {
            return false; // ThrottlingException or ProvisionedThroughputExceededException
        }
    }

    private async Task<bool> AreReadyAsync()
    {
        try
        {
            await Task.WhenAll(Nodes.Places.Select(place => _http.GetStringAsync(new Uri(place.Door, "readyz"))));
            return true;
        }
        catch (HttpRequestException) when (Nodes.Places.All(place => Nodes.IsRunning(place.Index)))
        {
            return false;
        }
    }
}
