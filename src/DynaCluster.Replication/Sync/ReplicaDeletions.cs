using DynaCluster.Model;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Replication.Sync;

/// <summary>Lets this region drop a deleted replica when the replicas that remain have all of its writes. Every
/// replicator does so after each survey, so no state is lost with a node.</summary>
internal sealed class ReplicaDeletions(ReplicatorParts parts, BusyTables busy)
{
    public async Task EndAsync(CancellationToken token)
    {
        TableEntry[] draining = [.. busy.Tables.Where(static table => table.Definition.IsDraining())];
        if (draining.Length == 0 || parts.Catalog.Current.IsRolledBack)
        {
            return;
        }

        using CancellationTokenSource timeout = new(Limits.RegionAnswerDuration, parts.Time);
        using CancellationTokenSource linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, token);
        try
        {
            await Task.WhenAll(draining.Select(table => EndAsync(table, linked.Token)));
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            // A group has no leader. The next survey finds the table again.
        }
    }

    private async Task EndAsync(TableEntry entry, CancellationToken token)
    {
        TableDefinition table = entry.Definition;
        TableReplica[] remaining = [.. table.Global.Others().Where(GlobalTables.Remains)];
        TableDrain drain = new(parts.Client, entry.Schema);

        // A replica that is being created may still need this one's items.
        if (Array.TrueForAll(remaining, static one => one.Status == TableReplicaStatus.Active)
            && await drain.IsUnlockedAsync(token) && await drain.HasReachedAsync(remaining, token))
        {
            EndDrainChange end = new() { Table = table.Name, TableId = table.Id, Version = table.Version };
            end.Region = parts.Catalog.Current.Cluster.Region;
            await parts.Client.ChangeCatalogAsync(new CatalogRequest { EndDrain = end }, token);
        }
    }
}
