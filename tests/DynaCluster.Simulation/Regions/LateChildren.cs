using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Simulation.Nodes;

namespace DynaCluster.Simulation.Regions;

/// <summary>Lets the groups that splits have created ship their changes only now and then.</summary>
/// <param name="areOmitted">The fault: they do not hold back the purge horizon (hazard E19).</param>
internal sealed class LateChildren(IPartitionChannel groups, SimulatedCluster cluster, bool areOmitted)
    : IPartitionChannel
{
    private const int PeriodSeconds = 120;
    private const int ClosedSeconds = 100;

    public async ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
    {
        bool isChild = request.Group > cluster.Forms.DataGroups;
        IGroupAnswer answer = await groups.SendAsync(request, token);
        if (isChild && areOmitted && answer is ReplicationResponse { Status: { } status })
        {
            status.States.ToList().ForEach(static state => state.Floor = ulong.MaxValue - 1);
        }

        bool isClosed = cluster.World.Now / TimeSpan.TicksPerSecond % PeriodSeconds < ClosedSeconds;
        return isChild && isClosed && answer is ReplicationResponse { Shipment.Changes.Count: > 0 }
            && cluster.Serving.Any(static life => IsReplicated(life.Host!.Catalog.Current))
            ? request.Refused(new RequestError { Fate = RequestFate.Unknown })
            : answer;
    }

    /// <summary>The first copy is not delayed, because the workload waits for it.</summary>
    private static bool IsReplicated(CatalogSnapshot catalog) => catalog.Find(RegionalRows.Name)?.Definition.Global
        ?.Replicas.All(static replica => replica.Status == TableReplicaStatus.Active) == true;
}
