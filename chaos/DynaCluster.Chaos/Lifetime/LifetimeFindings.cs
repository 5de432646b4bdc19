using DynaCluster.Processes;

namespace DynaCluster.Chaos.Lifetime;

/// <summary>What a run with --days has done and found.</summary>
/// <param name="Former">The program with which the nodes begin.</param>
internal sealed record LifetimeFindings(int Days, int Seed, string Former, IReadOnlyList<Gauge> Gauges)
{
    public string Servers => $"The nodes begin with {Former}, and upgrade to {ServerBinary.Path}.";

    public List<(double Day, string Name, double Seconds)> Incidents { get; } = [];

    public List<string> Violations { get; } = [];

    public string Checked { get; set; } = "";
}
