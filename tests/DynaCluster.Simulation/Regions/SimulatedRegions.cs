using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Replication;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Worlds;
using Microsoft.Extensions.Logging.Abstractions;

namespace DynaCluster.Simulation.Regions;

/// <summary>Several regions in one world: each a cluster of its own, with the real replicator on every node.</summary>
public sealed class SimulatedRegions
{
    private static readonly string[] s_names = ["us-east-1", "eu-west-1", "ap-south-1"];

    /// <param name="forms">Of each region.</param>
    /// <param name="found">Hears what checkers and nodes find.</param>
    public SimulatedRegions(SimulatedWorld world, NodeForms forms, int count, Action<Checker, string> found)
    {
        World = world;
        Roads = new RegionRoads(world);
        Clusters = [.. Enumerable.Range(0, count).Select(region => new SimulatedCluster(
            world,
            forms with { Region = s_names[region], DataGroups = forms.DataGroups + region },
            (checker, text) => found(checker, $"{s_names[region]}: {text}")))];
        for (int region = 0; region < count; region++)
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

    /// <summary>A region as it is introduced to the others.</summary>
    public RegionDefinition Define(int region) => new()
    {
        Name = s_names[region],
        Id = RegionId.Of(s_names[region]),
        ClusterId = Clusters[region].Id.ToString(),
        Account = "000000000000",
        Endpoints = { $"region-{region}:8001" },
    };

    private RegionReplicator Compose(int region, NodeLife life)
    {
        SimulatedCluster cluster = Clusters[region];
        Node.Hosting.NodeHost host = life.Host ?? throw new SimulationException("A replicator needs a node.");
        return new RegionReplicator(new ReplicatorParts
        {
            Node = life.Id,
            Catalog = host.Catalog,
            Runs = life.Control?.Runs.Ledger,
            Partitions = Mutant.Groups(life.Partitions, cluster),
            Client = life.CreateClient(life.Partitions, World.Random),
            LeaderOf = group => cluster.LeaderFor(life, group),
            Connect = other => Mutant.Road(
                new RoadChannel(this, region, Array.IndexOf(s_names, other.Name), life.Process.Time), World.Random),
            Time = life.Process.Time,
            Random = new Random(World.Random.Next()),
            Log = NullLogger.Instance,
        });
    }
}
