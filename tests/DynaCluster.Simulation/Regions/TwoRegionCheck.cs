using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;

namespace DynaCluster.Simulation.Regions;

/// <summary>Reports a write that a stretch cluster acknowledges while the group has a single voter (hazard G3). Each of
/// its nodes is in another region.</summary>
internal sealed class TwoRegionCheck(IPartitionChannel groups, SimulatedCluster stretch) : IPartitionChannel
{
    public async ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
    {
        IGroupAnswer response = await groups.SendAsync(request, token);
        if (response is WriteResponse { Error: null } && stretch.Watch.Voters.VotersOf(request.Group).Count < 2)
        {
            stretch.Found(Checker.Placement, $"group {request.Group} acknowledges a write that one region has");
        }

        return response;
    }
}
