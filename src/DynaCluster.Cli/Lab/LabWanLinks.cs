using System.Globalization;
using System.Text.Json.Serialization;

namespace DynaCluster.Cli.Lab;

/// <summary>
/// The network layout of a region in a lab that simulates WAN links between regions. Each node has its own network
/// namespace.
/// </summary>
/// <param name="Router">The name of the namespace that carries all traffic between regions.</param>
/// <param name="Subnet">The third octet of the region's IP addresses.</param>
/// <param name="DelayMilliseconds">The one-way delay.</param>
internal sealed record LabWanLinks(string Router, int Subnet, int DelayMilliseconds)
{
    /// <summary>What is set aside for measuring networks: nobody else has it.</summary>
    private const string Prefix = "198.18.";

    private const int SubnetsOfLab = 8;
    private const int LabsMax = 31;

    /// <summary>Added to a node's number. The nodes of a stretch cluster share the networks of the regions.</summary>
    public int HostOffset { get; init; }

    [JsonIgnore]
    public string Network => Of(0) + "/24";

    [JsonIgnore]
    public string Gateway => Of(254);

    /// <summary>Of the first region's lab, for the network between this machine and the router.</summary>
    /// <param name="basePort">Of the lab: no two labs share one.</param>
    public static LabWanLinks Outside(int basePort, int delayMilliseconds) => new(
        string.Create(CultureInfo.InvariantCulture, $"dl{basePort}"),
        basePort / LabPorts.RegionStep % LabsMax * SubnetsOfLab,
        delayMilliseconds);

    /// <param name="region">From 0 on.</param>
    public LabWanLinks Inside(int region) => this with { Subnet = Subnet + 1 + region };

    public string AddressOf(int node) => Of(HostOffset + node);

    /// <summary>The node's namespace, and the device that leads there.</summary>
    public string SpaceOf(int node)
        => string.Create(CultureInfo.InvariantCulture, $"{Router}s{Subnet}n{HostOffset + node}");

    private string Of(int host) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{Subnet}.{host}");
}
