using DynaCluster.Model;
using DynaCluster.Model.Time;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Routing.Transactions;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;
using Google.Protobuf;

namespace DynaCluster.Node.Transactions;

/// <summary>Reads a page of the tokens that a table's next owner needs.</summary>
internal static class TokensRead
{
    /// <summary>The ledger has the tokens of all tables, so a page also ends after this many.</summary>
    private const int ExaminedMax = 20 * Limits.HandedTokensMax;

    public static TokensResponse Read(PartitionState state, TokensRequest request, GroupClock clock)
    {
        long nowMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        long expiryMs = clock.ExpiryTime?.ToUnixTimeMilliseconds() ?? 0; // as in the ledger
        TokensResponse page = new()
        {
            ClockMs = Math.Min(nowMs, HybridTime.Milliseconds(state.Meta.HighestCommittedAt)),
        };
        (byte[] low, byte[] high) = MetaKeys.All(RecordKind.DecidedTransaction);
        using IStorageCursor cursor = state.OpenCursor(
            ColumnFamily.Meta, [.. low, .. request.Position.Span], high, reverse: false);
        for (int examined = 0; cursor.MoveNext(); examined++)
        {
            if (examined == ExaminedMax || page.Tokens.Count == Limits.HandedTokensMax)
            {
                page.Position = ByteString.CopyFrom(cursor.Key[low.Length..]);
                break;
            }

            DecidedTransaction decided = DecidedTransaction.Parser.ParseFrom(cursor.Value);
            ByteString token = TransactionLedger.TokenOf(cursor.Key);
            long ageMs = Math.Max(0, expiryMs - decided.DecidedAtMs);
            if (decided.DecidedAtMs < request.SinceMs || ageMs >= Limits.TransactionTokenLife.TotalMilliseconds
                || TransactionClient.IsGenerated(token) || decided.RegisteredHashes.Count > 0)
            {
                continue;
            }

            page.HasUnassigned |= decided.Table == 0;
            if (decided.Table == request.Table)
            {
                page.Tokens.Add(new HandedToken
                {
                    Token = token,
                    Digest = decided.Digest,
                    ItemBytes = { decided.ItemBytes },
                    LowHash = decided.LowHash,
                    AgeMs = ageMs,
                });
            }
        }

        return page;
    }
}
