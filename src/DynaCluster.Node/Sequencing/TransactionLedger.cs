using DynaCluster.Model;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;
using Google.Protobuf;

namespace DynaCluster.Node.Sequencing;

/// <summary>
/// Records the transactions that a group has committed, by token, so that retries are idempotent; and the attempts that
/// were aborted, so that they never commit. Records are grouped in generations, each as long as a token is valid. Lives
/// for one epoch; used by the sequencer's task.
/// </summary>
internal sealed class TransactionLedger
{
    /// <summary>Aborted transaction attempts that a leader remembers.</summary>
    private const int VoidTriesMax = 4096;

    /// <summary>No token begins with this byte, so the key of a registration is not that of a decision.</summary>
    private const byte RegistrationMark = 0xFF;

    private static readonly long s_generationMs = (long)Limits.TransactionTokenLife.TotalMilliseconds;

    /// <summary>For each generation, a log index before which all of its attempts began.</summary>
    private readonly SortedList<uint, long> _generations = [];

    private readonly HashSet<ByteString> _abortedAttempts = [];

    /// <summary>Like <see cref="_fenceIndex"/>, for the attempts with one token.</summary>
    private readonly Dictionary<ByteString, long> _tokenFences = [];

    private uint _generation;
    private long _fenceIndex;

    /// <param name="index">The log index of the epoch's barrier. All attempts that earlier leaders aborted began before
    /// it.</param>
    public TransactionLedger(PartitionState state, long index)
    {
        _fenceIndex = index;
        (byte[] low, byte[] high) = MetaKeys.All(RecordKind.DecidedTransaction);
        while (true)
        {
            using IStorageCursor cursor = state.OpenCursor(ColumnFamily.Meta, low, high, reverse: false);
            if (!cursor.MoveNext())
            {
                break;
            }

            uint generation = MetaKeys.TableOf(cursor.Key);
            _generations.Add(generation, index);
            low = KeyOf(generation + 1, ByteString.Empty);
        }

        _generation = _generations.Keys.LastOrDefault();
    }

    /// <summary>The token in the key of a stored record.</summary>
    public static ByteString TokenOf(ReadOnlySpan<byte> key) => ByteString.CopyFrom(key[(1 + sizeof(uint))..]);

    /// <returns>Null if no transaction committed with this token within the token's lifetime.</returns>
    public DecidedTransaction? Find(Evaluation evaluation, ByteString token)
    {
        long now = ExpiryMs(evaluation);
        uint oldest = GenerationOf(now - s_generationMs);
        for (int at = _generations.Count - 1; at >= 0 && _generations.Keys[at] >= oldest; at--)
        {
            if (Read(evaluation, _generations.Keys[at], token) is { } decided)
            {
                return now - decided.DecidedAtMs < s_generationMs ? decided : null;
            }
        }

        return null;
    }

    /// <summary>
    /// Returns an attempt's decision regardless of its age and of any clock, because records that other groups may
    /// still query are never deleted. An undecided attempt is aborted and can no longer commit.
    /// </summary>
    public DecidedTransaction? Settle(Evaluation evaluation, ByteString token, ByteString tryId)
    {
        for (int at = _generations.Count - 1; at >= 0; at--)
        {
            if (Read(evaluation, _generations.Keys[at], token) is { } decided && decided.TryId == tryId)
            {
                return decided;
            }
        }

        _abortedAttempts.Add(tryId);
        if (_abortedAttempts.Count >= VoidTriesMax)
        {
            evaluation.EndEpoch(); // the next barrier fences all aborted attempts
        }

        return null;
    }

    /// <summary>Records that a request uses a token. A cancelled request leaves its record, so only its coordinator
    /// knows whether the token is taken.</summary>
    /// <param name="lowHash">Locates the request's coordinator.</param>
    /// <returns>The hashes of the other requests. If there are too many, this one is not registered.</returns>
    public ulong[] Register(Evaluation evaluation, ByteString token, ulong lowHash)
    {
        ByteString key = UnsafeByteOperations.UnsafeWrap((byte[])[RegistrationMark, .. token.Span]);
        ulong[] others = [.. Find(evaluation, key)?.RegisteredHashes.Where(hash => hash != lowHash) ?? []];
        if (others.Length < Limits.TokenRequestsMax)
        {
            Put(evaluation, key, new DecidedTransaction { RegisteredHashes = { others, lowHash } });
        }

        return others;
    }

