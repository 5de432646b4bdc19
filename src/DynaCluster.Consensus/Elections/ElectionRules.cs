using DynaCluster.Consensus.Logs;
using DynaCluster.Consensus.Replication;
using DynaCluster.Model.Flows;

namespace DynaCluster.Consensus.Elections;

/// <summary>What a replica does when its election timeout ends.</summary>
public enum Candidacy
{
    Wait,
    AskForPreVotes,

    /// <summary>The leader has requested the election, so it needs no pre-vote.</summary>
    Stand,
}

/// <summary>
/// Decides when one replica stands for election, declines, steps down or transfers its leadership, and when its engine
/// has failed. The Raft engine, real or simulated, keeps the roles, votes and timers, and reports each tick and message
/// here. Whether the node as a whole should lead comes from <see cref="ILeaderFitness"/>. Thread-safe.
/// </summary>
public sealed class ElectionRules(
    GroupLog log, ReplicatedState state, ILeaderFitness fitness, ElectionTiming timing, TimeProvider time)
{
    private readonly Lock _gate = new();
    private (long Term, long At) _request;
    private long _leaderSeenAt = time.GetTimestamp();
    private long _activeAt = time.GetTimestamp();
    private volatile Task _leaderDisconnected = Task.CompletedTask;
    private int _isTransferring;

    public ElectionTiming Timing => timing;

    public required ElectionPace Pace { get; init; }

    /// <summary>False if a leader's state is stalled. A transfer would wait for that state, so the engine is stopped
    /// instead, and the other voters elect a leader (hazard E12).</summary>
    public bool KeepsEngine => !log.IsStalled || IsAlone;

    private ulong Replica => log.Identity.Replica;

    private bool IsAlone => log.Members.IsAlone(Replica);

    private bool IsVoter => log.Members.Voters.Contains(Replica);

    private bool MustStepDown => fitness.MustStepDown(log.Members);

    private bool MayLead => fitness.MayLead && !MustStepDown && !log.IsStalled && !state.IsDamaged;

    /// <summary>A follower has accepted a message from its leader.</summary>
    /// <param name="disconnected">Completes when the connection of a heartbeat ends; null for other messages.</param>
    public void OnLeaderHeard(Task? disconnected)
    {
        Note(ref _activeAt);
        Note(ref _leaderSeenAt);
        _leaderDisconnected = disconnected ?? _leaderDisconnected;
        Pace.OnLeaderSeen();
    }

    /// <summary>The engine has heard no leader for an election timeout.</summary>
    public Candidacy OnElectionTimeout(long term)
    {
        Note(ref _activeAt);
        TimeSpan withoutLeader = time.GetElapsedTime(Volatile.Read(ref _leaderSeenAt));

        // A replica that declines leadership leaves the first elections to the others.
        bool defers = !IsVoter || MustStepDown || (!MayLead && withoutLeader < timing.Deference);
        lock (_gate)
        {
            if (!defers && _request.Term == term + 1 && time.GetElapsedTime(_request.At) < timing.Answer)
            {
                return Candidacy.Stand;
            }

            _request = default;
        }

        bool mayBePaused = withoutLeader < timing.PauseMax && !_leaderDisconnected.IsCompleted;
        return defers || mayBePaused || !Pace.MayBegin ? Candidacy.Wait : Candidacy.AskForPreVotes;
    }

    /// <summary>The engine is about to request votes in a term.</summary>
    /// <returns>Whether the previous leader has requested that. The voters then ignore that it is alive.</returns>
    public bool OnCandidacy(long term)
    {
        lock (_gate)
        {
            (long requested, _request) = (_request.Term, default);
            return requested == term;
        }
    }

    /// <summary>A leader is about to send a heartbeat.</summary>
    /// <returns>False if it must step down instead.</returns>
    public bool OnHeartbeatDue()
    {
        Note(ref _activeAt);
        return !MustStepDown;
    }

    /// <summary>A follower has accepted this leader's heartbeat.</summary>
    public void OnHeartbeatAccepted()
    {
        Note(ref _leaderSeenAt);
        Pace.OnLeaderSeen();
    }

    /// <summary>Whether to take over from the leader. If so, the caller responds and calls <see cref="StandAsync"/>.
    /// </summary>
    public bool AcceptsTransfer(long term, LogPosition last) => MayLead && term == log.Term && last == log.Last;

    /// <summary>Whether an engine that does not lead is healthy. A single voter's engine should always lead, and any
    /// other voter's should hear heartbeats or request votes. One that waits for the disk to store a term is not at
    /// fault, and a new engine would wait too.</summary>
    /// <param name="syncWait">How long the log's current sync has waited.</param>
    public bool IsHealthyNonLeader(bool isEngineIntact, TimeSpan syncWait) => !IsAlone && (syncWait > timing.Answer
        || (isEngineIntact && (!IsVoter || Pace.WasBusyWithin(timing.Patience)
            || time.GetElapsedTime(Volatile.Read(ref _activeAt)) < timing.Patience)));

    /// <summary>Starts an election now, without a pre-vote.</summary>
    /// <param name="term">The leader's term. The request applies only to the next term, because the leader at the time
    /// of any later election has not asked for it.</param>
    public Task StandAsync(IElectionEngine engine, long term)
    {
        log.ReleasePromise(term);
        lock (_gate)
        {
            _request = (term + 1, time.GetTimestamp());
        }

        return engine.ExpireTimeoutAsync();
    }

    /// <inheritdoc cref="IReplicatedLog.HastenFirstElectionAsync"/>
    public async Task HastenFirstElectionAsync(IElectionEngine engine, bool campaigns, CancellationToken token)
    {
        log.NoteFirstRun();
        (long term, long begun) = (log.Start.Term, time.GetTimestamp());
        ulong[] others = [.. log.Members.Voters.Where(voter => voter != Replica)];
        while (campaigns && log.Term == term && time.GetElapsedTime(begun) < timing.Watch)
        {
            bool[] reached = await Task.WhenAll(others.Select(async voter => await engine.ReachesAsync(voter, token)));
            if (2 * reached.Count(static one => one) >= others.Length && log.Term == term)
            {
                await StandAsync(engine, term);
                return;
            }

            await Task.Delay(ElectionTiming.RoundEnd, time, token);
        }
    }

    /// <summary>Transfers the leadership of the replicator's term. The leader appends until the target has nearly
    /// caught up, then pauses so that the target gets the whole log, and asks it to stand for election.</summary>
    public async ValueTask<TransferOutcome> TransferAsync(
        IElectionEngine engine, Replicator replicator, ulong target, CancellationToken token)
    {
        if (target == Replica || !log.Members.Voters.Contains(target))
        {
            return TransferOutcome.NotAVoter;
        }

        if (Interlocked.Exchange(ref _isTransferring, 1) == 1)
        {
            return TransferOutcome.Failed; // another transfer is in progress
        }

        using var ending = CancellationTokenSource.CreateLinkedTokenSource(token);
        token = ending.Token;
        try
        {
            await replicator.WaitForAcknowledgedAsync(target, log.LastIndex, token)
                .WaitAsync(timing.Patience, time, token);
            Task<ulong> successor = engine.PauseLeadershipAsync(replicator.Term);
            LogPosition last = log.Last;
            await replicator.WaitForAcknowledgedAsync(target, last.Index, token)
                .WaitAsync(timing.Election, time, token);
            await log.WaitForAppliedAsync(last.Index, token).AsTask().WaitAsync(timing.Election, time, token);
            return !await engine.AskToStandAsync(target, replicator.Term, last, token)
                ? TransferOutcome.Failed
                : await successor.WaitAsync(timing.Patience, time, token) == target ? TransferOutcome.Transferred
                : TransferOutcome.NotLeading;
        }
        catch (TimeoutException)
        {
            return TransferOutcome.Failed;
        }
        finally
        {
            await ending.CancelOnContextAsync();
            engine.ResumeLeadership();
            Volatile.Write(ref _isTransferring, 0);
        }
    }

    private void Note(ref long timestamp) => Volatile.Write(ref timestamp, time.GetTimestamp());
}
