using System.Diagnostics;
using DynaCluster.Client.Admin;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Bench.Regions;

/// <summary>Regions of one process each that know each other, and the table "items" of the first of them.</summary>
internal sealed class RegionSet : IAsyncDisposable
{
    private static readonly string[] s_names = ["us-east-1", "eu-west-1", "ap-south-1"];

    private readonly TemporaryFolder[] _folders = [.. s_names.Select(static _ => new TemporaryFolder())];
    private readonly ServerProcess?[] _servers = new ServerProcess?[s_names.Length];

    /// <summary>Where tables are made. Its CPU is that of all regions.</summary>
    public Target Home => new(
        "all regions", [Running(0).Endpoint], [.. _servers.OfType<ServerProcess>().Select(static s => s.Id)],
        static () => ValueTask.CompletedTask);

    /// <param name="regions">Up to three.</param>
    public static async Task<RegionSet> StartAsync(int regions)
    {
        RegionSet set = new();
        for (int region = 0; region < regions; region++)
        {
            await set.StartRegionAsync(region);
        }

        for (int region = 1; region < regions; region++)
        {
            await set.IntroduceAsync(region);
        }

        return set;
    }

    public Target Of(int region) => new(
        s_names[region], [Running(region).Endpoint], [Running(region).Id], static () => ValueTask.CompletedTask);

    /// <summary>Gives the table a replica, and waits until all can be used.</summary>
    public async Task<TimeSpan> ReplicateAsync(HttpClient http, int region)
    {
        long begun = Stopwatch.GetTimestamp();
        await ChangeReplicaAsync(http, "Create", region);
        while (!await IsActiveAsync(http, Home) || !await IsActiveAsync(http, Of(region)))
        {
            await Task.Delay(50);
        }

        return Stopwatch.GetElapsedTime(begun);
    }

    /// <summary>Completes when no region misses a change of another one.</summary>
    /// <param name="region">It is compared with the first one.</param>
    /// <returns>How many keys differ even so.</returns>
    public async Task<ulong> SettleAsync(int region = 1)
    {
        while (await PendingAsync() > 0)
        {
            await Task.Delay(50);
        }

        using AdminClient admin = Admin(0);
        VerifyTableResponse verdict = await admin.VerifyTableAsync(
            "items", s_names[region], 10, CancellationToken.None);
        return verdict.Differing;
    }

    /// <summary>kill -9.</summary>
    public async Task LoseAsync(int region)
    {
        await Running(region).DisposeAsync();
        _servers[region] = null;
    }

    /// <summary>On the disk that it had, on other ports.</summary>
    public async Task StartRegionAsync(int region)
        => _servers[region] = await ServerProcess.StartAsync(
            _folders[region].Path,
            ["--disk-reserve", "0", "--region", s_names[region], "--groups", $"{4 - region}"]);

    /// <summary>A region that was lost with its disk comes back as a new one, as operators do it.</summary>
    public async Task ReplaceAsync(HttpClient http, int region)
    {
        using (AdminClient admin = Admin(0))
        {
            await admin.RemoveRegionAsync(s_names[region], isLost: true, CancellationToken.None);
        }

        while ((await Dataset.SendAsync(http, Home, "DescribeTable", "{\"TableName\":\"items\"}"))
            .Contains(s_names[region], StringComparison.Ordinal))
        {
            await Task.Delay(50);
        }

        Directory.Delete(_folders[region].Path, recursive: true);
        await StartRegionAsync(region);
        await IntroduceAsync(region);
    }

    public TimeSpan CpuOf(int region) => ProcessMeter.Cpu(Running(region).Id);

    public long ResidentBytes(int region) => ProcessMeter.ResidentBytes(Running(region).Id);

    public long DiskBytes(int region) => ProcessMeter.FolderBytes(_folders[region].Path);

    public async ValueTask DisposeAsync()
    {
        foreach (ServerProcess server in _servers.OfType<ServerProcess>())
        {
            await server.DisposeAsync();
        }

        Array.ForEach(_folders, static folder => folder.Dispose());
    }

    private static async Task<bool> IsActiveAsync(HttpClient http, Target region)
    {
        try
        {
            string said = await Dataset.SendAsync(http, region, "DescribeTable", "{\"TableName\":\"items\"}");
            return said.Contains("\"TableStatus\":\"ACTIVE\"", StringComparison.Ordinal)
                && !said.Contains("\"ReplicaStatus\":\"CREATING\"", StringComparison.Ordinal);
        }
        catch (InvalidOperationException)
        {
            return false; // the region has not heard of the table yet
        }
    }

    private Task ChangeReplicaAsync(HttpClient http, string change, int region) => Dataset.CallAsync(
        http, Home, "UpdateTable",
        $"{{\"TableName\":\"items\",\"ReplicaUpdates\":[{{\"{change}\":{{\"RegionName\":\"{s_names[region]}\"}}}}]}}");

    private async Task IntroduceAsync(int region)
    {
        using AdminClient admin = Admin(0);
        await admin.AddRegionAsync(
            s_names[region], [new Uri(Running(region).Grpc).Authority], CancellationToken.None);
    }

    private async Task<long> PendingAsync()
    {
        long pending = 0;
        for (int region = 0; region < _servers.Length; region++)
        {
            if (_servers[region] is not null)
            {
                using AdminClient admin = Admin(region);
                pending += (await admin.RegionStatusAsync(CancellationToken.None)).Regions
                    .SelectMany(static one => one.Links).Sum(static link => link.State.PendingRecords);
            }
        }

        return pending;
    }

    private ServerProcess Running(int region)
        => _servers[region] ?? throw new InvalidOperationException($"{s_names[region]} is not running.");

    private AdminClient Admin(int region) => new(new Uri(Running(region).Grpc).Authority);
}
