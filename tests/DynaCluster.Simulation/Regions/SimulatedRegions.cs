using DynaCluster.Model;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Replication;
using DynaCluster.Replication.Owners;
using DynaCluster.Routing;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Simulation.Regions;

/// <summary>Several regions in one world: each a cluster of its own, with the real replicator on every node.</summary>
public sealed class SimulatedRegions
{
    private static readonly string[] s_names = ["us-east-1", "eu-west-1", "ap-south-1", "stretch"];

    private StrongDelays? _delays;

    /// <param name="forms">Of each region.</param>
    /// <param name="found">Hears what checkers and nodes find.</param>
    public SimulatedRegions(SimulatedWorld world, NodeForms forms, int count, Action<Checker, string> found)
        : this(world, [.. Enumerable.Repeat(forms, count)], found)
    {
    }

    /// <param name="all">Of each region, in their order.</param>
    public SimulatedRegions(SimulatedWorld world, NodeForms[] all, Action<Checker, string> found)
    {
        World = world;
        Roads = new RegionRoads(world);
        Clusters = [.. all.Select((forms, region) => new SimulatedCluster(
            world,
            forms with { Region = s_names[region], DataGroups = forms.DataGroups + region },
            (checker, text) => found(checker, $"{s_names[region]}: {text}")))];
        for (int region = 0; region < all.Length; region++)
        {
            int own = region;
            Clusters[own].Replicates = life => Compose(own, life);
        }
    }

    /// <summary>A fault that is built in.</summary>
    public RegionMutant Mutant { get; init; } = RegionMutant.None;

    public SimulatedWorld World { get; }

    public RegionRoads Roads { get; }

    /// <summary>The regions. Each has a group more than the one before: their ranges do not match.</summary>
    public IReadOnlyList<SimulatedCluster> Clusters { get; }

    /// <summary>Null until <see cref="AddStretchCluster"/> is called.</summary>
    public SimulatedCluster? Stretch { get; private set; }

    /// <summary>The three regions, followed by the stretch cluster if there is one.</summary>
    public IReadOnlyList<SimulatedCluster> All => Stretch is null ? Clusters : [.. Clusters, Stretch];

    /// <summary>Adds a cluster with one node in each of the three regions.</summary>
    public void AddStretchCluster(NodeForms forms, Action<Checker, string> found)
    {
        _delays = new StrongDelays(World);
        forms = Mutant.Stretch(forms) with { Region = s_names[^1], StretchZones = s_names[..^1] };
        Stretch = new(World, forms, (checker, text) => found(checker, $"{forms.Region}: {text}"));
        Stretch.Replicates = life => Compose(Clusters.Count, life);
        Stretch.Network.DelayMin = Roads.DelayMax / 2;
        Roads.StretchNetwork = Stretch.Network;
    }

    /// <summary>A region as it is introduced to the others.</summary>
    public RegionDefinition Define(int region) => new()
    {
        Name = s_names[region],
        Id = RegionId.Of(s_names[region]),
        ClusterId = All[region].Id.ToString(),
        Account = "000000000000",
        Endpoints = { All[region].Forms.StretchZones.Select(static zone => $"{zone}:1").DefaultIfEmpty("region:1") },
        Level = FeatureLevels.Supported,
        StretchZones = { All[region].Forms.StretchZones },
    };

    /// <summary>The number of the stretch cluster's node at an endpoint.</summary>
    internal static int NodeAt(string endpoint) => Array.IndexOf(s_names, endpoint.Split(':')[0]);

    internal int NumberOf(string region) => All.Select(static one => one.Forms.Region).ToList().IndexOf(region);

    private RegionReplicator Compose(int region, NodeLife life)
    {
        SimulatedCluster cluster = All[region];
        Node.Hosting.NodeHost host = life.Host ?? throw new SimulationException("A replicator needs a node.");
        int site = cluster == Stretch ? life.Node : region;
        IRegionChannel Connect(RegionDefinition other)
        {
            RoadChannel road = new(this, site, other, life.Process.Time);
            return Mutant.Road(_delays?.Road(road, other, life) ?? road, World.Random);
        }

        life.Gateways =
            new GatewayClient(host.Catalog, Connect, life.Control?.Runs.Ledger, life.Process.Time).CallAsync;
        IPartitionChannel handovers = Mutant.Handovers(life.Partitions, cluster);
        PartitionClient client = life.CreateClient(_delays?.Handovers(handovers) ?? handovers, World.Random);
        return new RegionReplicator(new ReplicatorParts
        {
            Node = life.Id,
            Catalog = host.Catalog,
            Runs = life.Control?.Runs.Ledger,
            Partitions = Mutant.Groups(life.Partitions, cluster),
            Client = client,
            GatewayClient = cluster == Stretch && _delays is not null
                ? life.CreateClient(
                    _delays.Gateway(new TwoRegionCheck(life.Partitions, cluster), life.Process.Time), World.Random,
                    Limits.GatewayRetriesMax)
                : client,
            Gateways = life.Gateways,
            Connect = Connect,
            Trust = new(null, AllowsClearText: true) { AsksForCredentials = static () => false },
            Time = life.Process.Time,
            Random = new Random(World.Random.Next()),
            Log = new NodeEvents(cluster, life.Node) { IsQuiet = true },
        });
    }
}
