using System.Runtime.CompilerServices;
using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Faults;
using DynaCluster.Consensus.Frames;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Replication;

namespace DynaCluster.Consensus.Engine;

/// <summary>One run of the Raft engine over a group's log, including replication for the terms that it wins.</summary>
internal sealed class EngineRun : IAsyncDisposable
{
    private readonly EngineCluster _cluster;
    private readonly Lock _gate = new();
    private readonly EngineLog _log;
    private readonly EngineParts _parts;
    private readonly List<Replicator> _replicators = [];
    private Task? _ending;
    private volatile bool _isRetired;
    private long _roundEndedAt;

    private EngineRun(EngineParts parts)
    {
        _parts = parts;
        _log = new EngineLog(parts.Log, parts.Folder)
        {
            Elected = BeginTerm,
            Standing = () => _cluster?.ExtendTimeout(),
            ReadingLastIndex = () => _cluster?.EndExtension(),
        };
        _cluster = new EngineCluster(parts) { AuditTrail = _log };
    }

    public EngineCluster Cluster => _cluster;

    public ElectionRules Rules => _parts.Rules;

    /// <summary>True once the engine is about to stop. Frames reach it until its successor has started.</summary>
    public bool IsRetired => _isRetired;

    /// <summary>The last term that this engine won, or 0 if it has won none.</summary>
    public long LedTerm => Replicator?.Term ?? 0;

    /// <summary>The replicator for <see cref="LedTerm"/>.</summary>
    public Replicator? Replicator
    {
        get
        {
            lock (_gate)
            {
                return _replicators.Count > 0 ? _replicators[^1] : null;
            }
        }
    }

    public static async Task<EngineRun> StartAsync(EngineParts parts, CancellationToken token)
    {
        CollectorMode.Restore();
        var engine = new EngineRun(parts);
        try
        {
            if (parts.Log.Members.IsAlone(parts.Replica))
            {
                parts.Log.BeginLeadership(parts.Log.Term); // it leads from the start, without an election
                engine.Replicate(parts.Log.Term);
            }

            await engine._cluster.StartAsync(token);
            parts.Heartbeats.Tick += engine.Beat;
            return engine;
        }
        catch
        {
            await Task.WhenAll(engine.DrainAsync(), engine.DisposeAsync().AsTask());
            throw;
        }
    }

    /// <returns>A token that is cancelled when the leadership ends.</returns>
    public Task<CancellationToken> WaitForLeadershipAsync(CancellationToken token)
        => _cluster.WaitForLeadershipAsync(token);

    /// <summary>
    /// Checks that the leading engine has just completed a heartbeat round or completes a new one, and that replication
    /// is still running. The engine's loop can die without the engine noticing.
    /// </summary>
    public async Task<bool> FinishesRoundAsync()
    {
        try
        {
            long endedAt = Interlocked.Exchange(ref _roundEndedAt, 0);
            if (endedAt == 0 || _parts.Time.GetElapsedTime(endedAt) > _parts.Timing.Answer)
            {
                await _cluster.ForceReplicationAsync().AsTask().WaitAsync(_parts.Timing.TwoRounds, _parts.Time);
            }

            return Replicator is { IsStopped: false };
        }
        catch (Exception)
        {
            return false; // any failure means that the round did not complete
        }
    }

    /// <summary>Notifies the replicator that the leader's log has grown.</summary>
    public void Wake() => Replicator?.Wake();

    /// <summary>Stops replication when the leadership ends, even if the term has not changed.</summary>
    public void StopReplication() => Replicator?.Stop();

    /// <summary>Keeps the engine from leading again. Its stop takes time.</summary>
    public void Retire() => _isRetired = true;

    /// <summary>
    /// Ends replication for good, and completes when no replicator uses the log. Only closing the log should wait for
    /// this, because a replicator may be reading the disk. Never faults.
    /// </summary>
    public async Task DrainAsync()
    {
        Replicator[] replicators;
        lock (_gate)
        {
            _isRetired = true;
            replicators = [.. _replicators];
        }

        foreach (Replicator replicator in replicators)
        {
            try
            {
                await replicator.DisposeAsync();
            }
            catch (Exception)
            {
                // The replicator has reported this fault, which is why the engine is being replaced.
            }
        }
    }

    /// <summary>Stops the engine. If it does not stop in time, it is detached from the log and abandoned.</summary>
    public ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            return new ValueTask(_ending ??= EndAsync());
        }
    }

    private void Beat()
    {
        if (Replicator is { IsStopped: false } && !_parts.Log.Members.IsAlone(_parts.Replica))
        {
            _ = BeatAsync();
        }
    }

    /// <summary>Never faults. It ends with the round or with the engine.</summary>
    private async Task BeatAsync()
    {
        try
        {
            await _cluster.ForceReplicationAsync();
            Volatile.Write(ref _roundEndedAt, _parts.Time.GetTimestamp());
        }
        catch (Exception)
        {
            // The leadership has ended, or the next check finds that the engine has failed.
        }
    }

    private async Task EndAsync()
    {
        _parts.Heartbeats.Tick -= Beat;
        Retire();
        StopReplication();
        try
        {
            await _cluster.StopAsync(CancellationToken.None).WaitAsync(_parts.Timing.Patience, _parts.Time);
            _cluster.Dispose();
        }
        catch (TimeoutException)
        {
        }
        finally
        {
            _log.Detach();
        }

        await _log.DisposeAsync();
    }

    /// <summary>
    /// Appends the first entry of a term and starts replication, provided that a <see cref="VoteRound"/> won the term
    /// and this replica is still a voter.
    /// </summary>
    private LogPosition? BeginTerm(long term)
    {
        bool isWon = _cluster.WonTerm == term && _parts.Log.Members.Voters.Contains(_parts.Replica);
        if (isWon)
        {
            FailPoints.Reach(FailPoint.ElectedBeforeFirstEntry);
        }

        LogPosition? position = isWon ? _parts.Log.TryAppendEmpty(term) : null;
        if (position is not null)
        {
            Replicate(term);
        }

        return position;
    }

    private void Replicate(long term)
    {
        FollowerPause pause = new(_parts.Log, SendAsync, _parts.Fitness.PausesFollower, _parts.Time);
        var replicator = new Replicator(_parts.Log, term, pause.SendAsync, _parts.Time)
        {
            Failed = fault => _parts.Events.LogReplicationFailed(fault, _parts.Log.Identity.Group, term),
            LostEntries = replica => _parts.Events.FollowerLostEntries(_parts.Log.Identity.Group, replica),
        };
        lock (_gate)
        {
            if (_isRetired)
            {
                return;
            }

            Replicator?.Stop();
            _replicators.RemoveAll(r => r.Running.IsCompletedSuccessfully);
            _replicators.Add(replicator);
            replicator.Start();
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<EntriesAnswer?> SendAsync(
        ulong replica, EntriesRequest request, CancellationToken token)
    {
        if (request.IsNotice)
        {
            _parts.Links.Notify(_parts.RouteTo(replica), FrameKind.AppendEntries, request);
            return null;
        }

        using PeerReply reply = await _parts.Links.CallAsync(
            _parts.RouteTo(replica), FrameKind.AppendEntries, request, _parts.Timing.EntriesAnswer, token);
        return reply.Outcome == CallOutcome.Answered ? EntriesAnswer.Decode(reply.Body.Span) : null;
    }
}
