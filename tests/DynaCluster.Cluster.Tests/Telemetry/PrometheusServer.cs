using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Telemetry;

/// <summary>The machine's prometheus with deploy/prometheus/alerts.yaml as it is.</summary>
internal sealed class PrometheusServer : IAsyncDisposable
{
    private readonly WatchedProcess _process;
    private readonly HttpClient _http;

    /// <param name="jobs">host:port of admin doors.</param>
    public PrometheusServer(RunFolder folder, Dictionary<string, string[]> jobs)
    {
        string address = $"127.0.0.1:{FreePorts.Take()}", settings = folder.At("prometheus.yaml");
        File.WriteAllText(settings, JsonSerializer.Serialize(new
        {
            global = new { scrape_interval = "3s", evaluation_interval = "1s" },
            rule_files = new[] { Path.Combine(ServerBinary.Root, "deploy/prometheus/alerts.yaml") },
            scrape_configs = jobs.Select(
                static job => new { job_name = job.Key, static_configs = new[] { new { targets = job.Value } } }),
        }));
        _process = new WatchedProcess(
            new ProcessStartInfo(
                "prometheus",
                ["--config.file", settings, "--storage.tsdb.path", folder.At("tsdb"), "--web.listen-address", address]),
            static _ => { });
        folder.NoteProcess(_process.Id);
        _http = new HttpClient { BaseAddress = new Uri($"http://{address}/api/v1/") };
    }

    /// <returns>The labels of each series that has a number.</returns>
    public async Task<JsonObject[]> QueryAsync(string query)
        => [.. (await AskAsync("query?query=" + Uri.EscapeDataString(query), "result"))
            .Where(static series => (string?)series["value"]?[1] != "NaN")
            .Select(static series => series["metric"]).OfType<JsonObject>()];

    /// <param name="state">pending or firing; null: both.</param>
    /// <returns>"Name: summary" of each, in order.</returns>
    public async Task<string[]> AlertsAsync(string? state = null)
        => [.. (await AskAsync("alerts", "alerts")).Where(alert => state is null || (string?)alert["state"] == state)
            .Select(static alert => $"{alert["labels"]?["alertname"]}: {alert["annotations"]?["summary"]}")
            .Order(StringComparer.Ordinal)];

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return _process.DisposeAsync();
    }

    private async Task<IEnumerable<JsonNode>> AskAsync(string path, string list)
        => Assert.IsType<JsonArray>(JsonNode.Parse(await _http.GetStringAsync(path))?["data"]?[list])
            .OfType<JsonNode>();
}
