using DynaCluster.Bench.Clusters;

namespace DynaCluster.Bench;

/// <summary>Compares the server's CPU time for creating and deleting a table in a nearly full catalog with that in a
/// nearly empty one. The other tables have a stream and a GSI.</summary>
internal static class CatalogCost
{
    private const int FewTables = 10;
    private const int RoundsPerSecond = 100;

    /// <summary>Allows for the noise of the measurement.</summary>
    private const double RatioMax = 1.15;

    public static async Task<bool> RunAsync(int pairs, int seconds, int tables)
    {
        using HttpClient http = new();
        await using Target few = await Target.StartOursAsync();
        await using Target many = await Target.StartOursAsync();
        foreach ((Target target, int count) in ((Target, int)[])[(few, FewTables), (many, tables)])
        {
            for (int table = 1; table < count; table++) // the measured table is the last one
            {
                await Dataset.CallAsync(http, target, "CreateTable", TableOf($"table{table}"));
            }

            await MeasureAsync(http, target, seconds * RoundsPerSecond);
        }

        double[] ratios = new double[pairs];
        for (int pair = 0; pair < pairs; pair++)
        {
            double? before = pair % 2 == 0 ? await MeasureAsync(http, few, seconds * RoundsPerSecond) : null;
            double full = await MeasureAsync(http, many, seconds * RoundsPerSecond);
            double empty = before ?? await MeasureAsync(http, few, seconds * RoundsPerSecond);
            Console.WriteLine($"      CPU per CreateTable and DeleteTable: {empty:F2} ms with {FewTables} tables, "
                + $"{full:F2} ms with {tables}");
            ratios[pair] = full / empty;
        }

        return Footprint.Judge(ClusterComparison.Median(ratios) <= RatioMax,
            $"cost of a catalog change with {tables} tables: {ClusterComparison.Range(ratios)} (target {RatioMax})");
    }

    private static string TableOf(string name) => Dataset.Table(name, sorted: false)[..^1]
        + """
            ,"StreamSpecification":{"StreamEnabled":true,"StreamViewType":"KEYS_ONLY"},
            "GlobalSecondaryIndexes":[{"IndexName":"index","KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}],
            "Projection":{"ProjectionType":"KEYS_ONLY"}}]}
            """;

    private static async Task<double> MeasureAsync(HttpClient http, Target target, int rounds)
    {
        TimeSpan cpu = target.Cpu;
        for (int round = 0; round < rounds; round++)
        {
            await Dataset.CallAsync(http, target, "CreateTable", Dataset.Table("measured", sorted: false));
            await Dataset.CallAsync(http, target, "DeleteTable", """{"TableName":"measured"}""");
        }

        return (target.Cpu - cpu).TotalMilliseconds / rounds;
    }
}
