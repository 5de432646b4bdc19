using DynaCluster.Bench.Backups;
using DynaCluster.Bench.Clusters;
using DynaCluster.Chaos.Clusters;
using DynaCluster.Client;
using DynaCluster.Client.Admin;
using DynaCluster.Placement.Plans;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Bench.Production;

/// <summary>How a <see cref="ProductionCluster"/> is started.</summary>
internal sealed record ClusterShape(string Name)
{
    public string Server { get; init; } = ServerBinary.Path;

    /// <summary>A multiple of three.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>Null for the default on this machine. With a number, the start also waits until no transfer would
    /// spread the leaders more evenly.</summary>
    public int? Groups { get; init; }

    /// <summary>Turns off signatures, TLS, encryption and point-in-time recovery.</summary>
    public bool IsPlain { get; init; }
}

/// <summary>Nodes in three zones with signatures, TLS, encryption at rest, and point-in-time recovery for a filled
/// <see cref="OrderTable"/>.</summary>
internal sealed class ProductionCluster : IAsyncDisposable
{
    private const int Zones = 3;

    private readonly RunFolder _folder;
    private readonly ClusterShape _shape;
    private readonly ClusterSecrets _secrets;
    private readonly LocalCluster _nodes;
    private readonly Target[] _routers;
    private readonly HttpClient _http;
    private int _nextRequest = OrderTable.Cycle;

    private ProductionCluster(RunFolder folder, ClusterShape shape)
    {
        (_folder, _shape, _secrets) = (folder, shape, new ClusterSecrets(folder));
        string[] options =
        [
            "--archive", folder.At("archive"), "--journal-interval", "1s", "--split", "off",
            .. shape.IsPlain ? [] : _secrets.CreateFiles(),
        ];
        NodeSetup[] places = [.. Enumerable.Range(0, shape.Nodes).Select(node => NodeSetup.In(folder, node) with
        {
            Zone = $"z{(node % Zones) + 1}",
            Server = shape.Server,
            Options = options,
        })];
        _nodes = new LocalCluster(places, folder) { Groups = shape.Groups };
        Enumerable.Range(0, shape.Nodes).ToList().ForEach(_nodes.Start);
        Target = new Target(
            shape.Name, [.. places.Select(place => $"{(shape.IsPlain ? "http" : "https")}://127.0.0.1:{place.Port}")],
            [.. places.Select(place => _nodes.ProcessIdOf(place.Index))], static () => default)
        {
            Key = _secrets.Key,
            AuthorityFile = AuthorityFile,
        };
        _routers = [.. Target.Endpoints.Select(one => new Target(shape.Name, [one], [], static () => default))];
        _http = Target.Connect();
    }

    public Target Target { get; }

    private string? AuthorityFile => _shape.IsPlain ? null : _secrets.AuthorityFile;

