using DynaCluster.Cluster.Tests.Cli.Lab;
using DynaCluster.Cluster.Tests.Fixtures;

namespace DynaCluster.Cluster.Tests.Replication.Owners;

/// <summary>A lab with three regions of one node each, and a stretch cluster.</summary>
public sealed class StrongLab : IAsyncLifetime
{
    public const string Stretch = "stretch-1";

    private const int RegionStep = 400;

    private static readonly string[] s_names = ["us-east-1", "eu-west-1", "ap-south-1"];

    public StrongRegion[] Regions { get; private set; } = [];

    public StrongRegion Us => Regions[0];

    public StrongRegion Eu => Regions[1];

    public StrongRegion Ap => Regions[2];

    /// <summary>TLS, signed requests, and another master key in each cluster.</summary>
    internal bool IsSecure { get; init; }

    /// <summary>More options for dyna lab up.</summary>
    internal string[] Options { get; init; } = [];

    internal LabCli Cli { get; init; } = new(shift: 70);

    public async ValueTask InitializeAsync()
    {
        foreach (string cluster in IsSecure ? [.. s_names, Stretch] : (string[])[])
        {
            // A node runs in the directory of its cluster, so one relative path names four keys.
            string folder = Directory.CreateDirectory(Path.Combine(Cli.Folder, cluster)).FullName;
            Assert.Equal(0, (await LabCli.RunInAsync(folder, "encryption", "keygen", "master.key")).ExitCode);
        }

        string[] security = IsSecure ? ["--auth", "--set", "master-key=file:master.key"] : [];
        await Cli.DoAsync(
        [
            "lab", "up", "--regions", "3", "--zones", "1", "--strong", "--port", $"{Cli.BasePort}",
            "--set", "ttl-sweep-interval=0.2", "--set", "cache=8MiB", .. security, .. Options,
        ]);
        Regions = [.. s_names.Select((name, at) => new StrongRegion(
            name, Cli.BasePort + (at * RegionStep) + 1, IsSecure ? Path.Combine(Cli.Folder, name, "secrets") : null))];
    }

    /// <summary>The ports of a stretch node follow from its first, as in every lab.</summary>
    public int StretchPort(int node) => Cli.BasePort + (s_names.Length * RegionStep) + node;

    /// <summary>Makes a table of us-east-1 strongly consistent, and waits until every replica is active.</summary>
    public async Task ConvertAsync(string table, bool hasWitness = false)
    {
        await Us.DoAsync("UpdateTable", table, $"`MultiRegionConsistency`:`STRONG`,{Members("Create", hasWitness)}");
        foreach (StrongRegion region in hasWitness ? Regions[..2] : Regions)
        {
            await region.UntilAsync(
                table, hasWitness ? "STRONG ACTIVE ACTIVE witness ACTIVE" : "STRONG ACTIVE ACTIVE ACTIVE");
        }
    }

    /// <summary>The members of an UpdateTable request in us-east-1 that apply one action to both other regions.
    /// </summary>
    public static string Members(string action, bool hasWitness)
        => $"`ReplicaUpdates`:[{Member(action, s_names[1])}"
            + (hasWitness ? "],`GlobalTableWitnessUpdates`:[" : ",") + $"{Member(action, s_names[2])}]";

    public static string Member(string action, string region) => $"{{`{action}`:{{`RegionName`:`{region}`}}}}";

    /// <summary>Runs a lab command for a region's node and for the stretch node in that region.</summary>
    public Task OnSiteAsync(string command, StrongRegion region, params string[] options) => Task.WhenAll(
        Cli.DoAsync(["lab", command, "--region", region.Name, .. options]),
        OnStretchNodeAsync(command, region, options));

    public Task OnStretchNodeAsync(string command, StrongRegion region, params string[] options)
        => Cli.DoAsync(["lab", command, $"n{Array.IndexOf(Regions, region) + 1}", "--region", Stretch, .. options]);

    /// <summary>Waits until the output of dyna region status in us-east-1 contains a text.</summary>
    public Task UntilStatusAsync(string text) => Eventually.IsSoAsync($"the status shows {text}", async ()
        => (await Cli.RunAsync("region", "status")).Output is var output && output.Contains(text) ? null : output);

    public async ValueTask DisposeAsync()
    {
        Array.ForEach(Regions, static region => region.Dispose());
        await Cli.DisposeAsync();
    }
}
