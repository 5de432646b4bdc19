using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Node.Items;
using DynaCluster.Node.Recovery;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Disks;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;
using Google.Protobuf;

namespace DynaCluster.Node.Transactions;

/// <summary>
/// Atomically writes several items of this group in one log entry, and records the result under the request's token. In
/// a multi-group transaction, the coordinator group commits this way after all others have prepared, by locking their
/// items and storing the pending writes. Waits in the queue of its first table.
/// </summary>
internal sealed class TransactWrite : GroupWrite<TransactResponse>
{
    private readonly TransactRequest _request;
    private readonly ItemWrite[] _actions;
    private readonly TableVersion[] _otherTables;
    private GroupSchemas? _schemas;
    private (uint Place, PreparedTransaction Record)? _prepared;
    private int _prefetchedBytes;

    private TransactWrite(TransactRequest request)
    {
        _request = request;
        _actions = [.. request.Actions.Select(ItemWrite.Of)];
        _otherTables = [.. _actions.Select(static action => action.Table).Distinct().Skip(1)];
        Bytes = _actions.Sum(static action => action.Bytes);
    }

    public override TableVersion Table => _actions[0].Table;

    public override ReadOnlySpan<TableVersion> OtherTables => _otherTables;

    public override ulong RangeEpoch => _actions[0].RangeEpoch;

    public override int Bytes { get; }

    public override bool RespondsEarly => true;

    public override int PrefetchedBytes => _prefetchedBytes;

    public override bool AddsChanges => true;

    public override bool IsFromClient => true;

    public override bool EndsTransaction => _request.IsDecision;

    public override bool IsOwnedBy(GroupMeta group) => _actions.All(action => action.IsOwnedBy(group));

    /// <summary>Submits the schemas of the other tables if the group lacks them, then submits the write.</summary>
    public static async Task<TransactResponse> SubmitAsync(GroupCore core, TransactRequest request)
    {
        TransactWrite write = new(request);
        foreach (TableVersion other in write._otherTables)
        {
            if (core.State.FindTable(other.Table)?.Version != other.Version
                && (await core.Sequencer.SubmitAsync(new SchemaWrite(other))).Error is { } error)
            {
                return new TransactResponse { Error = error };
            }
        }

        return await core.Sequencer.SubmitAsync(write);
    }

    public override void Prefetch(PartitionState state, GroupSchemas schemas)
    {
        _schemas = schemas;
        _prefetchedBytes = 0;
        foreach (ItemWrite action in _actions)
        {
            ReadPool.NoteResultSize(_prefetchedBytes);
            action.Prefetch(state, schemas);
            _prefetchedBytes += action.PrefetchedBytes;
            if (_prefetchedBytes > Limits.KeptBufferBytesMax && !TryHold(_prefetchedBytes))
            {
                return;
            }
        }
    }

    /// <summary>Its router would retry while other groups keep their locks.</summary>
    public override void EndWithoutMemory() => EndThrottled();

    public override void Prepare()
    {
        foreach (ItemWrite action in _actions)
        {
            action.Prepare();
        }
    }

    public override void Evaluate(Evaluation evaluation)
    {
        _prepared = null;
        if (_request.Step != TransactStep.Prepare
            && evaluation.Ledger.Find(evaluation, _request.Token) is { } decided)
        {
            Decide(ResponseToRetry(decided));
            return;
        }

        if (_request.Step != TransactStep.Prepare
            && evaluation.Ledger.IsVoid(evaluation, _request.Token, _request.TryId, _request.Since))
        {
            Decide(new TransactResponse { Verdict = TransactVerdict.Void });
            return;
        }

        if (evaluation.Locks.IsInProgress(_request.Token))
        {
            Decide(new TransactResponse { Verdict = TransactVerdict.InProgress });
            return;
        }

        // The changes carry the transaction's time, so it is drawn before they are staged. If it is 0, they draw their
        // own.
        ulong time = 0;
        if (_request.Step is not (TransactStep.Look or TransactStep.Prepare))
        {
            time = evaluation.NextCommonTime(_request.Time);
            evaluation.CommitTime = time;
        }

        if (!TryEvaluateActions(evaluation))
        {
            evaluation.Discard();
            return;
        }

        TransactResponse response = new() { Verdict = TransactVerdict.Done, Time = time };
        response.Actions.Add(_actions.Select(static action => action.Decision));
        response.AwaitsIndexes = response.Actions.Any(static action => action.AwaitsIndexes);
        if (response.Actions.Any(static action => action.Error is not null))
        {
            evaluation.Discard();
            response = Rejection(response);
        }
        else if (!TryStageStep(evaluation, response))
        {
            Refuse(ApiErrors.Throttled(new Throttle(ThrottleCause.Overload, Table.Table)));
            return;
        }

        Decide(response);
    }

