using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Tables;
using DynaCluster.Node.Indexes;
using DynaCluster.Node.Items;
using DynaCluster.Node.Recovery;
using DynaCluster.Node.Regions;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Splitting;
using DynaCluster.Node.Streams;
using DynaCluster.Node.Transactions;
using DynaCluster.Node.Vectors;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Groups;

/// <summary>A group's replica on this node: its log, state, sequencer and read path.</summary>
internal sealed class GroupReplica(ReplicaIdentity identity, GroupCore core)
{
    /// <summary>How long a leader keeps a watch request open while nothing changes.</summary>
    internal static readonly TimeSpan CacheWatchHold = TimeSpan.FromMilliseconds(250);

    /// <summary>How long an eventually consistent read waits for a write that its router has acknowledged, before it
    /// tries another replica. This is slightly longer than a commit notification takes.</summary>
    private static readonly TimeSpan s_followerWait = TimeSpan.FromMilliseconds(30);

    private readonly ReadHolds _holds = new(core.Time, core.Timing);

    private readonly Func<PartitionState, GetRequest, IGroupAnswer> _readItem =
        (state, request) => ItemRead.Read(state, core.Schemas.Find(request.Target.Table), request);

    private volatile Confirmation _confirmed = new(0, 0);

    public ReplicaIdentity Identity => identity;

    public uint Group => identity.Group;

    /// <summary>The dependencies that the replica's components share.</summary>
    public GroupCore Core => core;

    public IReplicatedLog Log => core.Log;

    public PartitionState State => core.State;

    public GroupSequencer Sequencer => core.Sequencer;

    /// <summary>Determines which parts of the change logs must be kept.</summary>
    public required ChangeRetention Retention { get; init; }

    /// <summary>Serves the replicators' requests while this replica is the leader.</summary>
    public required GroupReplication Regions { get; init; }

    public required GroupSplitter Splitter { get; init; }

    /// <summary>Its task runs only in the replicas of data groups.</summary>
    public required VectorCodeCache VectorCodes { get; init; }

    /// <summary>The node's memory for requests in progress.</summary>
    public required MemoryBudget Memory { get; init; }

    public ReplicaMeter Meter { get; } = new(core);

    public ReplicaCondition Condition { get; init; } = new();

    /// <summary>Cancelled when the replica begins to close, so that a long read leaves <see cref="Gate"/>.</summary>
    public CancellationTokenSource Closing { get; } = new();

    /// <summary>
    /// Deliver changes to the GSIs while this replica is the leader. Null before the replica starts, and for the
    /// catalog group.
    /// </summary>
    public GroupConsumers? Consumers { get; set; }

    /// <summary>Null while <see cref="Consumers"/> is.</summary>
    public IndexWaits? IndexWaits { get; set; }

    /// <summary>The replica's background tasks, in start order; empty before the replica starts.</summary>
    public IReadOnlyList<BackgroundTask> BackgroundTasks { get; set; } = [];

    /// <summary>Every caller that reads the state or submits a write must enter this gate first.</summary>
    public RequestGate Gate { get; } = new();

    /// <summary>Whether this replica is the only voter, so that no other replica can lead.</summary>
    public bool IsAlone => Log.Members.IsAlone(identity.Replica);

    /// <summary>
    /// Whether this replica is the leader and has applied its barrier, so that it serves writes and strongly consistent
    /// reads.
    /// </summary>
    public bool IsServing => Sequencer.Leadership is not null;

    /// <summary>A table's schema as the group has applied it, or null.</summary>
    public TableSchema? FindSchema(uint table) => core.Schemas.Find(table);

    /// <returns>Null if the replica is closing.</returns>
    public ReplicaLoad? MeasureLoad()
    {
        if (!Gate.TryEnter())
        {
            return null;
        }

        try
        {
            return Meter.Measure(BackgroundTasks.OfType<SpaceReclaimer>().FirstOrDefault());
        }
        finally
        {
            Gate.Exit();
        }
    }

    /// <summary>
    /// The read barrier. If it returns true, this replica has applied everything that was committed before the call.
    /// </summary>
    public ValueTask<bool> ConfirmAsync(CancellationToken token)
        => ConfirmAsync(Sequencer.Leadership, waitsForApply: true, token);

