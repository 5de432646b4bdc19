using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Node.Cluster;
using DynaCluster.Placement.Runs;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Disasters;

/// <summary>Snapshots of data directories, and what their nodes know of each other.</summary>
internal static class DiskCopies
{
    /// <summary>Copies a directory while its process is frozen, like an atomic snapshot of the volume.</summary>
    public static async Task<string> SnapshotAsync(string data, int process)
    {
        string copy = $"{data}-{Path.GetRandomFileName()}";

        // The threads finish their system calls before they stop.
        await Shell.MustAsync($"kill -STOP {process} && while grep -qv '^[^)]*) T' /proc/{process}/task/*/stat; "
            + $"do :; done && cp -a {data} {copy} && kill -CONT {process}");
        return copy;
    }

    public static Task RevertAsync(string data, string snapshot)
        => Shell.MustAsync($"rm -r {data} && mv {snapshot} {data}");

    /// <summary>Waits until a peer has recorded a later state of a node than the snapshot has.</summary>
    public static Task UntilRecordedAsync(string snapshot, string peer) => Eventually.IsSoAsync(
        "the peer has recorded a later state",
        () => Task.FromResult(RunsFile.Load(snapshot)?.Own is { } own && RunsFile.Load(peer) is { } runs
            && runs.Others.Concat(runs.Regions.SelectMany(static region => region.Nodes)).Find(own.Incarnation) is
                RunHistory seen && !own.Reaches(seen)));

    public static Task UntilKeepsRunRecordAsync(string data)
        => Eventually.IsSoAsync(
            "the node keeps a run record", () => Task.FromResult(RunsFile.Load(data)?.Own is not null));

    /// <summary>Waits until /readyz contains a text.</summary>
    public static Task UntilReadinessAsync(int adminPort, string text) => Eventually.IsSoAsync(text, async () =>
    {
        using HttpClient http = new();
        using HttpResponseMessage response = await http.GetAsync(new Uri($"http://127.0.0.1:{adminPort}/readyz"));
        string reason = await response.Content.ReadAsStringAsync();
        return reason.Contains(text, StringComparison.Ordinal) ? null : reason;
    });
}
