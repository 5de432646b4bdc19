using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Control;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Runs;

/// <summary>Raises the count of an admitted node's run while a peer can record it, and saves what the node has
/// recorded. It is separate from the meetings, so that neither a hung disk nor a silent node stops the other.
/// </summary>
internal sealed class RunCounter(MemberContext member) : BackgroundTask(member.Failed)
{
    private bool HasPeers => member.Members.Any() || member.Catalog.Current.Regions.Count > 0;

    /// <summary>An older copy of a router's directory lacks nothing that matters. Nodes that hold a low level keep no
    /// run records, and other regions would reject them once they have seen one from this region.</summary>
    private bool KeepsRunRecord => member.Ledger.Current.Own is not null
        || ((member.Self.Storage || member.Self.Replicator) && HasPeers && (member.Ledger.Current.Others.Count > 0
            || member.Catalog.Current.Nodes.Values.Reach(FeatureLevels.Lowest)));

    public Task CountAsync()
    {
        if (KeepsRunRecord)
        {
            NodeDefinition self = member.Self;
            member.Ledger.BeginCounting(
                new RunHistory { Incarnation = self.Incarnation, Node = self.Id, Address = self.NodeAddress });
        }

        return member.Ledger.TickAsync();
    }

    protected override async Task ActAsync()
    {
        await Task.Delay(Limits.RunCountPause, member.Time, Stopping);
        if ((KeepsRunRecord && HasPeers) || member.Ledger.HasUnsavedChanges)
        {
            await CountAsync();
        }
    }
}
