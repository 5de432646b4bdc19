using System.Net;
using DynaCluster.Chaos.Runs;
using DynaCluster.Wan;

namespace DynaCluster.Chaos.Clusters;

/// <summary>The long lines between regions: what a node sends to another region goes through this process, which holds
/// it as long as its line takes. Clients and operators reach every node past them.</summary>
internal sealed class WideNetwork : IDisposable
{
    private readonly List<PacketRelay> _relays = [];

    private WideNetwork(IReadOnlyList<(string Name, IPNetwork Network)> regions, ChaosOptions options)
    {
        Regions = [.. regions.Select(static region => region.Name)];
        Lines = new RegionLines(regions, new Line(options.RoundTrip / 2.0, 0, IsCut: false), new Random(options.Seed));
    }

    public IReadOnlyList<string> Regions { get; }

    public RegionLines Lines { get; }

    /// <param name="sites">In the order of the names; each gets the way to the others.</param>
    /// <returns>Why there is none; empty: there is one.</returns>
    public static async Task<string> TryLayAsync(
        IReadOnlyList<string> names, IReadOnlyList<ClusterSite> sites, ChaosOptions options)
    {
        string lack = sites.Select(static site => site.NetworkLack).Append(NetworkLab.DelayLack)
            .FirstOrDefault(static lack => lack.Length > 0, "");
        if (lack.Length > 0)
        {
            return lack;
        }

        WideNetwork wide = new([.. names.Zip(sites, static (name, site) => (name, site.Network!.Network))], options);
        foreach (ClusterSite site in sites)
        {
            site.Wide = wide;
            string[] far = [.. sites.Where(other => other != site).Select(static other => $"{other.Network!.Network}")];
            for (int node = 0; node <= options.Zones; node++) // the last is the spare
            {
                wide._relays.Add(await site.Network!.RelayAsync(node, far, wide.Lines.HoldOf)); // none lacks a network
            }
        }

        return "";
    }

    /// <summary>Everything passes again, as slowly as before.</summary>
    public void Heal() => Lines.Change(new LineOrder { IsCut = false, LossPercent = 0 });

    public void Dispose() => _relays.ForEach(static relay => relay.Dispose());
}