    /// <summary>Transfers leadership to the first other voter that accepts it.</summary>
    /// <returns>False if no voter accepted in time, or if this replica is not the leader.</returns>
    public async Task<bool> HandOverAsync(CancellationToken token)
    {
        foreach (ulong voter in Log.Members.Voters.Where(voter => voter != identity.Replica))
        {
            try
            {
                if (await Log.TransferLeadershipAsync(voter, token) is var outcome and not TransferOutcome.Failed)
                {
                    return outcome == TransferOutcome.Transferred;
                }
            }
            catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
            {
                return false;
            }
        }

        return false;
    }

    /// <summary>Dispatches a request to its handler. The token cancels only the wait, not the operation.</summary>
    public ValueTask<IGroupAnswer> AnswerAsync(IGroupRequest request, CancellationToken token) => request switch
    {
        WriteRequest write => WriteAsync(write, token),
        TransactRequest transaction => TransactAsync(transaction, token),
        TransactReadRequest read => TransactReadAsync(read, token),
        SettleRequest settle => SettleAsync(settle, token),
        OutcomeRequest outcome => AnswerAsync(Sequencer.SubmitAsync(new OutcomeWrite(outcome)).WaitAsync(token)),
        LocksRequest locks => AnswerAsync(Sequencer.SubmitAsync(new LocksRead(locks)).WaitAsync(token)),
        TokensRequest { Stored.Count: 0 } tokens => ReadTokensAsync(tokens, token),
        TokensRequest tokens => AnswerAsync(Sequencer.SubmitAsync(new TokensWrite(tokens)).WaitAsync(token)),
        GetRequest get => GetAsync(get, token),
        RangeRequest range => ReadRangeAsync(range, token),
        VectorSearchRequest search => SearchAsync(search, token),
        TableStatisticsRequest statistics => GetStatisticsAsync(statistics, token),
        ChangesRequest changes => ReadChangesAsync(changes, token),
        ShardsRequest shards => ListShardsAsync(shards),
        SchemaRequest schema => AnswerAsync(ChangeSchemaAsync(schema).WaitAsync(token)),
        IndexBatchRequest batch => AnswerAsync(IndexBatchWrite.SubmitAsync(Sequencer, batch).WaitAsync(token)),
        IndexWaitRequest wait => WaitForIndexesAsync(wait, token),
        BackfillRequest backfill => ReadAsync(backfill.Table, backfill, (_, query) => Report(query)),
        ReplicationRequest replication => AnswerAsync(Regions.AnswerAsync(replication, token).AsTask()),
        JournalRequest journal => AnswerAsync(GroupJournal.AnswerAsync(core, journal, token)),
        DiscardRequest discard => AnswerAsync(new ChangeDiscarder(this).DiscardAsync(discard, token)),
        RewindRequest rewind => AnswerAsync(Sequencer.SubmitAsync(new RewindWrite(rewind)).WaitAsync(token)),
        ItemPageRequest page => ReadPageAsync(page, token),
        WatchRequest watch => WatchAsync(watch, token),
        SplitRequest split => AnswerAsync(Splitter.AnswerAsync(split.Split).WaitAsync(token)),
        _ => throw new InvariantBrokenException("every kind of request has a handler"),
    };

    private static async ValueTask<IGroupAnswer> AnswerAsync<TAnswer>(Task<TAnswer> response)
        where TAnswer : IGroupAnswer
        => await response;

    private async ValueTask<IGroupAnswer> WriteAsync(WriteRequest request, CancellationToken token)
    {
        if (_holds.IsAny)
        {
            await _holds.WaitAsync([request], token);
        }

        WriteResponse response = await Sequencer.SubmitAsync(ItemWrite.Of(request)).WaitAsync(token);
        (response.AppliedIndex, response.AppliedTerm) = Sequencer.Acknowledged;
        if (response.AwaitsIndexes && IndexWaits is { } waits)
        {
            response.AwaitsIndexes = !await waits.TryWaitAsync([request.Key], token);
        }

        return response;
    }

    private async ValueTask<IGroupAnswer> WaitForIndexesAsync(IndexWaitRequest request, CancellationToken token)
        => IndexWaits is { } waits && await ConfirmAsync(token)
            ? await waits.AnswerAsync(request, token)
            : new IndexWaitResponse { Error = RequestErrors.NotApplied() };

