using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Routing.Transactions;

/// <summary>
/// One attempt at a transaction. A single-group transaction commits in one step. Otherwise it uses two-phase commit:
/// all groups but the first prepare, the first (the coordinator) records the decision, then the others apply their
/// prepared writes. A failure before the decision changes nothing, and the caller may crash at any point.
/// </summary>
/// <param name="id">The attempt's id; empty for a single-group transaction.</param>
/// <param name="since">The coordinator group's latest log index known before this attempt.</param>
internal sealed class TransactionAttempt(
    PartitionClient partitions, TransactRequest whole, TransactionPart[] parts, ByteString id, long since)
{
    public long Since => since;

    /// <summary>The coordinator group.</summary>
    public uint Deciding => parts[0].Group;

    /// <summary>The log index in the coordinator group's latest response; 0 if there was none.</summary>
    public long HeardOfDeciding { get; private set; }

    /// <summary>The coordinator group has aborted this attempt, or the attempt arrived too late.</summary>
    public bool IsVoid { get; private set; }

    /// <summary>The coordinator confirmed the commit, but the response with the results was lost.</summary>
    public bool IsCommittedWithoutResults { get; private set; }

    /// <summary>The commit request was sent to the coordinator group.</summary>
    public bool MayBeDecided { get; private set; }

    /// <summary>If the transaction has committed, it may be acknowledged only after its index entries.</summary>
    public bool AwaitsIndexes { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    private IEnumerable<TransactionPart> Others => parts.Skip(1);

    /// <returns>Null if the caller may retry: nothing was applied, or a retry finds the result under the token.
    /// </returns>
    public async Task<Outcome<TransactResponse>?> RunAsync(CancellationToken token)
    {
        try
        {
            // A throttled transaction cannot commit, so it registers nothing.
            Task<Outcome<bool>>? checking = TokenRegistry.IsNeeded(partitions, whole.Token)
                && !whole.Actions[0].IsThrottled
                    ? TokenRegistry.IsTakenAsync(partitions, whole, parts[0], token)
                    : null;
            Outcome<TransactResponse>[] prepared = await Task.WhenAll(Others.Select(part => PrepareAsync(part, token)));
            if (checking is not null && await checking is var taken and not { Error: null, Value: false })
            {
                await DropAsync(token);
                return taken.Error is { } error ? ExplainRegistration(error) : Mismatch();
            }

            if (!Array.TrueForAll(prepared, static one => one is { Error: null, Value.Verdict: TransactVerdict.Done }))
            {
                await DropAsync(token);
                return await ExplainAsync(prepared, token);
            }

            MayBeDecided = true;
            return await DecideAsync([.. prepared.Select(static one => one.Value)], token);
        }
        catch (OperationCanceledException) when (!MayBeDecided)
        {
            _ = DropAsync(CancellationToken.None); // the caller cancelled, so release the locks for others
            throw;
        }
    }

    private async Task<Outcome<TransactResponse>> PrepareAsync(TransactionPart part, CancellationToken token)
    {
        TransactRequest request = Request(part, TransactStep.Prepare);
        request.DecidingHash = parts[0].Hashes[0];
        return await part.AskAsync(partitions, request, token);
    }

    private async Task<Outcome<TransactResponse>?> DecideAsync(TransactResponse[] prepared, CancellationToken token)
    {
        TransactRequest request = Request(parts[0], TransactStep.Decide);
        request.OtherBytes.Add(prepared.SelectMany(static one => TransactionPart.BytesOf(one.Actions)));
        request.Time = prepared.Select(static one => one.Time).DefaultIfEmpty().Max();
        Outcome<TransactResponse> decision = await AskDecidingAsync(request, token);
        if (request.WasUnanswered && (decision.Error is not null
            || (parts.Length > 1 && decision.Value.Verdict is TransactVerdict.Refused or TransactVerdict.InProgress)))
        {
            // This rejects a resend. The first request may have committed, or may still arrive and commit.
            Outcome<TransactResponse> unknown = ApiErrors.InternalFailure;
            return parts.Length > 1 ? await FindOutAsync(unknown, token) : unknown;
        }

        if (decision.Error is { } error)
        {
            bool isRetried = error.Code == ErrorCode.RangeChanged
                || (error.Code == ErrorCode.NotApplied && parts.Length > 1);
            if (!isRetried && IsTransient(error) && parts.Length > 1)
            {
                return await FindOutAsync(decision, token);
            }

            await DropAsync(token);
            return isRetried ? (Outcome<TransactResponse>?)null : decision;
        }

        TransactResponse answer = decision.Value;
        switch (answer.Verdict)
        {
            case TransactVerdict.Done:
                await FinishAsync(id, answer.Time, answer.DecidedAt, token);
                return Join([answer, .. prepared], TransactVerdict.Done);
            case TransactVerdict.Void:
                IsVoid = true;
                await DropAsync(token);
                return null;
            case TransactVerdict.Repeated when answer.DecidedTry == id:
                return await RepeatAsync(answer, token); // this attempt, whose first response was lost
            case TransactVerdict.Repeated or TransactVerdict.Mismatch:
                await DropAsync(token);
                return await RepeatAsync(answer, token);
            default:
                await DropAsync(token);
                return answer.Verdict == TransactVerdict.Refused
                    ? Join([answer, .. prepared], TransactVerdict.Refused)
                    : answer;
        }
    }

    /// <summary>A group that rejects a write because of an index group or its disk has evaluated it, and applied
    /// nothing.</summary>
    private static bool IsTransient(ApiError? error)
        => error is { Status: >= 500, Code: not (ErrorCode.IndexGroupDown or ErrorCode.DiskLow) };

    /// <summary>Whatever has become of the registration, no item was written.</summary>
    /// <inheritdoc cref="RunAsync" path="/returns"/>
    private Outcome<TransactResponse>? ExplainRegistration(ApiError error)
        => error.Code == ErrorCode.RangeChanged || (IsTransient(error) && parts.Length > 1)
            ? (Outcome<TransactResponse>?)null
            : error.Status == ApiErrors.InternalFailure.Status ? ApiErrors.NotApplied : error;

    private Outcome<TransactResponse> Mismatch() => TransactionPart.Repeat(parts, TransactVerdict.Mismatch, []);

    /// <summary>Resolves the outcome after the decision's response was lost. The next attempt then either finds the
    /// commit under the token, or is the first to have any effect.</summary>
    private async Task<Outcome<TransactResponse>?> FindOutAsync(
        Outcome<TransactResponse> lost, CancellationToken token)
    {
        Outcome<OutcomeResponse> outcome;
        do
        {
            (uint group, ulong epoch) = partitions.Map!.OwnerOf(parts[0].Hashes[0]); // the parts came from a map
            outcome = await partitions.AskAsync(
                new OutcomeRequest { Group = group, RangeEpoch = epoch, TryId = id, Token = whole.Token }, token);
        }
        while (outcome.Error?.Code == ErrorCode.RangeChanged);

        if (outcome.Error is not null)
        {
            return lost; // the groups resolve the outcome themselves
        }

        IsCommittedWithoutResults = outcome.Value.Committed;
        await (outcome.Value.Committed
            ? FinishAsync(id, outcome.Value.Time, outcome.Value.DecidedAt, token)
            : DropAsync(token));
        return null;
    }

    /// <summary>Reports why not all groups could prepare, if the coordinator group does not know the token. Otherwise
    /// an earlier attempt has committed, and these prepares conflicted with it.</summary>
    private async Task<Outcome<TransactResponse>?> ExplainAsync(
        Outcome<TransactResponse>[] prepared, CancellationToken token)
    {
        if (Array.Exists(prepared, static one => IsTransient(one.Error)))
        {
            return null;
        }

        Outcome<TransactResponse> look = await AskDecidingAsync(Request(parts[0], TransactStep.Look), token);
        if (look.Error is not null)
        {
            return look.Error?.Code is ErrorCode.NotApplied or ErrorCode.RangeChanged
                ? (Outcome<TransactResponse>?)null
                : look;
        }

        switch (look.Value.Verdict)
        {
            case TransactVerdict.Void:
                IsVoid = true;
                return null;
            case TransactVerdict.Repeated or TransactVerdict.Mismatch:
                return await RepeatAsync(look.Value, token);
        }

        if (Array.Find(prepared, static one => one.Error is not null) is { Error: not null } refused)
        {
            return refused;
        }

        TransactResponse[] answers = [look.Value, .. prepared.Select(static one => one.Value)];
        return Array.Find(answers, static one => one.Verdict == TransactVerdict.InProgress) is { } inProgress
            ? inProgress
            : Join(answers, TransactVerdict.Refused);
    }

    /// <summary>Handles a token that was used before, and completes the attempt that committed under it.</summary>
    private async Task<Outcome<TransactResponse>> RepeatAsync(TransactResponse answer, CancellationToken token)
    {
        if (answer.Verdict == TransactVerdict.Repeated) // without an id, the parts were in one group before a split
        {
            await FinishAsync(answer.DecidedTry, answer.Time, answer.DecidedAt, token);
        }

        return TransactionPart.Repeat(parts, answer.Verdict, answer.Actions);
    }

    private async Task<Outcome<TransactResponse>> AskDecidingAsync(TransactRequest request, CancellationToken token)
    {
        Outcome<TransactResponse> answer = await parts[0].AskAsync(partitions, request, token);
        HeardOfDeciding = answer.Error is null ? answer.Value.AppliedIndex : HeardOfDeciding;
        AwaitsIndexes |= answer is { Error: null, Value.AwaitsIndexes: true };
        return answer;
    }

    /// <summary>Waits until all other groups commit, so that a read after the response sees every write.</summary>
    private Task FinishAsync(ByteString tryId, ulong time, ulong decidedAt, CancellationToken token) => Task.WhenAll(
        Others.Select(part => SettleAsync(
            part, new SettleRequest { TryId = tryId, Committed = true, Time = time, DecidedAt = decidedAt }, token)));

    /// <summary>Aborts the prepared parts. Groups that are not reached resolve the outcome themselves.</summary>
    private Task DropAsync(CancellationToken token)
        => Task.WhenAll(Others.Select(part => SettleAsync(part, new SettleRequest { TryId = id }, token)));

    /// <summary>Settles a part in the groups that own its keys now (hazard E43).</summary>
    private async Task SettleAsync(TransactionPart part, SettleRequest outcome, CancellationToken token)
    {
        SettleRequest request = new(outcome) { Group = part.Group, RangeEpoch = part.Epoch };
        request.Writes = outcome.Committed ? part.Places.Select(place => whole.Actions[place]) : [];
        request.Tables.Add(request.Writes.Select(static write => write.Target.Table).Distinct());
        Outcome<SettleResponse> settled;
        while ((settled = await partitions.AskAsync(request, token)).Error is { Code: not ErrorCode.RangeChanged }
            && outcome.Committed)
        {
            await Task.Delay(partitions.Cluster.Timing.Scale(Limits.TransactionPause), partitions.Time, token);
        }

        if (settled is { Error: null, Value.AwaitsIndexes: true })
        {
            AwaitsIndexes = true;
        }
        else if (settled.Error?.Code == ErrorCode.RangeChanged)
        {
            await Task.WhenAll(TransactionPart.Cut(partitions.Map!, part.Hashes).Select(half => SettleAsync(
                half with { Places = [.. half.Places.Select(at => part.Places[at])] }, outcome, token)));
        }
    }

    private TransactRequest Request(TransactionPart part, TransactStep step) => new()
    {
        Token = whole.Token,
        Digest = whole.Digest,
        Step = step,
        TryId = id,
        Since = since,
        Actions = { part.Places.Select(place => whole.Actions[place]) },
    };

    /// <summary>Merges the responses of all parts, in the order of the request.</summary>
    private TransactResponse Join(TransactResponse[] answers, TransactVerdict verdict)
    {
        WriteResponse[] actions = new WriteResponse[whole.Actions.Count];
        for (int part = 0; part < parts.Length; part++)
        {
            for (int i = 0; i < parts[part].Places.Length; i++)
            {
                actions[parts[part].Places[i]] = answers[part].Actions[i];
            }
        }

        return new TransactResponse { Verdict = verdict, Actions = { actions } };
    }
}
