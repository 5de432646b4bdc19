using System.Globalization;
using DynaCluster.Processes;

namespace DynaCluster.Chaos.Lifetime;

/// <summary>Measures what a step has cost.</summary>
internal sealed class Costs(Site site, Fleet home, Fleet other) : IDisposable
{
    private const double Megabyte = 1e6;

    private readonly HttpClient _http = new();
    private int _archiveRequests;

    public IReadOnlyList<Gauge> Gauges { get; } =
    [
        new("memory", "Memory of the oldest node, without its caches and free heap", "MB", Noise: 20),
        new("free heap", "Free heap of the oldest node", "MB", Noise: 100), // a full collection can add that much
        new("descriptors", "Descriptors of the oldest node", "open", Noise: 20),
        new("disk", "Disk space of the fullest node", "MB", Noise: 20),
        new("archive", "Size of the archive", "MB", Noise: 5),
        new("archive requests", "Archive requests", "per day", Noise: 50),
        new("CPU", "CPU time of all nodes", "µs per request", Noise: 100),
        new("relative CPU", "CPU time of all nodes", "% of the client's", Noise: 10),
    ];

    private IEnumerable<Member> Nodes => home.Nodes.Concat(other.Nodes);

    private TimeSpan NodesCpu => Nodes.Select(static node => node.Process).OfType<NodeProcess>()
        .Aggregate(TimeSpan.Zero, static (sum, process) => sum + ProcessMeter.Cpu(process.Id));

    /// <summary>The small load takes months to fill the caches. What exceeds their limit counts as growth.</summary>
    /// <param name="metrics">A node's metrics in Prometheus's text format.</param>
    /// <exception cref="InvalidOperationException">The heap's metrics are incomplete, which would hide a leak.
    /// </exception>
    public static (double Cached, double FreeHeap) SpareBytesOf(string metrics)
    {
        double[] Series(string name) =>
        [
            .. metrics.Split('\n').Where(line => line.StartsWith($"{name}_bytes", StringComparison.Ordinal))
                .Select(static line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture)),
        ];
        double[] Heap(string name) => Series($"dotnet_gc_last_collection_{name}_size");
        (double[] committed, double[] used) = (Heap("memory_committed"), Heap("heap"));
        if (committed is not [] && used is []) // both are absent until the first collection
        {
            throw new InvalidOperationException("The node does not report the size of its heap. Update Costs.");
        }

        double cached = Series("dynacluster_cache_used").Sum() + Series("dynacluster_row_cache_size").Sum();
        return (Math.Min(Series("dynacluster_cache_limit").Sum(), cached),
            committed.Sum() - used.Sum() + Heap("heap_fragmentation").Sum());
    }

    /// <summary>This process does about the same work for each request at every age, so its time shows whether the
    /// machine has become slower.</summary>
    /// <returns>The CPU time of the nodes and that of this process during the load.</returns>
    public async Task<(TimeSpan Nodes, TimeSpan Client)> MeasureCpuAsync(Func<Task> load)
    {
        (TimeSpan nodes, TimeSpan client) = (NodesCpu, Environment.CpuUsage.TotalTime);
        await load();
        return (NodesCpu - nodes, Environment.CpuUsage.TotalTime - client);
    }

    /// <summary>Thread-safe.</summary>
    public void CountArchiveRequest() => Interlocked.Increment(ref _archiveRequests);

    public void BeginStep() => Volatile.Write(ref _archiveRequests, 0);

    /// <param name="cpuPerRequest">During the step's load.</param>
    /// <param name="cpuRatio">Of the nodes to the client, during that load.</param>
    public async Task EndStepAsync(TimeSpan cpuPerRequest, double cpuRatio)
    {
        int oldest = home.Nodes[0].Process!.Id; // all nodes run when a step has settled
        (double cached, double freeHeap) = SpareBytesOf(await _http.GetStringAsync(
            $"http://{home.Nodes[0].Setup.Host}:{home.Nodes[0].Setup.AdminPort}/metrics", site.Token));
        double[] values =
        [
            (ProcessMeter.PrivateBytes(oldest) - cached - freeHeap) / Megabyte, freeHeap / Megabyte,
            ProcessMeter.Descriptors(oldest),
            Nodes.Max(static node => ProcessMeter.FolderBytes(node.Setup.Data)) / Megabyte,
            site.S3.Objects.Values.Sum(static content => (long)content.Length) / Megabyte,
            Volatile.Read(ref _archiveRequests) / site.Step.TotalDays, cpuPerRequest.TotalMicroseconds,
            100 * cpuRatio,
        ];
        foreach ((Gauge gauge, double value) in Gauges.Zip(values))
        {
            gauge.Samples.Add((site.Clock.Day, value));
        }
    }

    public void Dispose() => _http.Dispose();
}
