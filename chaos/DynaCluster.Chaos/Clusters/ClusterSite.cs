using DynaCluster.Chaos.Runs;
using DynaCluster.Client.Admin;
using DynaCluster.Processes;

namespace DynaCluster.Chaos.Clusters;

/// <summary>What the nodes stand on: networks, disks and clocks of their own, as far as the machine has them.</summary>
internal sealed class ClusterSite
{
    private const int DiskMebibytes = 2048; // sparse
    private const long Nanoseconds = 1_000_000_000;

    private readonly RunFolder _folder;
    private readonly ChaosOptions _options;
    private readonly int _nodes;
    private readonly int[] _clockErrors; // milliseconds, of each node, all the time
    private readonly List<LoopDisk> _disks = [];
    private string? _shim;

    private ClusterSite(RunFolder folder, ChaosOptions options, int region)
    {
        _folder = folder;
        _options = options;
        _nodes = options.Zones;
        Region = region;
        Random random = new(options.Seed + region);
        _clockErrors = [.. Enumerable.Range(0, _nodes).Select(
            _ => random.Next(-options.ClockOffsetMax, options.ClockOffsetMax + 1) * 2 / 5)];
    }

    public static string[] RegionNames { get; } = ["us-east-1", "eu-west-1", "ap-south-1", "sa-east-1"];

    public RunFolder Folder => _folder;

    /// <summary>Null without --secure.</summary>
    public SiteSecurity? Security { get; private set; }

    /// <summary>From 0 on.</summary>
    public int Region { get; }

    public NetworkLab? Network { get; private set; }

    public string NetworkLack { get; private set; } = "";

    /// <summary>Empty when the machine cannot do it.</summary>
    public IReadOnlyList<LoopDisk> Disks => _disks;

    public string DiskLack { get; private set; } = "";

    /// <summary>Empty: clocks can be moved.</summary>
    public string ClockLack { get; private set; } = "";

    /// <summary>The way to other regions. Null: there are none, or it cannot be changed.</summary>
    public WideNetwork? Wide { get; set; }

    /// <param name="region">Which one of several, from 0 on.</param>
    /// <exception cref="InvalidOperationException">Nodes that are to be broken are not to be had here.</exception>
    public static async Task<ClusterSite> BuildAsync(RunFolder folder, ChaosOptions options, int region = 0)
    {
        int nodes = options.Zones;
        ClusterSite site = new(folder, options, region);
        (site.Network, site.NetworkLack) = await NetworkLab.TryBuildAsync(nodes + 1, folder, region); // one is spare
        if (options.IsSecure)
        {
            site.Security = new SiteSecurity(
                folder.At($"secrets{region}"), RegionNames[region], Enumerable.Range(0, nodes + 1).Select(site.HostOf));
        }

        for (int node = 0; node < nodes && site.DiskLack.Length == 0; node++)
        {
            (LoopDisk? disk, site.DiskLack) = await LoopDisk.TryCreateAsync(folder, site.NameOf(node), DiskMebibytes);
            if (disk is not null)
            {
                site._disks.Add(disk);
            }
        }

        (site._shim, site.ClockLack) = await PreloadShim.TryCompileAsync(folder);
        if (options.Mutations.Length > 0 && !File.Exists(ServerBinary.MutationsPath))
        {
            throw new InvalidOperationException(
                "The server build with mutations is missing. Build src/DynaCluster.Server with -p:Mutations=true.");
        }

        for (int node = 0; node < nodes; node++)
        {
            site.SetClock(node, 0);
            site.SetSyncsHanging(node, hang: false);
        }

        return site;
    }

    /// <summary>Wall clock only: how long something took is not touched.</summary>
    public void SetClock(int node, int seconds)
    {
        using FileStream file = new(ClockOf(node), FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        long moved = (seconds * Nanoseconds) + (_clockErrors[node] * Nanoseconds / 1000);
        file.Write(BitConverter.GetBytes(moved)); // the nodes have mapped it: seen at once
    }

    public void SetSyncsHanging(int node, bool hang)
    {
        using FileStream file = new(ClockOf(node), FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        file.Position = sizeof(long);
        file.Write(BitConverter.GetBytes(hang ? 1L : 0L));
    }

    public NodeSetup[] Places() =>
    [
        .. Enumerable.Range(0, _nodes).Select(node => NodeSetup.In(_folder, (Region * _nodes) + node) with
        {
            Host = HostOf(node),
            Data = _disks.Count == _nodes ? Path.Combine(_disks[node].Path, "data") : _folder.At(NameOf(node)),
            Prefix = Network?.PrefixOf(node) ?? [],
            Server = _options.Mutations.Length > 0 ? ServerBinary.MutationsPath : ServerBinary.Path,
            Environment = VariablesOf(node),
            Options = [.. ServerOptions()],
        }),
    ];

    /// <summary>A new node with the zone, the options and the clock of another one.</summary>
    public NodeSetup SpareFor(NodeSetup node)
    {
        NodeSetup spare = NodeSetup.In(_folder, (_options.Regions * _nodes) + Region);
        return spare with
        {
            Host = HostOf(_nodes),
            Data = $"{spare.Data}-{spare.Port}",
            Prefix = Network?.PrefixOf(_nodes) ?? [],
            Zone = node.Zone,
            Server = node.Server,
            Environment = node.Environment,
            Options = node.Options,
        };
    }

    public AdminClient Operate(NodeSetup node) => new(node.GrpcAddress, Security?.AsOperator ?? new());

    /// <summary>Starts the nodes, and waits until the workloads can use them.</summary>
    public async Task StartAsync(LocalCluster cluster, ClusterWatch watch, CancellationToken token)
    {
        await cluster.BearAsync(watch, token);
        await (Security?.CreateUserAsync(cluster.Places[0], token) ?? Task.CompletedTask);
    }

    private IEnumerable<string> ServerOptions() => (Security?.Options ?? [])
        .Concat(["--check-interval", "20s"])
        .Concat(_options.ClockOffsetMax == 0 ? [] : ["--clock-offset-max", $"{_options.ClockOffsetMax}ms"])
        .Concat(_options.HasPitr ? ["--archive", _folder.At($"archive{Region}"), "--journal-interval", "2s"] : []);

    private string HostOf(int node) => Network?.AddressOf(node) ?? "127.0.0.1";

    private string NameOf(int node) => $"n{(Region * _nodes) + node + 1}";

    private string ClockOf(int node) => _folder.At($"{NameOf(node)}.clock");

    private Dictionary<string, string> VariablesOf(int node)
    {
        Dictionary<string, string> variables = [];
        if (_shim is not null)
        {
            variables.Add("LD_PRELOAD", _shim);
            variables.Add(PreloadShim.ClockVariable, ClockOf(node));
        }

        if (_options.HasCache)
        {
            variables.Add("DYNA_CACHE", "8MiB");
        }

        if (_options.Mutations.Length > 0)
        {
            variables.Add("CHAOS_LEFT_OUT", _options.Mutations); // Consensus/Faults/Mutations
        }

        return variables;
    }
}