    private async ValueTask<IGroupAnswer> TransactAsync(TransactRequest request, CancellationToken token)
    {
        // A two-phase commit's decision does not wait for read holds, because the reader may need the items that other
        // groups have locked for it.
        if (_holds.IsAny && (request.Step == TransactStep.Prepare || request.TryId.IsEmpty))
        {
            await _holds.WaitAsync(request.Actions, token);
        }

        TransactResponse response = await TransactWrite.SubmitAsync(core, request).WaitAsync(token);
        (response.AppliedIndex, response.AppliedTerm) = Sequencer.Acknowledged;
        return response;
    }

    private async ValueTask<IGroupAnswer> TransactReadAsync(TransactReadRequest request, CancellationToken token)
    {
        if (request.Release)
        {
            _holds.Release(request.Hold, request.Items);
            return new TransactReadResponse();
        }

        if (request.Hold != 0)
        {
            _holds.Take(request.Hold, request.Items);
        }

        return await Sequencer.SubmitAsync(new TransactRead(request)).WaitAsync(token);
    }

    private async ValueTask<IGroupAnswer> SettleAsync(SettleRequest request, CancellationToken token)
    {
        SettleResponse response = await SettleWrite.SubmitAsync(core, request).WaitAsync(token);
        (response.AppliedIndex, response.AppliedTerm) = Sequencer.Acknowledged;
        return response;
    }

    private Task<SchemaResponse> ChangeSchemaAsync(SchemaRequest request) => Sequencer.SubmitAsync(
        request.Dropped
            ? (GroupWrite<SchemaResponse>)new DropTableWrite(request.Table)
            : new SchemaWrite(request.Table));

    private BackfillResponse Report(BackfillRequest request) => IsServing && Consumers is { } consumers
        ? consumers.Report(request)
        : new BackfillResponse { Error = RequestErrors.NotApplied() };

    private async ValueTask<IGroupAnswer> GetAsync(GetRequest request, CancellationToken token)
        => await AdmitAsync(request, request.Target, token) is { } error
            ? new GetResponse { Error = error }
            : UnlessDropped(request, await ReadAsync(request.Target.Table, request, _readItem));

    private async ValueTask<IGroupAnswer> ReadRangeAsync(RangeRequest request, CancellationToken token)
    {
        if (await AdmitAsync(request, request.Target, token) is { } error)
        {
            return new RangeResponse { Error = error };
        }

        if (core.Schemas.Find(request.Target.Table) is not { } schema)
        {
            return UnlessDropped(request, new RangeResponse()); // the group has no items of the table yet
        }

        if (request is { Consistent: true, Index: >= GlobalIndexSchema.FirstId }
            && (schema.ConsistentSince == 0 || request.Target.SchemaVersion < schema.ConsistentSince))
        {
            return new RangeResponse { Error = RequestErrors.Refused(ApiErrors.ConsistentIndexRead) }; // hazard N3
        }

        IGroupAnswer page = await ReadAsync(schema.Id, request, (state, range) => RangeRead.Read(state, schema, range));
        if (page is RangeResponse { Rest: not null } first)
        {
            using MemoryShare waiting = new(Memory, isAdmitted: true);
            page = core.Reads.Large.IsFull(schema.Id) ? new RangeResponse { Error = RequestErrors.Busy() }
                : !waiting.TryTake(first.Items.Length)
                    ? new RangeResponse
                    {
                        Error = RequestErrors.Refused(ApiErrors.Throttled(new(ThrottleCause.Overload, schema.Id))),
                    }
                : await core.Reads.RunLargeAsync(schema.Id, () => RangeRead.Read(State, schema, request, first));
        }

        return UnlessDropped(request, page);
    }

    private async ValueTask<IGroupAnswer> SearchAsync(VectorSearchRequest request, CancellationToken token)
    {
        if (await AdmitAsync(request, request.Target, token) is { } error)
        {
            return new VectorSearchResponse { Error = error };
        }

        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(token, Closing.Token);
        return UnlessDropped(request, await VectorRead.RunAsync(core, VectorCodes, Memory, request, ending.Token));
    }

