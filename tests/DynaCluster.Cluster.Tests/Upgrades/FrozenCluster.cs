using System.Globalization;
using DynaCluster.Chaos.Runs;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Router.Streams;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Upgrades;

/// <summary>This build's servers on a copy of a <see cref="FrozenSet"/>. Their clocks continue shortly after the kill,
/// so nothing in the set expires, however old the repository gets.</summary>
internal sealed class FrozenCluster : IAsyncDisposable
{
    /// <summary>The nodes keep their node ports, because a cluster whose addresses have all changed may be a clone.
    /// These ports are below those of <see cref="FreePorts"/>, so only one such cluster can run at a time.</summary>
    private const int FirstNodePort = 19_471;

    private const int Count = 3;
    private const int LogLinesShown = 25;

    private static readonly TimeSpan s_downtime = TimeSpan.FromSeconds(10);

    private readonly MovedClock _clock;
    private readonly LocalCluster _nodes;

    private FrozenCluster(FrozenSet set, MovedClock clock)
    {
        (Set, _clock) = (set, clock);
        NodeSetup[] places =
        [
            .. Nodes.Select(node => NodeSetup.In(Folder, node) with
            {
                NodePort = FirstNodePort + node,
                Environment = clock.Environment,
                Options =
                    ["--archive", Folder.At("archive"), "--buckets", Folder.At("buckets"), "--journal-interval", "1s"],
            }),
        ];
        _nodes = new LocalCluster(places, Folder) { Groups = null };
        Watch = new ClusterWatch(places);
    }

    public static IEnumerable<int> Nodes => Enumerable.Range(0, Count);

    public FrozenSet Set { get; }

    public RunFolder Folder => _clock.Folder;

    public IReadOnlyList<NodeSetup> Places => _nodes.Places;

    public ClusterWatch Watch { get; }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Starts no node.</summary>
    public static async Task<FrozenCluster> ExtractAsync(FrozenSet set)
    {
        MovedClock clock = await MovedClock.CreateAsync();
        await set.ExtractAsync(clock.Folder.Path);
        var killedAt = DateTimeOffset.Parse(
            await File.ReadAllTextAsync(clock.Folder.At("killed-at.txt"), Token), CultureInfo.InvariantCulture);
        clock.Advance((killedAt + s_downtime - TimeProvider.System.GetUtcNow()).TotalHours);
        return new FrozenCluster(set, clock);
    }

    /// <summary>Starts the nodes that are not running, and waits until they are ready.</summary>
    public async Task StartAsync(params int[] nodes)
    {
        Array.ForEach(nodes, _nodes.Start);
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        foreach (NodeSetup place in nodes.Select(node => Places[node]))
        {
            await Eventually.IsSoAsync($"{place.Name} is ready", async () =>
            {
                Assert.All(nodes, node => Assert.True(_nodes.IsRunning(node), $"{Places[node].Name} has stopped."));
                using HttpResponseMessage response =
                    await http.GetAsync(new Uri($"http://{place.Host}:{place.AdminPort}/readyz"), Token);
                return response.IsSuccessStatusCode ? null : await response.Content.ReadAsStringAsync(Token);
            });
        }
    }

    public async Task StartAllAsync()
    {
        await StartAsync([.. Nodes]);
        await Watch.MeetAsync(Eventually.Patience, Token);
        Assert.Null(await Watch.WaitUntilWholeAsync(Eventually.Patience, Token));
    }

    public Task KillAllAsync() => Task.WhenAll(Nodes.Select(_nodes.KillAsync));

    public async Task CheckDigestsAsync() => Assert.Empty((await DigestCheck.RunAsync(Watch, Count, Token)).Wrong);

    public async ValueTask DisposeAsync()
    {
        Watch.Dispose();
        await _nodes.DisposeAsync();
        foreach (NodeSetup place in Places.Where(static place => File.Exists(place.Log)))
        {
            TestContext.Current.TestOutputHelper?.WriteLine(
                string.Join('\n', File.ReadLines(place.Log).TakeLast(LogLinesShown).Prepend(place.Name)));
        }

        await _clock.DisposeAsync();
    }
}
