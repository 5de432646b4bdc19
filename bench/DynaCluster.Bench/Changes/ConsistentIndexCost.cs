using DynaCluster.Bench.Clusters;
using DynaCluster.Bench.Production;

namespace DynaCluster.Bench.Changes;

/// <summary>Compares PutItem on a table with one GSI, with and without the tag for consistent indexes.</summary>
internal sealed class ConsistentIndexCost(int pairs, int seconds)
{
    private const int Groups = 4;
    private const double LatencyMax = 2.5;
    private const double CpuMax = 1.3;

    private static readonly FixedLoad[] s_fixed =
    [
        new("2,000 puts/s", 2000, static _ => OrderOperation.PutItem),
        new("300 puts/s", 300, static _ => OrderOperation.PutItem),
    ];

    public async Task<bool> RunAsync()
    {
        await using LoadedTrio trio = await LoadedTrio.StartAsync(Groups);
        Target cluster = trio.Target;
        using IndexedTable untagged = new(cluster, "untagged"), tagged = new(cluster, "tagged");
        await untagged.CreateAsync(isTagged: false);
        await tagged.CreateAsync(isTagged: true);
        Task<PairedRuns> AlternateAsync(Func<IndexedTable, int, Task<LoadResult>> run) => PairedRuns.AlternateAsync(
            SideOf("without the tag", untagged, run), SideOf("with the tag", tagged, run), pairs, seconds);

        // The heaviest load is first, so that a JIT-compiled server is warm for the light ones.
        bool isMet = Judge($"{RatedLoad.InFlight} clients", await AlternateAsync(Saturate(RatedLoad.InFlight)));
        foreach (FixedLoad load in s_fixed)
        {
            PairedRuns runs = await AlternateAsync(
                (table, time) => load.RunAsync(static () => default, table.PutAsync, time));
            isMet &= Judge(load.Name, runs)
                & Footprint.Judge(runs.HaveKept(load.Rate), $"{load.Name}: every run keeps the rate");
        }

        return isMet & Judge("1 client", await AlternateAsync(Saturate(1)));
    }

    private static Side SideOf(string name, IndexedTable table, Func<IndexedTable, int, Task<LoadResult>> run)
        => new(name, time => table.MeasureAsync(() => run(table, time)));

    /// <summary>The table measures the CPU time, so the generator does not.</summary>
    private static Func<IndexedTable, int, Task<LoadResult>> Saturate(int clients) => (table, time)
        => new RatedLoad(static () => default, _ => table.PutAsync()) { Clients = clients }.RunAsync(rate: 0, time);

    private static bool Judge(string load, PairedRuns runs)
    {
        string latencies = runs.Describe("p50", "ms", static run => run.P50Milliseconds);
        return Footprint.Judge(
                ClusterComparison.Median(runs.Ratios(static run => run.P50Milliseconds)) <= LatencyMax,
                $"{load}: {latencies} (target {LatencyMax})")
            & Footprint.Judge(
                ClusterComparison.Median(runs.Ratios(static run => run.CpuMicroseconds)) <= CpuMax,
                $"{load}: {runs.Costs} (target {CpuMax})");
    }
}