    /// <summary>A table that is deleted while a read waits for the disk would otherwise look empty.</summary>
    private IGroupAnswer UnlessDropped(IReplicaRead request, IGroupAnswer response)
        => request.Target is { } target && State.IsDropped(target.Table)
            ? request.Refused(RequestErrors.Refused(ApiErrors.ResourceMissing()))
            : response;

    private async ValueTask<IGroupAnswer> GetStatisticsAsync(TableStatisticsRequest request, CancellationToken token)
    {
        if (request.AcceptsStale && core.Schemas.Find(request.Target.Table) is { } known)
        {
            TableSchema?[] others = [.. request.OtherTables.Select(core.Schemas.Find)];
            return await ReadAsync(known.Id, request, (state, _) => StatisticsRead.Read(state, known, others));
        }

        return await AdmitAsync(request, request.Target, token) is { } error
            ? new TableStatisticsResponse { Error = error }
            : await ReadAsync(
                request.Target.Table,
                request,
                (state, _) => StatisticsRead.Read(state, core.Schemas.Find(request.Target.Table)));
    }

    /// <summary>
    /// Reads the changes of a table, which may have been dropped. A follower that does not know the shard, perhaps
    /// because it lags, leaves the request to another replica.
    /// </summary>
    private async ValueTask<IGroupAnswer> ReadChangesAsync(ChangesRequest request, CancellationToken token)
    {
        if (!await IsFreshAsync(request, request.LeastIndex, token))
        {
            return new ChangesResponse { Error = RequestErrors.NotApplied() };
        }

        IGroupAnswer response = await ReadAsync(request.Table, request, ChangesRead.Read);
        return response is ChangesResponse { NoShard: true } && !IsServing
            ? new ChangesResponse { Error = RequestErrors.NotApplied() }
            : response;
    }

    /// <summary>A replica that has not reached the job's first marker may lack changes that the job's part of the
    /// journal does not have either.</summary>
    private async ValueTask<IGroupAnswer> ReadPageAsync(ItemPageRequest request, CancellationToken token)
        => await IsFreshAsync(request, request.MarkerIndex, token)
            ? await ReadAsync(request.Table, request, ItemPageRead.Read)
            : new ItemPageResponse { Error = RequestErrors.NotApplied() };

    private async ValueTask<IGroupAnswer> ReadTokensAsync(TokensRequest request, CancellationToken token)
        => await ConfirmAsync(token)
            ? await ReadAsync(request.Table, request, (state, page) => TokensRead.Read(state, page, core.Clock))
            : new TokensResponse { Error = RequestErrors.NotApplied() };

    /// <summary>The read barrier keeps a deposed leader from reporting that nothing has changed (hazard D6).</summary>
    private async ValueTask<IGroupAnswer> WatchAsync(WatchRequest request, CancellationToken token)
    {
        if (IsServing && State.AppliedIndex == request.After)
        {
            await WaitForAsync(request.After + 1, CacheWatchHold, token);
        }

        if (!await ConfirmAsync(token))
        {
            return new WatchResponse { Error = RequestErrors.NotApplied() };
        }

        HashSet<uint> tags = [];
        (long through, bool isComplete) = State.Recent.Read(request.After > 0 ? request.After : -1, tags);
        return new WatchResponse { Through = through, Tags = { tags }, Reset = !isComplete };
    }

    private ValueTask<IGroupAnswer> ListShardsAsync(ShardsRequest request) => IsServing
        ? ReadAsync(request.Table, request, ShardsRead.Read)
        : new(new ShardsResponse { Error = RequestErrors.NotApplied() });

    /// <summary>Serves a read from the cache, or else on the read pool.</summary>
    private ValueTask<IGroupAnswer> ReadAsync<TRequest>(
        uint table, TRequest request, Func<PartitionState, TRequest, IGroupAnswer> read)
        where TRequest : IGroupRequest
        => core.Reads.TryCached(
            (State, request, read), static call => call.read(call.State, call.request), out IGroupAnswer response)
            is { } missed
            ? ReadFromDiskAsync(table, request, read, missed)
            : new ValueTask<IGroupAnswer>(response);

