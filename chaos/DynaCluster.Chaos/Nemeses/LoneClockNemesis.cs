using DynaCluster.Chaos.Clusters;

namespace DynaCluster.Chaos.Nemeses;

/// <summary>One clock is a year ahead while another node is down, so no majority can tell which clock is right. Writes
/// must continue, and the node must postpone deletions.</summary>
internal sealed class LoneClockNemesis() : Nemesis("lone-clock")
{
    private const int YearSeconds = 365 * 86400;
    private const double NoticeSeconds = 15;

    public override string LackOf(ClusterSite site) => site.ClockLack;

    public override async Task<string> StrikeAsync(Strike strike, NemesisField field, CancellationToken token)
    {
        int node = await field.LeaderForAsync(strike, token);
        int down = field.Others(node)[0];
        try
        {
            await field.Cluster.KillAsync(down);
            field.Site.SetClock(node, YearSeconds);
            await field.RequireAsync(
                $"{field.NameOf(node)} postpones deletions", NoticeSeconds,
                async () => (await field.Watch.StatusesAsync(token))[node] is { DeletionsPostponed: true }, token);
            await field.HoldAsync(strike.Hold + 4, token); // longer than a node ignores a jump by itself
        }
        finally
        {
            field.Site.SetClock(node, 0);
            field.Cluster.Start(down);
        }

        return $"{field.NameOf(node)}, while {field.NameOf(down)} is down";
    }
}
