using System.Text.Json.Nodes;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Runs;

namespace DynaCluster.Simulation.Workloads;

/// <summary>
/// Writes and searches a table with vector indexes. Some rows never change, so every search must find them. When all is
/// quiet, the entries follow from the items, and every node's searches equal a brute-force search of the table.
/// </summary>
public sealed class VectorRows(SimulatedCluster cluster, Sites sites, RunReport report)
{
    private const string Name = "vectors";
    private const string Whole = "whole";
    private const string Tenants = "tenants";
    private const string Late = "late";
    private const int FixedRows = 24;
    private const int ChangingRows = 30;
    private const int TopMax = 100;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_catchUp = TimeSpan.FromSeconds(30);

    private static readonly string s_wide =
        string.Concat(Enumerable.Range(0, 260).Select(static i => $$""","a{{i}}":{"NULL":true}"""));

    private Random Random => cluster.World.Random;

    /// <summary>Must end before the faults begin.</summary>
    /// <returns>Null if the run has no vectors.</returns>
    public static async Task<VectorRows?> PrepareAsync(SimulatedCluster cluster, Sites sites, RunReport report)
    {
        if (!cluster.Forms.HasVectors)
        {
            return null;
        }

        VectorRows rows = new(cluster, sites, report);
        Connection connection = sites.Connect();
        CatalogRequest create = RowTable.Create(Name);
        TableDefinition draft = create.CreateTable.Draft;
        draft.SortKey = null;
        draft.LocalIndexes.Clear();
        draft.GlobalIndexes.Add([Index(Whole), Index(Tenants)]);
        draft.GlobalIndexes[0].PartitionKey.Add(draft.PartitionKey);
        await SimulationRun.CreateTableAsync(connection, create);
        for (int row = 0; row < FixedRows; row++)
        {
            await connection.ReadAsync("PutItem", rows.Put($"fixed-{row}")); // repeated until it succeeds
        }

        TableEntry table = (await connection.CatalogAsync(0)).Find(Name)!;
        await rows.SettleAsync(() => Task.FromResult(new DerivedState(cluster).Compare(table.Schema)));

        // A replica that restarts serves its last flush for a moment, so the rows must be in every one.
        await Task.Delay(2 * cluster.Forms.Flushing.AgeMax, cluster.World.Time); // virtual: lets all nodes flush
        return rows;
    }

    public async Task RunAsync(int operations)
    {
        Task writing = Task.WhenAll(Enumerable.Range(0, 3).Select(_ => WriteAsync(sites.Connect(), operations)));
        await Task.WhenAll(
            [writing, AddIndexAsync(sites.Connect()), .. Connections().Select(one => SearchAsync(one, writing))]);
    }

    public Task CheckAllAsync()
    {
        Connection[] connections = [.. Connections()];
        return SettleAsync(() => FindDifferenceAsync(connections));
    }

    private static GlobalIndexDefinition Index(string name)
    {
        GlobalIndexDefinition index = new()
        {
            Name = name,
            Projection = ProjectionType.KeysOnly,
            Vector = new() { Attribute = "emb", Dimensions = 3, Distance = DistanceFunction.Euclidean },
        };
        if (name == Tenants)
        {
            index.PartitionKey.Add(new KeyAttribute { Name = "tenant", Type = KeyType.String });
            index.Vector.HashPosition = 0;
            index.Vector.Filters.Add(new KeyAttribute { Name = "cat", Type = KeyType.Number });
        }

        return index;
    }

    private static string KeyOf(JsonNode? item) => $"{item?["pk"]?["S"]}";

    /// <summary>The elements are small integers, so the sum is exact.</summary>
    private static float DistanceOf(int[] query, JsonNode item) => (float)Math.Sqrt(item["emb"]!["L"]!.AsArray()
        .Zip(query, static (one, asked) => Math.Pow(double.Parse($"{one!["N"]}", provider: null) - asked, 2)).Sum());

