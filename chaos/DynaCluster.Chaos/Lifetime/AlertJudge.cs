using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using DynaCluster.Processes;
using DynaCluster.Telemetry.Alerts;

namespace DynaCluster.Chaos.Lifetime;

/// <summary>A Prometheus that scrapes all nodes and evaluates the conditions of the product's alerts. It has the
/// machine's clock. A condition that still holds when a step has settled would hold for the hours until the next one,
/// so it counts as an alert, whatever time its rule waits.</summary>
internal sealed partial class AlertJudge : IAsyncDisposable
{
    private readonly Site _site;
    private readonly Fleet[] _fleets;
    private readonly WatchedProcess _process;
    private readonly HttpClient _http;
    private readonly Uri _readiness;
    private string _targets = "";
    private long _judged;

    public AlertJudge(Site site, params Fleet[] fleets)
    {
        (_site, _fleets) = (site, fleets);
        _judged = site.Clock.GetTimestamp();
        ListTargets();
        string address = $"127.0.0.1:{FreePorts.Take()}", settings = site.Folder.At("prometheus.yaml");
        File.WriteAllText(settings, $$"""
            global: { scrape_interval: 1s }
            scrape_configs: [{ job_name: dynacluster, file_sd_configs: [{ files: [targets.json] }] }]
            """);
        string[] options =
        [
            "--config.file", settings, "--storage.tsdb.path", site.Folder.At("tsdb"), "--web.listen-address", address,
            "--log.level", "warn",
        ];
        _process = new WatchedProcess(new ProcessStartInfo("prometheus", options), static _ => { });
        site.Folder.NoteProcess(_process.Id);
        _http = new HttpClient { BaseAddress = new Uri($"http://{address}/api/v1/") };
        _readiness = new Uri($"http://{address}/-/ready");
    }

    [GeneratedRegex(@"\[\d+[smhd]\]")]
    private static partial Regex Window { get; }

    /// <summary>Waits until all alerts have ended, except those that have a cause. The rules' windows of time reach
    /// back to the start of the previous call, so no event falls between two calls.</summary>
    public async Task JudgeAsync(IReadOnlyCollection<string> caused)
    {
        ListTargets();
        int nodes = _fleets.Sum(static fleet => fleet.Nodes.Count);
        long nowMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds(), begun = _site.Clock.GetTimestamp();
        await _site.UntilReadyAsync(_readiness, () => $"Prometheus is not ready. {_process.Output}".TrimEnd());
        await _site.UntilAsync(async () =>
            await QueryAsync($"count(timestamp(up) * 1000 > {nowMs}) == {nodes} and count(up) == {nodes}") is []
                ? $"Prometheus does not scrape every node. {_process.Output}".TrimEnd()
                : null);
        await _site.UntilAsync(async () =>
        {
            string window = $"[{(int)_site.Clock.GetElapsedTime(_judged).TotalMilliseconds + 1}ms]";
            string[] firing = await QueryAsync(string.Join(
                " or ",
                from alert in AlertList.All
                where !caused.Contains(alert.Name)
                let condition = Window.Replace(alert.Condition, window)
                select $"""label_replace(({condition}), "alert", "{alert.Name}", "", "")"""));
            return firing is [] ? null : $"These alerts have not cleared: {string.Join(", ", firing)}";
        });
        _judged = begun;
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return _process.DisposeAsync();
    }

    private void ListTargets()
    {
        string targets = JsonSerializer.Serialize(_fleets.Select(static fleet => new
        {
            labels = new { job = $"dynacluster-{fleet.Region}" },
            targets = fleet.Nodes.Select(static node => $"{node.Setup.Host}:{node.Setup.AdminPort}"),
        }));
        if (targets != _targets)
        {
            File.WriteAllText(_site.Folder.At("targets.new"), _targets = targets);
            File.Move(_site.Folder.At("targets.new"), _site.Folder.At("targets.json"), overwrite: true);
        }
    }

    /// <returns>The labels and the value of each series.</returns>
    private async Task<string[]> QueryAsync(string query)
    {
        using FormUrlEncodedContent form = new([new("query", query)]);
        using HttpResponseMessage response = await _http.PostAsync("query", form, _site.Token);
        string body = await response.Content.ReadAsStringAsync(_site.Token);
        return response.IsSuccessStatusCode
            ? [.. JsonElement.Parse(body).GetProperty("data").GetProperty("result").EnumerateArray()
                .Select(static series => $"{series.GetProperty("metric")} {series.GetProperty("value")[1]}")]
            : throw new InvalidOperationException($"Prometheus rejects a query: {body}");
    }
}