    private ValueTask<IGroupAnswer> ReadFromDiskAsync<TRequest>(
        uint table, TRequest request, Func<PartitionState, TRequest, IGroupAnswer> read,
        IReadOnlyList<StoredKey> missed)
        where TRequest : IGroupRequest
    {
        SocketThreads.WaitsForDisk = true;
        return core.Reads.IsFull(table)
            ? new ValueTask<IGroupAnswer>(request.Refused(RequestErrors.Busy()))
            : new ValueTask<IGroupAnswer>(core.Reads.RunOnDiskAsync(table, () => read(State, request), missed));
    }

    /// <summary>
    /// Checks whether this replica may serve a read. A strongly consistent read must pass the read barrier on a leader
    /// that has applied its barrier entry. An eventually consistent read needs a leader that was confirmed a short
    /// while ago, or an intact follower that has applied what the leader had committed then, so that no restarted,
    /// paused or partitioned replica returns old data. A single voter qualifies once it has caught up.
    /// </summary>
    private async ValueTask<RequestError?> AdmitAsync(IReplicaRead read, Target target, CancellationToken token)
    {
        if (read.Consistent)
        {
            if (!await ConfirmAsync(Sequencer.Leadership, waitsForApply: !Shows(read, Log.QuorumIndex), token))
            {
                return RequestErrors.NotApplied();
            }

            // After the barrier, this replica knows of every seal. A read ignores the schema's version (hazard G1).
            if (core.Schemas.Find(target.Table) is { IsClosed: true })
            {
                return RequestErrors.Refused(ApiErrors.NotOwner);
            }
        }
        else if (!await IsFreshAsync(read, read.LeastIndex, token))
        {
            return RequestErrors.NotApplied();
        }

        return State.IsDropped(target.Table) ? RequestErrors.Refused(ApiErrors.ResourceMissing()) : null;
    }

    /// <summary>Whether the read would return the same now as after a committed entry is applied.</summary>
    private bool Shows(IReplicaRead read, long index) => State.AppliedIndex >= index
        || !Log.MayAffect(new(index, index == read.LeastIndex ? read.LeastTerm : 0), read.IsAffectedBy);

    /// <param name="leadership">Read it before the index, which may lack an earlier leader's writes.</param>
    private async ValueTask<bool> ConfirmAsync(Leadership? leadership, bool waitsForApply, CancellationToken token)
    {
        try
        {
            return leadership is not null && await (waitsForApply
                ? Log.ConfirmLeadershipAsync(leadership, token)
                : Log.ConfirmTermAsync(leadership, token));
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return false; // the log was closed while the barrier waited for entries to be applied
        }
    }

    private async ValueTask<bool> IsFreshAsync(IReplicaRead read, long minIndex, CancellationToken token)
    {
        bool isFresh = IsAlone ? Sequencer.HasCaughtUp
            : !IsServing ? Log.IsFresh && !Condition.IsDamaged
            : core.Time.GetTimestamp() < _confirmed.Until || await RenewFreshnessAsync(token);
        minIndex = Math.Max(minIndex, _confirmed.Index);

        // A replica that waits for its disk leaves the read to another at once.
        return isFresh && (Shows(read, minIndex)
            || (!Log.IsDelayedByDisk(minIndex) && await WaitForAsync(minIndex, s_followerWait, token)));
    }

    private async ValueTask<bool> RenewFreshnessAsync(CancellationToken token)
    {
        long until = core.Time.GetTimestamp()
            + (long)(core.Timing.Scale(Limits.FollowerLagMax).TotalSeconds * core.Time.TimestampFrequency);
        (Leadership? leadership, long index) = (Sequencer.Leadership, Log.QuorumIndex);
        if (!await ConfirmAsync(leadership, waitsForApply: false, token))
        {
            return false;
        }

        _confirmed = new Confirmation(index, until);
        return true;
    }

    /// <returns>False if the index was not applied in time.</returns>
    private async ValueTask<bool> WaitForAsync(long index, TimeSpan timeout, CancellationToken token)
    {
        using CancellationTokenSource deadline = new(timeout, core.Time);
        using CancellationTokenSource linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, token);
        try
        {
            await Log.WaitForAppliedAsync(index, linked.Token);
            return true;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>Until a timestamp, this leader may serve eventually consistent reads that show an index.</summary>
    private sealed record Confirmation(long Index, long Until);
}
