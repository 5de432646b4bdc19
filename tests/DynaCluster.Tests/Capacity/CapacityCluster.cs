using DynaCluster.Capacity.Coordinating;
using DynaCluster.Capacity.Metering;
using DynaCluster.Capacity.Scaling;
using DynaCluster.Capacity.Usage;
using DynaCluster.Model.Flows;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Tests.Capacity;

/// <summary>
/// Routers and coordinators in virtual time, with their real background tasks. One group coordinates all tables.
/// Messages are delayed and reordered, and a test can cut nodes off, kill them and move the leadership.
/// </summary>
internal sealed class CapacityCluster
{
    private readonly SimulatedWorld _world;
    private object _leadership = new();

    public CapacityCluster(SimulatedWorld world, int nodes, ThroughputMode mode, string region = "us-east-1")
    {
        _world = world;
        Catalog = new CapacityCatalog(world.Time, nodes, mode, region);
        Nodes = [.. Enumerable.Range(0, nodes).Select(number => new CapacityNode(this, world, number))];
    }

    public CapacityCatalog Catalog { get; }

    public CapacityNode[] Nodes { get; }

    /// <summary>-1 during an election.</summary>
    public int Leader
    {
        get;
        set => (field, _leadership) = (value, new object());
    }

    /// <summary>The nodes that reach no other node.</summary>
    public HashSet<int> CutOff { get; } = [];

    /// <summary>The part of the requests that are carried out without an answer.</summary>
    public double LostAnswers { get; set; }

    /// <summary>Changes each request before it is delivered.</summary>
    public Action<IGroupRequest> Forge { get; set; } = static _ => { };

    public double Seconds => TimeSpan.FromTicks(_world.Now).TotalSeconds;

    public Random Random => _world.Random;

    public static void Run(int nodes, ThroughputMode mode, Func<CapacityCluster, Task> scenario, int seed = 1)
    {
        SimulatedWorld world = new(seed);
        world.Run(() => scenario(new CapacityCluster(world, nodes, mode)));
    }

    public Task PassAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), _world.Time);

    public void Restart(int node)
    {
        Nodes[node].Process.Kill();
        Nodes[node] = new CapacityNode(this, _world, node);
        _leadership = new object();
    }

    /// <summary>Sends writes of one unit to each of the nodes at a rate.</summary>
    /// <returns>How many were admitted.</returns>
    public async Task<int> LoadAsync(double seconds, double perSecond, params int[] nodes)
    {
        int admitted = 0;
        for (double until = Seconds + seconds; Seconds < until; await PassAsync(1 / perSecond))
        {
            admitted += nodes.Count(node => Nodes[node].Write(Catalog.Table.Id, 1));
        }

        return admitted;
    }

    /// <summary>Consumes an amount evenly over whole minutes, on the first node.</summary>
    public async Task ConsumeAsync(int minutes, double perSecond)
    {
        for (int step = 0; step < 6 * minutes; step++)
        {
            await PassAsync(5);
            Nodes[0].Meters.Find(Catalog.Table.Id)!.Charge(MeteredOperation.PutItem, 0, true, (int)(10 * perSecond));
            await PassAsync(5);
        }
    }

    internal object? LeadershipOf(int node) => node == Leader ? _leadership : null;

    internal async ValueTask<IGroupAnswer> SendAsync(int from, IGroupRequest request, CancellationToken token)
    {
        TimeProvider time = Nodes[from].Process.Time;
        await Task.Delay(TimeSpan.FromMilliseconds(1 + Random.Next(4)), time, token);
        if (Leader < 0 || (from != Leader && (CutOff.Contains(from) || CutOff.Contains(Leader))))
        {
            await Task.Delay(TimeSpan.FromSeconds(Leader < 0 ? 0 : Random.Next(8)), time, token);
            return request.Refused(new RequestError { Fate = RequestFate.NotApplied });
        }

        Forge(request);
        IGroupAnswer answer = request switch
        {
            CatalogRequest change => Catalog.Change(change.Capacity) is { } error
                ? request.Refused(new RequestError { Fate = RequestFate.Refused, Type = error.Type })
                : new CatalogResponse(),
            _ => new CapacityResponse
            {
                Grants = { Nodes[Leader].Coordinators.Find(1)!.Answer(((CapacityRequest)request).Reports) },
            },
        };
        await Task.Delay(TimeSpan.FromMilliseconds(1 + Random.Next(4)), time, token);
        return Random.NextDouble() < LostAnswers
            ? request.Refused(new RequestError { Fate = RequestFate.Unknown })
            : answer;
    }
}

/// <summary>One life of a node of a <see cref="CapacityCluster"/>.</summary>
internal sealed class CapacityNode : IPartitionChannel
{
    private readonly CapacityCluster _cluster;
    private readonly int _number;

    public CapacityNode(CapacityCluster cluster, SimulatedWorld world, int number)
    {
        (_cluster, _number, Process) = (cluster, number, world.NewProcess($"node {number}"));
        Meters = new TableMeters(cluster.Catalog.View, Process.Time, cells: 1);
        Coordinators = new Coordinators(cluster.Catalog.View, Process.Time, _ => cluster.LeadershipOf(number));
        CapacityContext context = new()
        {
            Catalog = cluster.Catalog.View,
            Channel = this,
            Partitions = new PartitionClient(
                this, new ScriptedView(() => cluster.Catalog.View.Current.Map), Process.Time, new Random(1)),
            Process = (ulong)world.Random.NextInt64(),
            Time = Process.Time,
            Failed = fault
                => world.Outside.Post(_ => throw new InvalidOperationException("A task failed.", fault), null),
        };
        Booker = new UsageBooker(Meters, context);
        BackgroundTask[] tasks = [new CapacityReporter(Meters, context), new AutoScaler(Coordinators, context), Booker];
        Process.Post(_ => Array.ForEach(tasks, static task => task.Start()), null);
    }

    public SimulatedProcess Process { get; }

    public TableMeters Meters { get; }

    public Coordinators Coordinators { get; }

    public UsageBooker Booker { get; }

    /// <summary>What the router does for a write.</summary>
    /// <returns>Whether it was admitted.</returns>
    public bool Write(uint table, double units)
    {
        TableMeter meter = Meters.Find(table)!;
        meter.Count(MeteredOperation.PutItem);
        if (meter.Admit(0, isWrite: true) is { } throttle)
        {
            meter.CountThrottled(MeteredOperation.PutItem, throttle, isWrite: true);
            return false;
        }

        meter.Charge(MeteredOperation.PutItem, 0, isWrite: true, units);
        return true;
    }

    public ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
        => _cluster.SendAsync(_number, request, token);
}
