using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Topology;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Storage.Entries;

namespace DynaCluster.Node.Transactions;

/// <summary>
/// Deletes the ledger records of expired transaction tokens once no other group can still query them. Runs while this
/// replica is the group's leader.
/// </summary>
/// <param name="cluster">Channel to the leaders of all groups.</param>
/// <param name="map">Returns the latest partition map; null before the cluster is defined.</param>
internal sealed class LedgerTrimmer(GroupCore core, IPartitionChannel cluster, Func<PartitionMap?> map)
    : BackgroundTask(core.Failed)
{
    protected override async Task ActAsync()
    {
        await Task.Delay(Limits.TransactionTokenLife, core.Time, Stopping);
        if (core.Sequencer.Epoch == 0)
        {
            return;
        }

        while (await core.Sequencer.SubmitAsync(new LedgerRead()).WaitAsync(Stopping) is { IsOld: true } old
            && !await MayStillBeQueriedAsync(old.BegunBefore))
        {
            // If the trim fails, the next ledger read finds the same generation again.
            await core.Sequencer.SubmitAsync(new LedgerTrim(old)).WaitAsync(Stopping);
        }
    }

    /// <summary>
    /// Whether any group holds locks for an attempt that began before this log index and that this group coordinates. A
    /// group that does not respond counts as holding some.
    /// </summary>
    private async Task<bool> MayStillBeQueriedAsync(long begunBefore)
    {
        if (map() is not { } known || known.Find(core.State.Group) is not { } own)
        {
            return true;
        }

        foreach ((uint group, ulong epoch) in known.Owners)
        {
            LocksResponse response = await cluster.AskAsync(
                new LocksRequest
                {
                    Group = group,
                    RangeEpoch = epoch,
                    LowHash = own.Low,
                    HighHash = own.High,
                    BegunBefore = begunBefore,
                },
                Stopping);
            if (response.Error is not null || response.Any)
            {
                return true;
            }
        }

        return false;
    }

    /// <param name="IsOld">False if every generation may still hold valid tokens.</param>
    /// <param name="BegunBefore">All attempts in the generation began before this log index.</param>
    private sealed record OldestTokens(bool IsOld, uint Generation, long BegunBefore, long Epoch);

    private sealed class LedgerRead : GroupWrite<OldestTokens>
    {
        public override TableVersion Table => default;

        public override int Bytes => sizeof(ulong);

        public override void Evaluate(Evaluation evaluation)
        {
            bool isOld = evaluation.Ledger.TryFindOld(evaluation, out uint generation, out long begunBefore);
            Decide(new OldestTokens(isOld, generation, begunBefore, evaluation.EpochIndex));
        }

        protected override OldestTokens Failure(RequestError error) => new(IsOld: false, 0, 0, 0);
    }

    private sealed class LedgerTrim(OldestTokens old) : GroupWrite<SchemaResponse>
    {
        public override TableVersion Table => default;

        public override int Bytes => sizeof(ulong);

        public override void Evaluate(Evaluation evaluation)
        {
            if (evaluation.EpochIndex == old.Epoch)
            {
                evaluation.Ledger.Trim(evaluation, old.Generation, old.BegunBefore);
            }

            Decide(new SchemaResponse());
        }

        protected override SchemaResponse Failure(RequestError error) => new() { Error = error };
    }
}
