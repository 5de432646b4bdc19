using DynaCluster.Client;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Jobs;

[Trait("Suite", "streams")]
public sealed class ExportQueryTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task The_manuals_DuckDB_query_sums_the_items_of_an_export()
    {
        using TemporaryFolder data = new();
        using TemporaryFolder buckets = new();
        Directory.CreateDirectory(Path.Combine(buckets.Path, "exports"));
        await using ServerProcess server = await ServerProcess.StartAsync(
            data.Path, ["--groups", "4", "--disk-reserve", "0", "--buckets", buckets.Path]);
        await using DynaClient client = new(new Uri(server.Grpc).Authority);
        using BackupClient backups = new(server.Endpoint, new Uri(server.Grpc).Authority);
        await client.CreateTableAsync("orders", ("id", "N"), token: Token);
        await client.PutAsync("orders", new() { ["id"] = 1, ["customer"] = "ada", ["total"] = 1.25m }, Token);
        await client.PutAsync("orders", new() { ["id"] = 2, ["customer"] = "ada", ["total"] = 10 }, Token);
        await client.PutAsync("orders", new() { ["id"] = 3, ["customer"] = "bo" }, Token);
        await backups.EnableRecoveryAsync("orders");
        await backups.BeginExportAsync("orders", "exports", "orders");
        await backups.CompleteAsync(JobKind.Export);
        string page = await File.ReadAllTextAsync(Path.Combine(ServerBinary.Root, "docs/how-to/connectors.md"), Token);
        await File.WriteAllTextAsync(
            Path.Combine(buckets.Path, "query.sql"), page.Split("```sql")[1].Split("```")[0], Token);

        string rows = await Shell.MustAsync($"cd '{buckets.Path}' && duckdb -csv -no-init <query.sql");

        Assert.Equal("customer,total\nada,11.25\nbo,NULL", rows.ReplaceLineEndings("\n"));
    }
}
