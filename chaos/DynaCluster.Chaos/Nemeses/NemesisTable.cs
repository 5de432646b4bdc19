using DynaCluster.Chaos.Clusters;

namespace DynaCluster.Chaos.Nemeses;

/// <summary>All kinds of faults.</summary>
internal static class NemesisTable
{
    public static IReadOnlyList<Nemesis> All() =>
    [
        new KillNemesis(hitsLeader: true), new KillNemesis(hitsLeader: false), new PauseNemesis(),
        new RestartNemesis(rolls: false), new RestartNemesis(rolls: true), new TransferNemesis(), new KillAllNemesis(),
        new PartitionNemesis(PartitionKind.Isolate), new PartitionNemesis(PartitionKind.Deaf),
        new PartitionNemesis(PartitionKind.Mute), new PartitionNemesis(PartitionKind.Pair),
        new PartitionNemesis(PartitionKind.All), new LossNemesis(), new DelayNemesis(), new NarrowNemesis(),
        new PowerNemesis("power-1", 1), new PowerNemesis("power-2", 2), new PowerNemesis("power-all", int.MaxValue),
        new FullDiskNemesis(), new ClockNemesis(), new LoneClockNemesis(),
        .. LastingFaultNemesis.All, new BitFlipNemesis(), new LostWritesNemesis(), new HealthClaimNemesis(),
        new SplitNemesis(), new DrainNemesis(),
    ];

    /// <summary>Where there are several regions; each hits one of them.</summary>
    /// <param name="zones">Of each region: with one, nobody is there to lead in place of another.</param>
    public static IReadOnlyList<Nemesis> OfRegions(int zones) =>
    [
        new LinkNemesis(LinkFault.Cut), new LinkNemesis(LinkFault.OneWay), new LinkNemesis(LinkFault.Loss),
        new RegionKillNemesis(), new SplitNemesis(), new DrainNemesis(),
        .. zones < 3 ? Array.Empty<Nemesis>() :
        [
            new KillNemesis(hitsLeader: true), new KillNemesis(hitsLeader: false), new PauseNemesis(),
            new PartitionNemesis(PartitionKind.Isolate), new ClockNemesis(),
        ],
    ];

    /// <summary>For three regions with a strongly consistent table.</summary>
    public static IReadOnlyList<Nemesis> OfStrong(NemesisField stretch) =>
    [
        .. Enum.GetValues<LinkFault>().Select(
            fault => new StretchNemesis(new LinkNemesis(fault), stretch, StretchTarget.Links)),
        new StretchNemesis(new RegionKillNemesis(), stretch, StretchTarget.Site),
        .. new Nemesis[] { new KillNemesis(hitsLeader: true), new PauseNemesis(), new SplitNemesis() }.Select(
            fault => new StretchNemesis(fault, stretch, StretchTarget.Cluster)),
    ];

    /// <param name="names">The wanted ones, or "all"; empty for the default set.</param>
    /// <returns>What this machine can of them, and what it cannot, with the reasons.</returns>
    /// <exception cref="InvalidOperationException">There is none of that name.</exception>
    public static (Nemesis[] Nemeses, string[] Skipped) Choose(
        IReadOnlyList<Nemesis> all, IReadOnlyList<string> names, ClusterSite site)
    {
        if (names.FirstOrDefault(name => name != "all" && all.All(n => n.Name != name)) is { } unknown)
        {
            throw new InvalidOperationException(
                $"Unknown nemesis {unknown}. The valid names are {string.Join(", ", all.Select(static n => n.Name))}.");
        }

        Nemesis[] wanted =
            [.. all.Where(n => names.Count == 0 ? n.IsDefault : names.Contains(n.Name) || names.Contains("all"))];
        string[] skipped = [.. wanted.Where(n => n.LackOf(site).Length > 0)
            .Select(n => $"{n.Name}: {n.LackOf(site)}")];
        foreach (string one in skipped)
        {
            Console.WriteLine($"skipped: {one}");
        }

        return ([.. wanted.Where(n => n.LackOf(site).Length == 0)], skipped);
    }
}
