using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;

namespace DynaCluster.Node.Transactions;

/// <summary>Stores the tokens of a table's former owner, so that a retry is recognized like one of this group's own
/// transactions (hazard G18).</summary>
internal sealed class TokensWrite(TokensRequest request) : GroupWrite<TokensResponse>
{
    public override TableVersion Table => default;

    public override ulong RangeEpoch => request.RangeEpoch;

    public override int Bytes { get; } = request.CalculateSize();

    public override void Evaluate(Evaluation evaluation)
    {
        foreach (HandedToken handed in request.Stored)
        {
            DecidedTransaction decided = evaluation.Ledger.Find(evaluation, handed.Token) ?? new()
            {
                Digest = handed.Digest,
                ItemBytes = { handed.ItemBytes },
                LowHash = handed.LowHash,
            };

            // A table that has been here before may have had another id.
            if (decided.Digest == handed.Digest && decided.Table != request.Table)
            {
                decided.Table = request.Table;
                evaluation.Ledger.Put(evaluation, handed.Token, decided, handed.AgeMs);
            }
        }

        Decide(new TokensResponse());
    }

    protected override TokensResponse Failure(RequestError error) => new() { Error = error };
}
