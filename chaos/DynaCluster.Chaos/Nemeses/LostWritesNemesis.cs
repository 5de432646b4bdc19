using DynaCluster.Processes;

namespace DynaCluster.Chaos.Nemeses;

/// <summary>Kills a node, whose disk then lacks the synced writes of its last moments. The leaders must send them again
/// and renew its replicas.</summary>
internal sealed class LostWritesNemesis() : Nemesis("lost-writes")
{
    private const double LostSeconds = 1.5;

    /// <summary>The other nodes elect leaders that have the lost entries, before this one may vote again.</summary>
    private const double ElectionSeconds = 5;

    public override async Task<string> StrikeAsync(Strike strike, NemesisField field, CancellationToken token)
    {
        string data = field.Cluster.Places[strike.Node].Data;
        try
        {
            field.Cluster.Pause(strike.Node);
            await Shell.MustAsync($"cp -a --sparse=always {data} {data}.earlier");
            field.Cluster.Continue(strike.Node);
            await field.HoldAsync(LostSeconds, token);
            await field.Cluster.KillAsync(strike.Node);
            await Shell.MustAsync($"rm -r {data} && mv {data}.earlier {data} && sync -f {data}");
            await field.HoldAsync(ElectionSeconds, token);
        }
        finally
        {
            field.Cluster.Continue(strike.Node);
            field.Cluster.Start(strike.Node);
        }

        return field.NameOf(strike.Node);
    }
}
