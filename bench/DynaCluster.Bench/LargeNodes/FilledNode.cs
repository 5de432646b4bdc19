using System.Diagnostics;
using DynaCluster.Bench.Backups;
using DynaCluster.Bench.Production;
using DynaCluster.Cli.Bench;
using DynaCluster.Model.Flows;
using DynaCluster.Processes;

namespace DynaCluster.Bench.LargeNodes;

/// <summary>One node with one group, --memory 2GiB and a filled table. It keeps its port when it is restarted.
/// </summary>
internal sealed class FilledNode : IAsyncDisposable
{
    private const string Debt = "dynacluster_compaction_debt_bytes";

    private readonly RunFolder _folder;
    private readonly string[] _options;
    private ServerProcess? _server;
    private double _fillPressure;

    private FilledNode(RunFolder folder, long items, bool isEncrypted)
    {
        (_folder, int port) = (folder, FreePorts.Take());
        ClusterSecrets secrets = new(folder);
        _options =
        [
            "--port", $"{port}", "--groups", "1", "--memory", "2GiB", "--disk-reserve", "0", "--check-interval", "0",
            .. isEncrypted ? secrets.CreateFiles() : [],
        ];
        Target target = new("", [$"{(isEncrypted ? "https" : "http")}://127.0.0.1:{port}"], [], static () => default)
        {
            Key = isEncrypted ? secrets.Key : null,
            AuthorityFile = isEncrypted ? secrets.AuthorityFile : null,
        };
        Table = new LoadTable(target.ForLoad(), new TableLayout("items", items));
    }

    public LoadTable Table { get; }

    public string Data => _folder.At("data");

    public int ProcessId => Server.Id;

    public TimeSpan Cpu => ProcessMeter.Cpu(ProcessId);

    private ServerProcess Server => _server ?? throw new InvalidOperationException("The node is stopped.");

    /// <summary>Also waits until the compactions have ended.</summary>
    /// <param name="isEncrypted">Also turns on TLS and the check of signatures.</param>
    public static async Task<FilledNode> StartAsync(long items, bool isEncrypted)
    {
        FilledNode node = new(await RunFolder.CreateAsync(), items, isEncrypted);
        try
        {
            await node.StartAsync();
            await node.Table.CreateAsync(CancellationToken.None);
            await node.FillAsync();
            await node.SettleAsync();
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    /// <param name="prefix">A command that becomes the server.</param>
    /// <returns>The seconds until it listens.</returns>
    public async Task<double> StartAsync(params string[] prefix)
    {
        long begun = Stopwatch.GetTimestamp();
        _server = await ServerProcess.StartAsync(Data, _options, prefix);
        _folder.NoteProcess(_server.Id);
        return Stopwatch.GetElapsedTime(begun).TotalSeconds;
    }

    public async Task StopAsync()
    {
        Server.Terminate();
        await Server.WaitForExitAsync(TimeSpan.FromMinutes(1));
        await Server.DisposeAsync();
        _server = null;
    }

    public Task<double> MetricAsync(string name) => Target.MetricAsync(Server.Admin, name);

    public async Task<bool> HasDebtAsync() => await MetricAsync(Debt) > 0;

    public Task SettleAsync() => BackupRequests.WaitUntilAsync("the compactions have ended", async () =>
    {
        TimeSpan before = Cpu;
        await Task.Delay(TimeSpan.FromSeconds(2));
        return Cpu - before < TimeSpan.FromMilliseconds(200) && !await HasDebtAsync();
    });

    /// <summary>The fill is a saturating load. At a pressure of 1, RocksDB would soon stop all writes.</summary>
    public bool JudgeFill() => Footprint.Judge(
        _fillPressure < 1, $"highest pressure of compactions during the fill: {_fillPressure:F2} (target below 1)");

    public async ValueTask DisposeAsync()
    {
        await (_server?.DisposeAsync() ?? default);
        await _folder.DisposeAsync();
    }

    private async Task FillAsync()
    {
        Console.WriteLine($"      writing {Table.Layout.Items} items");
        (long begun, double debt) = (Stopwatch.GetTimestamp(), 0);
        Task filling = Table.FillAsync(null, CancellationToken.None);
        while (!await filling.EndsWithinAsync(TimeSpan.FromSeconds(1), TimeProvider.System))
        {
            _fillPressure = Math.Max(_fillPressure, await MetricAsync("dynacluster_compaction_pressure"));
            debt = Math.Max(debt, await MetricAsync(Debt));
        }

        await filling;
        double rate = Table.Layout.Items / Stopwatch.GetElapsedTime(begun).TotalSeconds;
        Console.WriteLine($"      {rate:F0} items/s; the highest debt of compactions was {debt / 1e9:F1} GB");
    }
}
