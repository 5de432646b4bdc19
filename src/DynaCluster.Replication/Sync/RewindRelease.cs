using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Replication.Sync;

/// <summary>Lets the rewind of a global table start when the writes that the other regions accepted before it have
/// arrived, so that the rewind sees them and leaves their items alone.</summary>
internal sealed class RewindRelease(ReplicatorParts parts, RegionGossip gossip)
{
    /// <summary>A request that fails is repeated by the next call.</summary>
    public async Task RunAsync(CancellationToken token)
    {
        CatalogSnapshot catalog = parts.Catalog.Current;
        foreach (Job job in catalog.Jobs.Where(static job => job is { IsActive: true, Rewind.AwaitsRegions: true }))
        {
            if (catalog.Find(job.Table.Id)?.Definition.Global is { } global)
            {
                gossip.Busy.Note(global.Id);
            }

            if (catalog.Find(job.Table.Id) is not { Definition.Global: not null } table
                || gossip.MergeOf(table).IncomingFloor() >= HybridTime.Of(job.Id.CreatedAtMs))
            {
                await parts.Client.AskJobsAsync(new JobRequest { RegionsArrived = job.Id }, token);
            }
        }
    }
}
