using DynaCluster.Chaos.Clusters;
using DynaCluster.Chaos.Workloads;
using DynaCluster.Client.Admin;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;

namespace DynaCluster.Chaos.Nemeses;

/// <summary>What nemeses act on.</summary>
internal sealed class NemesisField(ClusterSite site, LocalCluster cluster, ClusterWatch watch, Tally tally)
{
    private readonly List<LeaderLoss> _losses = [];
    private readonly List<string> _wrong = [];

    public ClusterSite Site => site;

    public LocalCluster Cluster => cluster;

    public ClusterWatch Watch => watch;

    public IReadOnlyList<LeaderLoss> Losses => _losses;

    /// <summary>What no node may do, whatever hits it.</summary>
    public IReadOnlyList<string> Wrong => _wrong;

    public string NameOf(int node) => cluster.Places[node].Name;

    /// <summary>A node with what was taken away with it.</summary>
    public string NameOf(int node, IReadOnlyList<uint> led) => led.Count == 0
        ? $"{NameOf(node)}, leader of no partition group"
        : $"{NameOf(node)}, leader of groups {string.Join(", ", led)}";

    /// <summary>For each node whose process has ended, what it printed after its last log event.</summary>
    public IEnumerable<string> DescribeExits() => Enumerable.Range(0, cluster.Count)
        .Where(node => !cluster.IsRunning(node))
        .Select(node => $"{NameOf(node)} has exited: " + string.Join(' ', File.ReadLines(cluster.Places[node].Log)
            .Reverse().TakeWhile(static line => !line.StartsWith('{')).Reverse()));

    public IReadOnlyList<int> Others(int node) => [.. Enumerable.Range(0, cluster.Count).Where(n => n != node)];

    public Task HoldAsync(double seconds, CancellationToken token)
        => Task.Delay(TimeSpan.FromSeconds(seconds), TimeProvider.System, token);

    /// <summary>The leader of the group which the strike chose; its own choice of a node if nobody leads.</summary>
    public async Task<int> LeaderForAsync(Strike strike, CancellationToken token)
        => await watch.LeaderAsync(watch.DataGroups[strike.Group % watch.DataGroups.Count], token)
            ?? strike.Node % cluster.Count;

    public async Task<IReadOnlyList<uint>> LedByAsync(int node, CancellationToken token)
    {
        NodeStatus?[] statuses = await watch.StatusesAsync(token);
        return [.. watch.DataGroups.Where(group => ClusterWatch.LeaderOf(statuses, group) == node)];
    }

    /// <summary>The leader of these groups goes in this moment: how long writing stops is measured from it.</summary>
    public void NoteLoss(IReadOnlyList<uint> groups, string nemesis)
    {
        if (groups.Count > 0)
        {
            _losses.Add(new LeaderLoss(tally.Now, groups, nemesis));
        }
    }

    /// <summary>Whether a node's status claims that the cluster tolerates a node failure.</summary>
    public async Task<bool> ClaimsToleranceAsync(int node, CancellationToken token)
    {
        using AdminClient admin = site.Operate(cluster.Places[node]);
        return DataSafety.Of(await admin.StatusAsync(token)).ToleratesNodeFailure;
    }

    /// <summary>Polls until a condition holds, and notes a violation if it does not in time.</summary>
    public async Task RequireAsync(string what, double seconds, Func<Task<bool>> holds, CancellationToken token)
    {
        for (double begun = tally.Now; !await holds(); await HoldAsync(0.2, token))
        {
            if (tally.Now - begun > seconds)
            {
                NoteWrong(FormattableString.Invariant($"expected within {seconds} s: {what}"));
                return;
            }
        }
    }

    public void NoteWrong(string what) => _wrong.Add(what);
}
