using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Chaos.Lifetime;

/// <summary>The manual's procedures that change programs and nodes. The oldest node is never taken away.</summary>
internal sealed class NodeActions(Fleet home, Fleet other, Random random)
{
    /// <summary>The upgrade is first.</summary>
    public Incident[] All =>
    [
        new("upgrade", UpgradeAsync) { IsEarly = true, FailsRequests = true },
        new("split a group", SplitAsync) { IsEarly = true },
        new("grow, and drain a node", GrowAsync) { HealAsync = DrainAsync },
        new("replace a machine", ReplaceAsync),
        new("replace a lost node", ReplaceLostAsync) { FailsRequests = true },
    ];

    /// <summary>A later upgrade goes to the same program. The first one also turns on further features.</summary>
    private async Task UpgradeAsync()
    {
        foreach (Fleet fleet in new[] { other, home })
        {
            (fleet.Server, fleet.Options) = (ServerBinary.Path, ["--hold-level"]);
            await fleet.RestartAllAsync();
            fleet.Options = [];
            await fleet.RestartAllAsync();
        }

        foreach (string table in Tables.All)
        {
            await home.Dyna.RunAsync(
                "backup", "schedule", table, "--every", "1d", "--keep", $"{LifetimeRun.RetentionDays}",
                "--incremental");
        }

        await home.Dyna.RunAsync("table", "consistent-indexes", Tables.Orders, "on");
        long nextStepMs = home.Site.Clock.NowMs + (long)(home.Site.Step.TotalMilliseconds / 2);
        home.UpgradedMs = other.UpgradedMs = Math.Min(home.UpgradedMs, nextStepMs);
    }

    private async Task SplitAsync()
    {
        ClusterStatusResponse status = await home.UntilWholeAsync();
        await home.Dyna.RunAsync("group", "split", $"{status.Groups[random.Next(1, status.Groups.Count)].Group}");
        await home.Dyna.VerifyAsync();
    }

    /// <summary>The fourth node stays for one step, which is not measured, because more nodes cost more.</summary>
    private async Task GrowAsync()
    {
        await home.AddWhenReadyAsync(Younger().Setup.Zone);
        await home.UntilWholeAsync();
    }

    private async Task DrainAsync()
    {
        Member node = home.Nodes.GroupBy(static one => one.Setup.Zone).First(static zone => zone.Count() > 1).First();
        string id = await home.IdOfAsync(node);
        await home.Dyna.RunAsync("node", "drain", id);
        await RemoveAsync(node, id);
    }

    private async Task ReplaceAsync()
    {
        Member old = Younger();
        string id = await home.IdOfAsync(old);
        Member added = await home.AddWhenReadyAsync(old.Setup.Zone);
        await home.Dyna.RunAsync("node", "replace", id, await home.IdOfAsync(added));
        await RemoveAsync(old, id);
    }

    private async Task ReplaceLostAsync()
    {
        Member lost = Younger();
        string id = await home.IdOfAsync(lost);
        await home.DiscardAsync(lost, Signals.Kill);
        Member added = home.Add(lost.Setup.Zone);
        await home.Site.UntilAsync(async () => (await home.AskAsync<ClusterStatusResponse>("ClusterStatus"))?.Nodes
            .Any(one => one.Alive && one.Definition.NodeAddress == added.Setup.NodeAddress) == true
            ? null
            : $"{added.Setup.Name} does not join.");
        await home.Dyna.RunAsync("node", "remove", id, "--yes", "--wait");
    }

    private async Task RemoveAsync(Member node, string id)
    {
        home.Withdraw(node);
        await home.Dyna.RunAsync("node", "remove", id, "--yes");
        await home.DiscardAsync(node, Signals.Terminate);
        await home.UntilWholeAsync();
        await home.Dyna.VerifyAsync();
    }

    private Member Younger() => home.Nodes[random.Next(1, home.Nodes.Count)];
}
