using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Model.Topology;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Routing;

namespace DynaCluster.Node.Transactions;

/// <summary>
/// Resolves multi-group transactions left prepared in this group, because their router may be gone. Runs while this
/// replica is the leader. Queries the coordinator group for the outcome; while that group is unreachable, the items
/// stay locked.
/// </summary>
/// <param name="cluster">Channel to the leaders of all groups.</param>
/// <param name="map">Returns the latest partition map; null before the cluster is defined.</param>
internal sealed class TransactionResolver(GroupCore core, IPartitionChannel cluster, Func<PartitionMap?> map)
    : BackgroundTask(core.Failed)
{
    protected override async Task ActAsync()
    {
        await core.Time.PauseAsync(Limits.TransactionPatience / 4, Stopping);
        if (core.Sequencer.Locks is not { } locks || map() is not { } known)
        {
            return;
        }

        await Task.WhenAll(locks.Tries
            .Where(one => one.Since is not { } since
                || core.Time.GetElapsedTime(since) > core.Timing.Scale(Limits.TransactionPatience))
            .Select(one => SettleAsync(one.Record, known.OwnerOf(one.Record.DecidingHash))));
    }

    private async Task SettleAsync(PreparedTransaction prepared, (uint Group, ulong Epoch) coordinator)
    {
        OutcomeResponse outcome = await cluster.AskAsync(
            new OutcomeRequest
            {
                Group = coordinator.Group,
                RangeEpoch = coordinator.Epoch, // only the owner of the hash knows the outcome (hazard E36)
                TryId = prepared.TryId,
                Token = prepared.Token,
            },
            Stopping);
        if (outcome.Error is null)
        {
            SettleRequest settled = new()
            {
                TryId = prepared.TryId,
                Committed = outcome.Committed,
                Time = outcome.Time,
                DecidedAt = outcome.DecidedAt,
            };

            // If this fails, the next poll retries it.
            await SettleWrite.SubmitAsync(core, settled).WaitAsync(Stopping);
        }
    }
}
