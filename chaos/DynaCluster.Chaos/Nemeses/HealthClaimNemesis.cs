namespace DynaCluster.Chaos.Nemeses;

/// <summary>Waits until the cluster claims to tolerate a node failure, and then kills any one node. The run's bar for
/// write gaps checks the claim for every group.</summary>
internal sealed class HealthClaimNemesis() : Nemesis(Kind)
{
    public const string Kind = "health-claim";

    private const double ClaimSeconds = 60;

    public override async Task<string> StrikeAsync(Strike strike, NemesisField field, CancellationToken token)
    {
        await field.RequireAsync(
            "the cluster claims to tolerate a node failure", ClaimSeconds,
            () => field.ClaimsToleranceAsync(strike.Variant % field.Cluster.Count, token), token);
        try
        {
            await field.Cluster.KillAsync(strike.Node);
            field.NoteLoss(field.Watch.DataGroups, Name);
            await field.HoldAsync(LastingFaultNemesis.ResumeSeconds + 1, token);
        }
        finally
        {
            field.Cluster.Start(strike.Node);
        }

        return field.NameOf(strike.Node);
    }
}
