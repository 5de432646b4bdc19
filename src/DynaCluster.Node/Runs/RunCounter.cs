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

    /// <summary>A router's directory needs no run record, because an older copy of it lacks nothing that matters.
    /// </summary>
    private bool KeepsRunRecord
        => member.Ledger.Current.Own is not null || ((member.Self.Storage || member.Self.Replicator) && HasPeers);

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
