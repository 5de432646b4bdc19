using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;

namespace DynaCluster.Replication.Sync;

/// <summary>Checks that every group of a stretch cluster would accept a write. Live nodes and planned replicas do not
/// prove that.</summary>
internal sealed class LeaderProbe(ReplicatorParts parts)
{
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private volatile bool _isServing;

    /// <summary>The result of the last probe.</summary>
    public bool IsServing => _isServing;

    public async Task RunAsync(CancellationToken token)
    {
        using CancellationTokenSource timeout = new(Limits.GatewayPatience, parts.Time);
        using CancellationTokenSource linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, token);
        try
        {
            // The request passes the sequencer, as a write does, but changes nothing.
            Outcome<(uint, LocksResponse)[]> locks = await parts.Client.AskAllAsync(
                static (group, epoch) => new LocksRequest { Group = group, RangeEpoch = epoch, NeedsZones = true },
                linked.Token);
            _isServing = locks.Error is null && await parts.Client.RefreshCatalogAsync(linked.Token);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            _isServing = false;
        }
    }
}
