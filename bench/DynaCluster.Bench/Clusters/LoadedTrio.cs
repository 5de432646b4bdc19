using DynaCluster.Processes;

namespace DynaCluster.Bench.Clusters;

/// <summary>A cluster of three for a load that all nodes share: each leads as many groups as the others.</summary>
internal sealed class LoadedTrio : IAsyncDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3); // leaders move one by one
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    private readonly ServerTrio _servers;

    private LoadedTrio(ServerTrio servers)
    {
        _servers = servers;
        Target = TargetOf(servers.Nodes.Places);
    }

    public Target Target { get; }

    /// <summary>host:port of the gRPC doors.</summary>
    public IReadOnlyList<string> GrpcEndpoints => [.. _servers.Nodes.Places.Select(static place => place.GrpcAddress)];

    /// <param name="groups">Null: as many as a new cluster gets on this machine.</param>
    public static async Task<LoadedTrio> StartAsync(int? groups)
    {
        LoadedTrio trio = new(await ServerTrio.StartAsync(CancellationToken.None, groups: groups));
        try
        {
            await trio.SettleAsync();
            return trio;
        }
        catch (Exception)
        {
            await trio.DisposeAsync();
            throw;
        }
    }

    /// <summary>The node that leads each group; the catalog's group is 0.</summary>
    public Task<IReadOnlyDictionary<uint, int>> LeadersAsync() => _servers.WaitForLeadersAsync(CancellationToken.None);

    /// <summary>How often a node has logged that it lost a leadership.</summary>
    public int CountEndedLeaderships() => _servers.Nodes.Places.Sum(static place
        => File.ReadLines(place.Log).Count(static line => line.Contains("LeadershipEnded", StringComparison.Ordinal)));

    public uint GroupOf(int key) => _servers.Watch.GroupOf(Dataset.Key(key));

    /// <summary>The numbers of the keys whose groups each node leads now, ascending by node.</summary>
    public async Task<int[][]> LedKeysAsync(int keys)
    {
        IReadOnlyDictionary<uint, int> leaders = await LeadersAsync();
        ILookup<int, int> led = Enumerable.Range(0, keys)
            .ToLookup(key => leaders[GroupOf(key)]);
        return [.. Enumerable.Range(0, ServerTrio.Count).Select(node => led[node].ToArray())];
    }

    /// <summary>The node that leads the first data group, with the CPU of all nodes.</summary>
    public async Task<Target> LeaderAsync() => TargetOf([_servers.Nodes.Places[(await LeadersAsync())[1]]]);

    /// <summary>kill -9 of the node that leads the first data group.</summary>
    public async Task<int> KillLeaderAsync()
    {
        int leader = (await LeadersAsync())[1];
        await _servers.Nodes.KillAsync(leader);
        return leader;
    }

    public ValueTask DisposeAsync() => _servers.DisposeAsync();

    private Target TargetOf(IReadOnlyList<NodeSetup> asked) => new(
        "DynaCluster", [.. asked.Select(static place => place.Door.GetLeftPart(UriPartial.Authority))],
        [.. Enumerable.Range(0, ServerTrio.Count).Select(_servers.Nodes.ProcessIdOf)],
        static () => ValueTask.CompletedTask);

    /// <summary>Waits until no transfer would make the spread more even.</summary>
    private async Task SettleAsync()
    {
        DateTime until = DateTime.UtcNow + s_patience;
        while (true)
        {
            IEnumerable<int> leaders = (await LeadersAsync()).Values;
            int[] counts = [.. Enumerable.Range(0, ServerTrio.Count).Select(node => leaders.Count(l => l == node))];
            if (counts.Max() - counts.Min() <= 1)
            {
                return;
            }

            if (DateTime.UtcNow > until)
            {
                throw new InvalidOperationException(
                    $"The leaders are not evenly distributed after {s_patience}: {string.Join('/', counts)}.");
            }

            await Task.Delay(s_pause);
        }
    }
}
