using DynaCluster.Chaos.Clients;
using DynaCluster.Chaos.Clusters;
using DynaCluster.Chaos.Nemeses;
using DynaCluster.Chaos.Workloads;
using DynaCluster.Client.Admin;
using DynaCluster.Linearizability.Histories;
using DynaCluster.Processes;

namespace DynaCluster.Chaos.Regions;

/// <summary>One region of the run: a cluster with its clients and what hits it.</summary>
internal sealed class Region : IAsyncDisposable
{
    /// <param name="clock">One for all regions.</param>
    /// <param name="recorder">Keys bear their region's name, so one operation history serves all.</param>
    public Region(string name, ClusterSite site, LocalCluster cluster, LoadClock clock, HistoryRecorder recorder)
    {
        Name = name;
        Cluster = cluster;
        Watch = new ClusterWatch(cluster.Places, site.Security?.AsNode);
        Tally = new Tally(clock);
        Clients = new ClientField(cluster, Watch, Tally, site) { Home = name + "/", Recorder = recorder };
        Faults = new NemesisField(site, cluster, Watch, Tally);
        Admins = [.. cluster.Places.Select(site.Operate)];
    }

    public string Name { get; }

    public LocalCluster Cluster { get; }

    public ClusterWatch Watch { get; }

    public Tally Tally { get; }

    public ClientField Clients { get; }

    public NemesisField Faults { get; }

    /// <summary>One for each node.</summary>
    public IReadOnlyList<AdminClient> Admins { get; }

    /// <summary>A strongly consistent read that is repeated until it is answered.</summary>
    /// <returns>Null: there is no such item.</returns>
    public async Task<string?> ReadAsync(string key, CancellationToken token)
    {
        Answer answer = await Clients.InsistAsync("GetItem", ItemAccess.GetJson(key), token);
        return answer.Fate == Fate.Done ? ItemAccess.TextOf(answer.Member("Item"))
            : throw new InvalidOperationException($"GetItem of {key} in {Name} failed: {answer.Text}");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (AdminClient admin in Admins)
        {
            admin.Dispose();
        }

        Clients.Dispose();
        Watch.Dispose();
        await Cluster.DisposeAsync();
    }
}
