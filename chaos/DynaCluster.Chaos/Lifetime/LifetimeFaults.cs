using DynaCluster.Processes;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Chaos.Lifetime;

/// <summary>The faults of a run with --days. They never end the oldest node, whose memory must show a leak.</summary>
internal sealed class LifetimeFaults(Fleet home, Fleet other, Random random)
{
    private volatile bool _isArchiveDown;

    public Incident[] All =>
    [
        new("kill a node", () => KillAsync(home, Younger())) { FailsRequests = true },
        new("kill all but the oldest node", () => KillAsync(home, [.. home.Nodes.Skip(1)])) { FailsRequests = true },
        new("kill the other region", () => KillAsync(other, [.. other.Nodes])),
        new("pause a node", PauseAsync) { FailsRequests = true },
        new("a node is down for a step", () => Younger().StopAsync(Signals.Kill))
        {
            HealAsync = () => StartStoppedAsync(home),
            Causes = ["NodeNotReady", "GroupsDegraded", "ReplicaBehind"],
            FailsRequests = true,
        },
        new("the other region is down for a step", () => other.Nodes[0].StopAsync(Signals.Kill))
        {
            HealAsync = () => StartStoppedAsync(other),
            Causes = ["NodeNotReady", "RegionLate"],
        },
        new("the archive is down for a step", () => SetArchiveAsync(isDown: true))
        {
            HealAsync = () => SetArchiveAsync(isDown: false),
            Causes = ["ArchiveStale", "ArchiveFailing", "RecoveryPointOld", "JobDelayed"],
        },
    ];

    /// <summary>While the archive is down, its requests take effect, but each gets an error.</summary>
    public byte[] Respond(HttpContext call, byte[] body)
    {
        if (!_isArchiveDown)
        {
            return body;
        }

        call.Response.Headers.Clear();
        return MemoryS3.Error(call, StatusCodes.Status503ServiceUnavailable, "ServiceUnavailable");
    }

    private static async Task StartStoppedAsync(Fleet fleet)
    {
        foreach (Member node in fleet.Nodes.Except(fleet.Running).ToArray())
        {
            fleet.Start(node);
        }

        await fleet.UntilWholeAsync();
    }

    private Member Younger() => home.Nodes[random.Next(1, home.Nodes.Count)];

    private async Task KillAsync(Fleet fleet, params Member[] nodes)
    {
        await home.Site.PauseAsync(random.NextDouble());
        await Task.WhenAll(nodes.Select(static node => node.StopAsync(Signals.Kill)));
        await home.Site.PauseAsync(3 * random.NextDouble());
        await StartStoppedAsync(fleet);
    }

    private async Task PauseAsync()
    {
        NodeProcess? process = home.Nodes[random.Next(home.Nodes.Count)].Process;
        process?.Send(Signals.Stop);
        await home.Site.PauseAsync(1 + (3 * random.NextDouble()));
        process?.Send(Signals.Continue);
    }

    private Task SetArchiveAsync(bool isDown)
    {
        _isArchiveDown = isDown;
        return Task.CompletedTask;
    }
}