    public override void OnAddedToEntry(LeaderEpoch epoch)
    {
        if (_prepared is { } prepared)
        {
            epoch.Locks.Add(prepared.Place, prepared.Record);
        }
    }

    protected override TransactResponse Failure(RequestError error) => new() { Error = error };

    /// <summary>Stops as soon as the effects are too large, before it builds more.</summary>
    /// <returns>False if the write is postponed or rejected.</returns>
    private bool TryEvaluateActions(Evaluation evaluation)
    {
        foreach (ItemWrite action in _actions)
        {
            evaluation.SwitchTable(action.Table, SchemaOf(action.Table.Table));
            action.Evaluate(evaluation);
            if (evaluation.IsPostponed)
            {
                return false;
            }

            if (evaluation.StagedBytes - evaluation.JournalBytes > evaluation.Sizes.TransactionBytes)
            {
                Refuse(ApiErrors.TransactionEffectsTooLarge);
                return false;
            }
        }

        return true;
    }

    /// <summary>An index group that is down, or a full disk, is no reason for a cancellation, because a retry can
    /// succeed.</summary>
    private static TransactResponse Rejection(TransactResponse evaluated)
    {
        evaluated.Verdict = TransactVerdict.Refused;
        return evaluated.Actions.Select(static action => action.Error)
            .FirstOrDefault(static error => (ErrorCode?)error?.Code is ErrorCode.IndexGroupDown or ErrorCode.DiskLow)
            is { } down
            ? new TransactResponse { Error = down }
            : evaluated;
    }

    /// <summary>Stages the records for this step of an attempt whose actions have all succeeded.</summary>
    /// <returns>False if the group has reached its limit of prepared transactions.</returns>
    private bool TryStageStep(Evaluation evaluation, TransactResponse response)
    {
        switch (_request.Step)
        {
            case TransactStep.Look:
                evaluation.Discard();
                return true;
            case TransactStep.Prepare:
                evaluation.Discard(); // the effects are computed at settlement, from the state at that time
                return TryPrepare(evaluation, response);
            default:
                if (response.Time == 0)
                {
                    response.DecidedAt = evaluation.CommitTime;
                    JournalRecords.NoteInexact(evaluation, response.DecidedAt, _request.Time);
                }

                evaluation.Ledger.Put(evaluation, _request.Token, new DecidedTransaction
                {
                    Digest = _request.Digest,
                    TryId = _request.TryId,
                    Time = response.Time,
                    DecidedAt = response.DecidedAt,
                    Table = Table.Table,
                    LowHash = _request.Actions.Min(static action => KeyCodec.HashOf(action.Key.Span)),
                    ItemBytes =
                    {
                        response.Actions.Select(static one => Math.Max(one.SizeBefore, one.SizeAfter)),
                        _request.OtherBytes,
                    },
                });
                return true;
        }
    }

    private bool TryPrepare(Evaluation evaluation, TransactResponse response)
    {
        if (evaluation.Locks.FindPlace() is not { } slot)
        {
            return false;
        }

        response.Time = evaluation.NextCommonTime(0);
        PreparedTransaction record = new()
        {
            TryId = _request.TryId,
            Token = _request.Token,
            DecidingHash = _request.DecidingHash,
            PreparedAt = response.Time,
            Since = _request.Since,
            Items = { _actions.Select(static action => action.ToPrepared()) },
        };
        _prepared = (slot, record);
        evaluation.Put(RecordKind.PreparedTransaction, LockTable.KeyOf(slot), record.ToByteArray());
        return true;
    }

    private TableSchema SchemaOf(uint table)
        => _schemas?.Find(table) ?? throw new InvariantBrokenException("a write is admitted when its tables are known");

    private TransactResponse ResponseToRetry(DecidedTransaction decided)
    {
        if (decided.Digest != _request.Digest)
        {
            return new TransactResponse { Verdict = TransactVerdict.Mismatch };
        }

        TransactResponse response = new()
        {
            Verdict = TransactVerdict.Repeated,
            DecidedTry = decided.TryId,
            Time = decided.Time,
            DecidedAt = decided.DecidedAt,
            AwaitsIndexes = _actions.Any(action => SchemaOf(action.Table.Table).WaitsForIndexes),
        };
        response.Actions.Add(
            decided.ItemBytes.Select(static bytes => new WriteResponse { SizeBefore = bytes, SizeAfter = bytes }));
        return response;
    }
}
