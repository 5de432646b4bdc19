using System.IO.Hashing;
using DynaCluster.Model;
using Google.Protobuf;

namespace DynaCluster.Router.Transactions;

/// <summary>
/// Remembers the most recent idempotency tokens that this router served, and their requests. It finds a reused token
/// that was not registered, because the cluster's feature level was held then.
/// Thread-safe.
/// </summary>
internal sealed class AnsweredTokens(TimeProvider time)
{
    private const int Count = 64 * 1024;

    private readonly Lock _lock = new();
    private readonly Answered[] _answered = new Answered[Count];

    /// <summary>Whether another request was done under the token, as long as it counts.</summary>
    public bool IsTaken(ByteString token, ByteString digest)
    {
        ulong hash = XxHash3.HashToUInt64(token.Span);
        lock (_lock)
        {
            Answered last = _answered[hash % Count];
            return last.Token == hash && last.Digest != XxHash3.HashToUInt64(digest.Span)
                && time.GetElapsedTime(last.At) < Limits.TransactionTokenLife;
        }
    }

    public void Add(ByteString token, ByteString digest)
    {
        ulong hash = XxHash3.HashToUInt64(token.Span);
        lock (_lock)
        {
            _answered[hash % Count] = new Answered(hash, XxHash3.HashToUInt64(digest.Span), time.GetTimestamp());
        }
    }

    private readonly record struct Answered(ulong Token, ulong Digest, long At);
}