    /// <summary>Rejects the attempts with a token that have begun so far. Their routers retry them.</summary>
    public void Fence(Evaluation evaluation, ByteString token)
    {
        _tokenFences[token] = evaluation.NextIndex;
        if (_tokenFences.Count >= VoidTriesMax)
        {
            _fenceIndex = Math.Max(_fenceIndex, evaluation.NextIndex);
            _tokenFences.Clear();
        }
    }

    /// <summary>
    /// Whether an attempt must be rejected: it was aborted, an earlier leader may have aborted it, or it stalled for so
    /// long that a commit with the same token may have expired in the meantime.
    /// </summary>
    /// <param name="since">A log index of this group that the router knew before the attempt began.</param>
    public bool IsVoid(Evaluation evaluation, ByteString token, ByteString tryId, long since)
    {
        AdvanceGeneration(evaluation);
        long fence = Math.Max(_fenceIndex, _tokenFences.GetValueOrDefault(token));
        if (since >= fence)
        {
            return _abortedAttempts.Contains(tryId);
        }

        if (evaluation.NextIndex <= fence)
        {
            // Nothing has been appended since the fence was raised. This delete has no effect but forces an entry, so
            // that the response carries a log index with which a retry passes the fence.
            evaluation.Delete(RecordKind.DecidedTransaction, KeyOf(_generation, ByteString.Empty));
        }

        return true;
    }

    /// <param name="ageMs">How long ago another cluster has committed the transaction.</param>
    public void Put(Evaluation evaluation, ByteString token, DecidedTransaction decided, long ageMs = 0)
    {
        AdvanceGeneration(evaluation);
        _generations[_generation] = evaluation.NextIndex;

        // By a wall clock that is behind, the token would have expired for the next leader (hazard T36).
        decided.DecidedAtMs = HybridTime.Milliseconds(evaluation.CommitTime) - ageMs;
        evaluation.Put(RecordKind.DecidedTransaction, KeyOf(_generation, token), decided.ToByteArray());
    }

    /// <summary>
    /// Finds the oldest generation if its tokens have expired.
    /// </summary>
    /// <param name="begunBefore">A log index before which all of the generation's attempts began.</param>
    public bool TryFindOld(Evaluation evaluation, out uint generation, out long begunBefore)
    {
        AdvanceGeneration(evaluation);
        (generation, begunBefore) = _generations.FirstOrDefault();
        return _generations.Count > 0
            && generation + 1 < Math.Min(_generation, GenerationOf(ExpiryMs(evaluation)));
    }

    /// <summary>Does nothing if a record was added since <see cref="TryFindOld"/>, because the clock went back.
    /// </summary>
    public void Trim(Evaluation evaluation, uint generation, long begunBefore)
    {
        if (_generations.GetValueOrDefault(generation) != begunBefore)
        {
            return;
        }

        _generations.Remove(generation);
        evaluation.DeleteRange(
            RecordKind.DecidedTransaction, KeyOf(generation, ByteString.Empty),
            KeyOf(generation + 1, ByteString.Empty));
    }

    /// <summary>While deletions are postponed, no token expires.</summary>
    private static long ExpiryMs(Evaluation evaluation) => evaluation.ExpiryTime?.ToUnixTimeMilliseconds() ?? 0;

    private static uint GenerationOf(long unixMs) => (uint)(Math.Max(unixMs, 0) / s_generationMs);

    private static byte[] KeyOf(uint generation, ByteString token)
        => MetaKeys.Of(RecordKind.DecidedTransaction, generation, token.Span);

    private static DecidedTransaction? Read(Evaluation evaluation, uint generation, ByteString token)
        => evaluation.Read(RecordKind.DecidedTransaction, KeyOf(generation, token)) is { } found
            ? DecidedTransaction.Parser.ParseFrom(found.Span)
            : null;

    /// <summary>
    /// Starts a new generation if one is due. The generation decreases only if it is far in the future, because its
    /// records would otherwise pile up until that time.
    /// </summary>
    private void AdvanceGeneration(Evaluation evaluation)
    {
        uint generation = GenerationOf(evaluation.Now.ToUnixTimeMilliseconds());
        if (generation > _generation)
        {
            _generation = generation;
            _fenceIndex = Math.Max(_fenceIndex, evaluation.NextIndex);
        }
        else if (generation + 1 < _generation && evaluation.IsClockTrusted)
        {
            _generation = generation;
        }
    }
}
