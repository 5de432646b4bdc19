using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;

namespace DynaCluster.Node.Transactions;

/// <summary>
/// Returns this group's decision on a transaction attempt. An undecided attempt is aborted, and can never commit.
/// It also looks tokens up, and registers them.
/// </summary>
internal sealed class OutcomeWrite(OutcomeRequest request) : GroupWrite<OutcomeResponse>
{
    public override TableVersion Table => default;

    public override int Bytes => sizeof(ulong);

    public override ulong RangeEpoch => request.HasRegisters || request.Fences ? request.RangeEpoch : 0;

    public override bool RespondsEarly => request.HasRegisters;

    public override bool EndsTransaction => true;

    public override void Evaluate(Evaluation evaluation)
    {
        if (request.HasRegisters)
        {
            Decide(
                new() { OtherHashes = { evaluation.Ledger.Register(evaluation, request.Token, request.Registers) } });
            return;
        }

        if (request.OnlyFinds)
        {
            Decide(new OutcomeResponse { Found = evaluation.Ledger.Find(evaluation, request.Token) });
            if (request.Fences)
            {
                evaluation.Ledger.Fence(evaluation, request.Token);
            }

            return;
        }

        DecidedTransaction? decided = evaluation.Ledger.Settle(evaluation, request.Token, request.TryId);
        Decide(new OutcomeResponse
        {
            Committed = decided is not null,
            Time = decided?.Time ?? 0,
            DecidedAt = decided?.DecidedAt ?? 0,
        });
    }

    protected override OutcomeResponse Failure(RequestError error) => new() { Error = error };
}