    public static async Task<ProductionCluster> StartAsync(ClusterShape shape)
    {
        ProductionCluster cluster = new(await RunFolder.CreateAsync(), shape);
        try
        {
            await cluster.WaitUntilBalancedAsync();
            await cluster.FillAsync();
            Console.WriteLine($"      {shape.Name}: processes {string.Join(',', cluster.Target.Processes)}");
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>The nodes take turns, whichever of them has the key.</summary>
    public Task SendAsync(OrderOperation operation, int request) => Dataset.CallAsync(
        _http, _routers[(request + (request / OrderTable.Items)) % _routers.Length], operation.ToString(),
        OrderTable.BodyOf(operation, request));

    /// <summary>The requests have numbers that no other load uses.</summary>
    public Side Offer(FixedLoad load)
    {
        Task SendNextAsync()
        {
            int request = _nextRequest++;
            return SendAsync(load.OperationOf(request), request);
        }

        return new Side(Target.Name, length => load.RunAsync(() => Target.Cpu, SendNextAsync, length));
    }

    /// <summary>Signs requests for wrk, which stay valid for 15 minutes. A run's CPU time includes the background work
    /// after it.</summary>
    public Side Saturate(OrderOperation operation)
    {
        IEnumerable<string> bodies = Enumerable
            .Range(0, operation == OrderOperation.PutItem ? OrderTable.Cycle : OrderTable.Items)
            .Select(request => OrderTable.BodyOf(operation, request));
        string file = _folder.At($"{operation}.requests");
        File.WriteAllText(
            file, string.Concat(bodies.Select(body => Wrk.SignedRequest(_secrets.Key, operation.ToString(), body))));
        Workload load = new(operation.ToString(), RatedLoad.InFlight) { RequestFile = file, IsInOrder = true };
        return new Side(Target.Name, async length =>
        {
            TimeSpan before = Target.Cpu;
            LoadResult run = await Wrk.RunAsync(Target, load, length);
            await Task.Delay(RatedLoad.Aftermath);
            return run with { CpuMicroseconds = (Target.Cpu - before).TotalMicroseconds / run.Operations };
        });
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _nodes.DisposeAsync();
        await _folder.DisposeAsync();
    }

    private static int SpreadOf(IEnumerable<int> counts) => counts.Max() - counts.Min();

    /// <summary>Some placements of the replicas allow no even spread of the leaders.</summary>
    private static bool IsSettled(IEnumerable<GroupReport> groups) => LeaderPlan.Next([.. groups.Select(static one
        => new LedGroup(one.Group, one.LeaderNode, [.. one.Replicas.Select(static replica => replica.Node)]))]) is null;

    private async Task WaitUntilBalancedAsync()
    {
        using AdminClient admin = new(
            _nodes.Places[0].GrpcAddress,
            new ClientSecurity { Credentials = _secrets.Key, AuthorityFile = AuthorityFile });
        ClusterOperator cluster = new(admin, CancellationToken.None) { Patience = TimeSpan.FromMinutes(10) };
        await cluster.UntilAsync("the replicas and leaders are spread evenly", status =>
        {
            NodeDefinition[] nodes =
                [.. status.Nodes.Where(static node => node.Alive).Select(static node => node.Definition)];
            return nodes.Length == _shape.Nodes && ClusterOperator.IsSteady(status, Zones)
                && SpreadOf(nodes.Select(node => ClusterOperator.ReplicasOn(status, node.Id))) <= 1
                && (_shape.Groups is null ? AreEven(status.Groups) : IsSettled(status.Groups));

            bool AreEven(IEnumerable<GroupReport> groups)
                => SpreadOf(nodes.Select(node => groups.Count(one => one.LeaderNode == node.Id))) <= 1;
        });
    }

    /// <summary>A node opens its HTTP port a moment after its replicas are steady.</summary>
    private async Task<bool> AreReadyAsync()
    {
        try
        {
            await Task.WhenAll(Target.Endpoints.Select(url => _http.GetStringAsync(new Uri(url + "/readyz"))));
            return true;
        }
        catch (HttpRequestException) when (_nodes.Places.All(place => _nodes.IsRunning(place.Index)))
        {
            return false;
        }
    }

    private async Task FillAsync()
    {
        await BackupRequests.WaitUntilAsync("all nodes are ready", AreReadyAsync);
        await Dataset.CallAsync(_http, Target, "CreateTable", OrderTable.Definition);
        await Parallel.ForEachAsync(
            _routers, async (router, _) => await Dataset.WaitAsync(_http, router, OrderTable.Name));
        await Parallel.ForAsync(
            OrderTable.Items, OrderTable.Cycle, new ParallelOptions { MaxDegreeOfParallelism = RatedLoad.InFlight },
            async (request, _) => await SendAsync(OrderOperation.PutItem, request));
        if (_shape.IsPlain)
        {
            return;
        }

        await Dataset.CallAsync(_http, Target, "UpdateContinuousBackups", $$$"""
            {"TableName":"{{{OrderTable.Name}}}","PointInTimeRecoverySpecification":{"PointInTimeRecoveryEnabled":true}}
            """);
        await BackupRequests.WaitUntilAsync("the table is recorded", async () => (await Dataset.SendAsync(
                _http, Target, "DescribeContinuousBackups", $$"""{"TableName":"{{OrderTable.Name}}"}"""))
            .Contains("LatestRestorableDateTime", StringComparison.Ordinal));
    }
}
