using DynaCluster.Chaos.Clusters;
using DynaCluster.Wan;

namespace DynaCluster.Chaos.Nemeses;

internal enum LinkFault
{
    /// <summary>Nothing passes.</summary>
    Cut,

    /// <summary>Nothing passes between one region and all others.</summary>
    Isolate,

    /// <summary>Nothing passes in one direction.</summary>
    OneWay,

    /// <summary>A part of the packets is lost, in both directions.</summary>
    Loss,
}

/// <summary>What happens to the line between two regions; no client of either may feel it.</summary>
internal sealed class LinkNemesis(LinkFault fault) : Nemesis(fault switch
{
    LinkFault.Cut => Kind + "cut",
    LinkFault.Isolate => Kind + "isolate",
    LinkFault.OneWay => Kind + "one-way",
    _ => Kind + "loss",
})
{
    /// <summary>What their names begin with.</summary>
    public const string Kind = "link-";

    private const int LossPercentMin = 5;
    private const int LossPercentChoices = 26;

    /// <summary>A region counts as unreachable only after some seconds.</summary>
    private const double HoldFactor = 3;

    public override string LackOf(ClusterSite site) => site.Wide is null ? "needs network namespaces" : "";

    public override async Task<string> StrikeAsync(Strike strike, NemesisField field, CancellationToken token)
    {
        WideNetwork wide = field.Site.Wide!; // checked by LackOf
        int others = wide.Regions.Count - 1;
        string here = wide.Regions[field.Site.Region];
        string? there = fault == LinkFault.Isolate
            ? null
            : wide.Regions[(field.Site.Region + 1 + (strike.Variant % others)) % wide.Regions.Count];
        int percent = LossPercentMin + (strike.Variant % LossPercentChoices);
        LineOrder order = fault == LinkFault.Loss
            ? new LineOrder { LossPercent = percent }
            : new LineOrder { IsCut = true };
        try
        {
            wide.Lines.Change(order with { From = here, To = there });
            if (fault != LinkFault.OneWay)
            {
                wide.Lines.Change(order with { From = there, To = here });
            }

            await field.HoldAsync(strike.Hold * HoldFactor, token);
        }
        finally
        {
            wide.Heal();
        }

        return fault switch
        {
            LinkFault.Cut => $"{here} and {there}",
            LinkFault.Isolate => here,
            LinkFault.OneWay => $"from {here} to {there}",
            _ => $"{here} and {there}, {percent} % packet loss",
        };
    }
}
