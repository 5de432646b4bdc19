using DynaCluster.Chaos.Clusters;
using DynaCluster.Chaos.Nemeses;
using DynaCluster.Chaos.Reports;
using DynaCluster.Chaos.Runs;
using DynaCluster.Chaos.Workloads;
using DynaCluster.Linearizability.Checks;
using DynaCluster.Linearizability.Histories;
using DynaCluster.Processes;

namespace DynaCluster.Chaos.Regions;

/// <summary>A run in which the clients of three regions use the same items of a strongly consistent table.</summary>
internal sealed class StrongRun(ChaosOptions options)
{
    private const string Stretch = "stretch";
    private const double GenerationSeconds = 30;
    private const double ListSeconds = 10;

    private readonly LoadClock _clock = new();
    private readonly HistoryRecorder _recorder = new();

    private bool IsCalm => options.Nemeses is ["none"];

    public async Task<Findings> RunAsync(CancellationToken token)
    {
        if (options.Regions != 3 || options.IsSecure || options.HasCache || options.HasPitr)
        {
            throw new InvalidOperationException("--strong needs --regions 3, without --secure, --cache and --pitr.");
        }

        await using RunFolder folder = await RunFolder.CreateAsync(options.Keeps);
        ClusterSite[] sites = await RegionSetup.BuildSitesAsync(folder, options);
        using WideNetwork? wide = sites[0].Wide;
        Region[] regions = RegionSetup.CreateRegions(folder, sites, _clock, _recorder);
        string[] stretched =
            ["--region", Stretch, "--stretch", string.Join(',', regions.Select(static one => one.Name))];
        await using LocalCluster stretch = new(
            [.. sites.Zip(regions, (site, region)
                => site.SpareFor(region.Cluster.Places[0] with { Zone = region.Name, Options = stretched }))],
            folder);
        using ClusterWatch watch = new(stretch.Places);
        Console.WriteLine($"seed {options.Seed}, data and logs in {folder.Path}");
        try
        {
            await Task.WhenAll(regions.Select((region, at) => sites[at].StartAsync(region.Cluster, region.Watch, token))
                .Append(stretch.BearAsync(watch, token)));
            await regions[0].Admins[0].AddRegionAsync(
                Stretch, stretch.Places.Select(static one => one.GrpcAddress), token);
            await RegionSetup.CreateTableAsync(regions, token);
            await RegionSetup.ConvertAsync(regions, token);
            return await RunAsync(regions, new NemesisField(sites[0], stretch, watch, regions[0].Tally), token);
        }
        finally
        {
            await Task.WhenAll(regions.Select(static region => region.DisposeAsync().AsTask()));
        }
    }

    private static int CountElections(LocalCluster cluster) => cluster.Places.Sum(
        static node => File.ReadLines(node.Log).Count(static line => line.Contains("\"EpochBegan\"")));

    private async Task<Findings> RunAsync(Region[] regions, NemesisField stretch, CancellationToken token)
    {
        (Nemesis[] nemeses, string[] skipped) =
            IsCalm ? ([], []) : NemesisTable.Choose(NemesisTable.OfStrong(stretch), options.Nemeses, stretch.Site);
        int nodes = options.Regions * options.Zones;
        IReadOnlyList<Strike> schedule = IsCalm
            ? []
            : Schedule.Plan(options.Seed, options.Seconds, [.. nemeses.Select(static one => one.Name)], nodes);
        await stretch.RequireAsync(
            "the first region leads every group", 120,
            async () => (await stretch.Watch.LeadersAsync(token)).Values.All(static node => node == 0), token);
        int elections = CountElections(stretch.Cluster);

        Tally tally = regions[0].Tally;
        await using LocalCluster everywhere =
            new([.. regions.SelectMany(static one => one.Cluster.Places)], stretch.Site.Folder);
        using ClientField field = new(everywhere, stretch.Watch, tally, stretch.Site) { Recorder = _recorder };
        IWorkload[] workloads =
        [
            new RegisterWorkload(field, GenerationSeconds), new CounterWorkload(field, GenerationSeconds),
            new BatchWorkload(field, GenerationSeconds), new TransferWorkload(field),
            new AppendWorkload(field, ListSeconds),
        ];
        _clock.Begin();
        NemesisLoop loop = new([.. regions.Select(static region => region.Faults)], nemeses, tally);
        LoadCrew crew = new(workloads, nodes, options.Seed) { PauseMin = TimeSpan.FromMilliseconds(40) };
        await loop.RunUnderLoadAsync(schedule, options.Seconds, crew.RunAsync, token);

        IReadOnlyList<WriteGap> gaps = WriteGap.Of(stretch.Losses, tally.Samples, _clock.Now);
        List<string> violations =
            [.. regions.SelectMany(static one => one.Faults.Wrong), .. stretch.Wrong, .. tally.Faults];
        if (IsCalm && CountElections(stretch.Cluster) - elections is > 0 and var count)
        {
            violations.Add($"the stretch cluster had {count} elections without a fault");
        }

        foreach (IWorkload workload in workloads)
        {
            violations.AddRange((await workload.FinishAsync(token)).Select(wrong => $"{workload.Name}: {wrong}"));
        }

        violations.AddRange(LogCheck.FindViolations(stretch.Site.Folder));
        CheckReport check = LinearizabilityChecker.Check(_recorder.Operations);
        violations.AddRange(check.Findings.Select(static finding => finding.ToString()));
        return new Findings(options, check, violations, tally.Samples, loop.Spans, gaps)
        {
            Skipped = skipped,
            Deeds = [.. workloads.Select(static workload => workload.Deeds).Except([""])],
            Digests = await CompareAsync(regions, stretch, violations, token),
            Elements = 0,
            Unknown = _recorder.Operations.Count(static operation => operation.Returned is null),
            Load = File.Exists("/proc/loadavg") ? (await File.ReadAllTextAsync("/proc/loadavg", token)).Trim() : "",
        };
    }

    /// <summary>Compares the replicas of the stretch cluster, and the mirrors once they have caught up.</summary>
    private static async Task<IReadOnlyList<string>> CompareAsync(
        Region[] regions, NemesisField stretch, List<string> violations, CancellationToken token)
    {
        (IReadOnlyList<string> digests, IReadOnlyList<string> differing) =
            await DigestCheck.RunAsync(stretch.Watch, stretch.Cluster.Count, token);
        (IReadOnlyList<string> pairs, IReadOnlyList<string> wrong) = await TableCheck.CompareAsync(regions, token);
        violations.AddRange([.. differing, .. wrong]);
        return [.. digests, .. pairs];
    }
}
