using System.Globalization;
using DynaCluster.Client.Admin;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Fixtures;

/// <summary>Three servers whose ports are picked for them. The second and the third join the first at once.</summary>
internal sealed class JoinedTrio : IAsyncDisposable
{
    private const int Groups = 2;

    private static readonly string[] s_options = ["--disk-reserve", "0"];

    private readonly string[] _folders;
    private readonly ServerProcess?[] _nodes = new ServerProcess?[3];

    private JoinedTrio(string[] folders) => _folders = folders;

    public ServerProcess First => _nodes[0]!; // started before anybody has it

    /// <summary>What the running processes have written.</summary>
    public string Output => string.Concat(_nodes.Select(static node => node?.Output));

    /// <summary>Every group has a voter on every node when it returns.</summary>
    /// <param name="folders">Of the three nodes.</param>
    /// <param name="last">Options of the third in place of the usual ones.</param>
    public static async Task<JoinedTrio> StartAsync(string[] folders, string[]? last = null)
    {
        JoinedTrio trio = new(folders);
        await trio.StartAsync(0, [.. s_options, "--groups", Groups.ToString(CultureInfo.InvariantCulture)]);
        string seed = (await trio.StatusAsync()).Nodes[0].Definition.NodeAddress;
        await Task.WhenAll(
            trio.StartAsync(1, [.. s_options, "--join", seed]),
            trio.StartAsync(2, [.. last ?? s_options, "--join", seed]));
        await trio.WaitUntilWholeAsync();
        return trio;
    }

    public async Task<ClusterStatusResponse> StatusAsync()
    {
        using AdminClient admin = new(new Uri(First.Grpc).Authority);
        return await admin.StatusAsync(TestContext.Current.CancellationToken);
    }

    /// <summary>Whether the third node leads any group.</summary>
    public async Task<bool> DoesLastLeadAsync()
    {
        ClusterStatusResponse status = await StatusAsync();
        ulong last = status.Nodes.Single(static node => node.Definition.Zone == ZoneOf(2)).Definition.Id;
        return status.Groups.Any(group => group.LeaderNode == last);
    }

    /// <summary>Kills all of them, and starts them again at once.</summary>
    public async Task RestartAsync()
    {
        foreach (ServerProcess? node in _nodes)
        {
            await node!.DisposeAsync(); // all run
        }

        await Task.WhenAll(Enumerable.Range(0, _nodes.Length).Select(node => StartAsync(node, s_options)));
    }

    /// <summary>Stops one node in order and starts it again.</summary>
    /// <returns>What the stopped process wrote.</returns>
    public async Task<string> RestartAsync(int node)
    {
        await using ServerProcess old = _nodes[node]!; // all run
        old.Terminate();
        await old.WaitForExitAsync(Eventually.Patience);
        await StartAsync(node, s_options);
        await WaitUntilWholeAsync();
        return old.Output;
    }

    public Task WaitUntilWholeAsync() => Eventually.IsSoAsync(
        "every group has three voters and a leader",
        async () => (await StatusAsync()).Groups is { Count: Groups + 1 } groups && groups.All(static group
            => group.LeaderNode > 0 && group.Replicas.Count(static replica => replica.Voter) == 3));

    public async ValueTask DisposeAsync()
    {
        foreach (ServerProcess node in _nodes.OfType<ServerProcess>())
        {
            await node.DisposeAsync();
        }
    }

    private async Task StartAsync(int node, string[] options) => _nodes[node] = await ServerProcess.StartAsync(
        _folders[node], ["--zone", ZoneOf(node), .. options]);

    private static string ZoneOf(int node) => $"zone-{node + 1}";
}
