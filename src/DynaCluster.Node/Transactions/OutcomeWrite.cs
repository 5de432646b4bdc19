using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;

namespace DynaCluster.Node.Transactions;

/// <summary>
/// Returns this group's decision on a transaction attempt. An undecided attempt is aborted, and can never commit.
/// </summary>
internal sealed class OutcomeWrite(OutcomeRequest request) : GroupWrite<OutcomeResponse>
{
    public override TableVersion Table => default;

    public override int Bytes => sizeof(ulong);

    public override void Evaluate(Evaluation evaluation)
    {
        if (request.OnlyFinds)
        {
            Decide(new OutcomeResponse { Found = evaluation.Ledger.Find(evaluation, request.Token) });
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
