using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Runs;

/// <summary>Raises the count of an admitted node's run while a peer can record it, and saves what the node has
/// recorded. It is separate from the meetings, so that neither a hung disk nor a silent node stops the other.
/// </summary>
internal sealed class RunCounter(RunParts parts) : BackgroundTask(parts.Failed)
{
    private bool HasPeers => parts.Members.Any() || parts.Catalog.Current.Regions.Count > 0;

    /// <summary>A run record begins only when every node understands it. A router's directory needs none, because an
    /// older copy of it lacks nothing that matters.</summary>
    private bool KeepsRunRecord => parts.Ledger.Current.Own is not null
        || ((parts.Self.Storage || parts.Self.Replicator) && HasPeers
            && parts.Catalog.Current.Reaches(FeatureLevels.RunRecords));

    public Task CountAsync()
    {
        if (KeepsRunRecord)
        {
            NodeDefinition self = parts.Self;
            parts.Ledger.BeginCounting(
                new RunHistory { Incarnation = self.Incarnation, Node = self.Id, Address = self.NodeAddress });
        }

        return parts.Ledger.TickAsync();
    }

    protected override async Task ActAsync()
    {
        await Task.Delay(Limits.RunCountPause, parts.Time, Stopping);
        if ((KeepsRunRecord && HasPeers) || parts.Ledger.HasUnsavedChanges)
        {
            await CountAsync();
        }
    }
}
