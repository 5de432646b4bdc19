using DynaCluster.Protocol;
using DynaCluster.Replication;
using DynaCluster.Routing;
using DynaCluster.Simulation.Nodes;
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

    /// <summary>Stalls the deliveries to regions that are on their way when the table is sealed (hazard G17).</summary>
    public IRegionChannel Road(IRegionChannel road, RegionDefinition target, NodeLife sender)
        => _delaysDeliveries && target.StretchZones.Count == 0 ? new SlowRoad(road, world.Random, sender) : road;

    /// <summary>Keeps some transactions prepared for seconds after their decision (hazard G15).</summary>
    public IPartitionChannel Gateway(IPartitionChannel groups, TimeProvider time)
        => _delaysSettling ? new SlowSettling(groups, world.Random, time) : groups;

    /// <summary>Holds one commit back until its table has been opened and sealed again (hazard G16).</summary>
    public IPartitionChannel Handovers(IPartitionChannel groups) => new LateCommit(groups, this);

    private static Task PauseAsync(int millisecondsMax, Random random, TimeProvider time, CancellationToken token)
        => Task.Delay(TimeSpan.FromMilliseconds(random.Next(millisecondsMax)), time, token); // virtual time

    private sealed class SlowRoad(IRegionChannel road, Random random, NodeLife sender) : RoadDouble(road)
    {
        public override async ValueTask<DeliveryResponse> DeliverAsync(DeliveryRequest request, CancellationToken token)
        {
            await PauseAsync(300, random, sender.Process.Time, token);
            if (sender.Host?.Catalog.Current.Find(StrongTable.Name) is { Definition.Global.Ownership.Sealed: true })
            {
                await PauseAsync(4_000, random, sender.Process.Time, token);
            }

            return await base.DeliverAsync(request, token);
        }
    }

    private sealed class SlowSettling(IPartitionChannel groups, Random random, TimeProvider time) : IPartitionChannel
    {
        public async ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
        {
            if (request is SettleRequest && random.Next(2) == 0)
            {
                await PauseAsync(4_000, random, time, token);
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