    private static string ListOf(int[] vector)
        => $"[{string.Join(',', vector.Select(one => $$"""{"N":"{{one}}"}"""))}]";

    private static string Search(string index, int[] query, int top) => $$"""
        {"TableName":"{{Name}}","IndexName":"{{index}}","SearchVector":{{ListOf(query)}},"TopK":{{top}},
        "ProjectionExpression":"pk, emb"
        """ + (index != Tenants ? "}" : """
        ,"SearchConditionExpression":"tenant = :t AND cat < :c",
        "ExpressionAttributeValues":{":t":{"S":"t0"},":c":{"N":"2"}}}
        """);

    private static bool IsSelected(string index, JsonNode item) => item["emb"] is not null
        && (index != Tenants || ($"{item["tenant"]?["S"]}" == "t0" && $"{item["cat"]?["N"]}" is "0" or "1"));

    /// <summary>Checks what holds for any search, however far its replicas lag.</summary>
    private static string? FindFault(JsonArray results, int[] query)
        => results.DistinctBy(static one => KeyOf(one!["Item"])).Count() < results.Count ? "repeats a key"
            : results.Any(one => (float)one!["Score"]! != DistanceOf(query, one["Item"]!)) ? "has a wrong score"
            : !results.SequenceEqual(results.OrderBy(static one => (float)one!["Score"]!)) ? "is out of order"
            : null;

    private async Task SettleAsync(Func<Task<string?>> findDifference)
    {
        for (long end = cluster.World.Now + s_catchUp.Ticks; await findDifference() is { } difference;)
        {
            if (cluster.World.Now > end)
            {
                report.Find(Checker.Vectors, difference);
                return;
            }

            await Task.Delay(10 * s_pause, cluster.World.Time); // indexes catch up without a signal
        }
    }

    private IEnumerable<Connection> Connections() => Enumerable.Range(0, cluster.Nodes.Count).Select(sites.ConnectAt);

    private int[] NextVector() => [Random.Next(-999, 1000), Random.Next(-999, 1000), Random.Next(-999, 1000)];

    /// <summary>Some items are so wide that their indexed attributes are extracted first (hazard V2).</summary>
    private string Put(string key) => $$$"""
        {"TableName":"{{{Name}}}","Item":{"pk":{"S":"{{{key}}}"},"emb":{"L":{{{ListOf(NextVector())}}}},
        "tenant":{"S":"t{{{Random.Next(2)}}}"},"cat":{"N":"{{{Random.Next(3)}}}"}
        {{{(Random.Next(12) == 0 ? s_wide : "")}}}
        }}
        """;

    private async Task WriteAsync(Connection connection, int operations)
    {
        for (int at = 0; at < operations; at++)
        {
            await connection.PauseAsync();
            string key = $"row-{Random.Next(ChangingRows)}";
            string target = $$$"""{"TableName":"{{{Name}}}","Key":{"pk":{"S":"{{{key}}}"}}""";
            RouterResponse response = await (Random.Next(8) switch
            {
                0 => connection.CallAsync("DeleteItem", target + "}"),
                1 => connection.CallAsync("UpdateItem", target + ""","UpdateExpression":"REMOVE emb"}"""),
                _ => connection.CallAsync("PutItem", Put(key)),
            });
            if (response.Error is { Type: "ValidationException" or "SerializationException" } error)
            {
                report.Find(Checker.None, $"vector rows: a write was rejected: {error.Message}");
            }
        }
    }

    private async Task AddIndexAsync(Connection connection)
    {
        while ((await connection.CatalogAsync(0)).Find(Name)?.Definition.GlobalIndexes.Count != 3)
        {
            await Task.Delay(s_pause * Random.Next(1, 20), cluster.World.Time); // the backfill meets other faults
            await connection.ChangeCatalogAsync(
                new() { UpdateTable = new() { Name = Name, CreateIndex = Index(Late) } });
        }
    }

    private async Task SearchAsync(Connection connection, Task writing)
    {
        while (!writing.IsCompleted)
        {
            await connection.PauseAsync();
            (string index, int[] query) = (Random.Next(4) == 0 ? Tenants : Whole, NextVector());
            JsonArray results = await FindAsync(connection, index, query, TopMax);
            int fixedRows = results.Count(static one => KeyOf(one!["Item"]).StartsWith('f'));
            if ((FindFault(results, query) ?? (index == Whole && fixedRows != FixedRows ? "lacks rows" : null))
                is { } fault)
            {
                report.Find(Checker.Vectors, $"a search of {index} {fault}: {results.ToJsonString()}");
            }
        }
    }

    private static async Task<JsonArray> FindAsync(Connection connection, string index, int[] query, int top)
        => (await connection.ReadAsync("SearchVectors", Search(index, query, top))).Body["SearchResults"]!.AsArray();

    private async Task<string?> FindDifferenceAsync(Connection[] connections)
    {
        TableEntry[] tables = await Task.WhenAll(
            connections.Select(static async one => (await one.CatalogAsync(0)).Find(Name)!));
        if (Array.Exists(tables, static one => one.Definition.GlobalIndexes.Count(
            static index => index.Status == IndexStatus.Active) != 3))
        {
            return $"the indexes are unfinished: {tables[0].Definition}";
        }

        if (new DerivedState(cluster).Compare(tables[0].Schema) is { } entries)
        {
            return entries;
        }

        string scan = $$"""{"TableName":"{{Name}}","ConsistentRead":true}""";
        JsonArray items = (await connections[0].ReadAsync("Scan", scan)).Body["Items"]!.AsArray();
        foreach ((Connection connection, string index, int top) in
            from one in connections
            from index in new[] { Whole, Tenants, Late }
            from top in new[] { TopMax, 2, 5 }
            select (one, index, top))
        {
            int[] query = NextVector();
            JsonArray results = await FindAsync(connection, index, query, top);
            float[] expected =
                [.. items.Where(one => IsSelected(index, one!)).Select(one => DistanceOf(query, one!)).Order()
                    .Take(top)];
            if (FindFault(results, query) is not null
                || !expected.SequenceEqual(results.Select(one => (float)one!["Score"]!)))
            {
                return $"a search of {index} returned {results.ToJsonString()}, not {string.Join(' ', expected)}";
            }
        }

        return null;
    }
}
