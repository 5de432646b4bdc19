using DynaCluster.Model;
using DynaCluster.Protocol;
using DynaCluster.Replication;
using DynaCluster.Routing;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Simulation.Regions;

/// <summary>Delays that a handover must tolerate, and that the other faults rarely cause at the right moment. Each is
/// on in some runs.</summary>
internal sealed class StrongDelays(SimulatedWorld world)
{
    private readonly bool _delaysDeliveries = world.Random.Next(2) == 0;
    private readonly bool _delaysSettling = world.Random.Next(2) == 0;
    private bool _delaysCommit = world.Random.Next(3) == 0;
    private CatalogRequest? _commit;

    /// <summary>Makes a region's mirror lag by almost as much as a handover accepts (hazard G17).</summary>
    public IRegionChannel Road(IRegionChannel road, RegionDefinition target, TimeProvider time)
        => _delaysDeliveries && target.StretchZones.Count == 0 ? new SlowRoad(road, world.Random, time) : road;

    /// <summary>Keeps some transactions prepared for seconds after their decision (hazard G15).</summary>
    public IPartitionChannel Gateway(IPartitionChannel groups, TimeProvider time)
        => _delaysSettling ? new SlowSettling(groups, world.Random, time) : groups;

    /// <summary>Holds one commit back until its table has been opened and sealed again (hazard G16).</summary>
    public IPartitionChannel Handovers(IPartitionChannel groups) => new LateCommit(groups, this);

    private sealed class SlowRoad(IRegionChannel road, Random random, TimeProvider time) : RoadDouble(road)
    {
        public override async ValueTask<DeliveryResponse> DeliverAsync(DeliveryRequest request, CancellationToken token)
        {
            await Task.Delay(Limits.HandoverLagMax * random.NextDouble(), time, token); // virtual time
            return await base.DeliverAsync(request, token);
        }
    }

    private sealed class SlowSettling(IPartitionChannel groups, Random random, TimeProvider time) : IPartitionChannel
    {
        public async ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
        {
            if (request is SettleRequest && random.Next(2) == 0)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(random.Next(4_000)), time, token); // virtual time
            }

            return await groups.SendAsync(request, token);
        }
    }

    private sealed class LateCommit(IPartitionChannel groups, StrongDelays run) : IPartitionChannel
    {
        public async ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
        {
            if (run._delaysCommit && request is CatalogRequest { Handover.Step: HandoverStep.Commit } commit)
            {
                (run._delaysCommit, run._commit) = (false, commit.Clone());
                return request.Refused(new RequestError { Fate = RequestFate.Unknown });
            }

            IGroupAnswer response = await groups.SendAsync(request, token);
            if (run._commit is { } late && request is CatalogRequest { Handover.Step: HandoverStep.Seal })
            {
                run._commit = null;
                await groups.SendAsync(late, token);
            }

            return response;
        }
    }
}
