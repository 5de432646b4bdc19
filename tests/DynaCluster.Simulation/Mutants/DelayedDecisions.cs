using DynaCluster.Model;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Simulation.Mutants;

/// <summary>Delays some decisions of transactions until their participants have given up. A correct cluster tolerates
/// this, and the other faults rarely cause it.</summary>
internal sealed class DelayedDecisions(IPartitionChannel channel) : IPartitionChannel
{
    private const int OneIn = 8;

    public async ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
    {
        if (request is TransactRequest { Step: TransactStep.Decide, TryId.IsEmpty: false } decision
            && decision.TryId.Sum(static one => one) % OneIn == 0
            && SynchronizationContext.Current is SimulatedProcess process)
        {
            await Task.Delay(2 * Limits.TransactionPatience, process.Time, token); // virtual: participants give up
        }

        return await channel.SendAsync(request, token);
    }
}
