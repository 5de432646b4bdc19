using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Engine;

namespace DynaCluster.Consensus;

/// <summary>Tracks leadership and monitors the Raft engine's progress.</summary>
public sealed partial class RaftGroup
{
    private CancellationTokenSource? _leadershipCancellation;
    private volatile LeaderHint _leader = new(0, 0);
    private volatile Leadership? _leadership;
    private TaskCompletionSource<Leadership> _nextLeadership = NewLeadershipSource();

    public ValueTask<Leadership> WaitForLeadershipAsync(CancellationToken token)
    {
        lock (_gate)
        {
            return _leadership is { } current
                ? ValueTask.FromResult(current)
                : new ValueTask<Leadership>(_nextLeadership.Task.WaitAsync(token));
        }
    }

    private static TaskCompletionSource<Leadership> NewLeadershipSource()
        => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private bool Holds(Leadership leadership)
        => ReferenceEquals(_leadership, leadership) && !leadership.Lost.IsCancellationRequested;

    private async Task<EngineRun> StartEngineAsync(CancellationToken token)
    {
        if (Log.Members.IsAlone(_identity.Replica))
        {
            // A single voter leads immediately in the current term. Without a new term, (index, term) could identify
            // two different entries.
            await Log.IncrementTermAsync(_identity.Replica).AsTask().WaitAsync(token);
        }

        var parts = new EngineParts
        {
            Log = Log,
            Links = _node.Links,
            Time = _node.Time,
            Events = _node.Events,
            Rules = new ElectionRules(Log, _state, _node.Fitness, _timing, _node.Time)
            {
                Pace = _pace ??= new ElectionPace(Log, _node.Elections, _timing, _node.Time),
            },
            Fitness = _node.Fitness,
            Heartbeats = _node.Heartbeats,
            Folder = EngineFolder,
        };
        return _engine = await EngineRun.StartAsync(parts, token);
    }

    private async Task RunAsync(EngineRun engine)
    {
        Task drained = Task.CompletedTask;
        try
        {
            while (true)
            {
                await LeadAsync(engine);
                engine.Retire();
                LoseLeadership(engine);
                drained = Task.WhenAll(drained, engine.DrainAsync());
                await engine.DisposeAsync();
                await Task.Delay(_timing.Watch, _node.Time, _stopping.Token);
                engine = await StartEngineAsync(_stopping.Token);
                RestartCount++;
            }
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
        }
        catch (Exception e)
        {
            _node.Log.Stop(
                $"group {Group} could not restart its Raft engine. Check the device, then restart the node", e);
        }

        await drained; // the log closes next
    }

    /// <summary>
    /// Takes up leadership whenever the engine wins it. Returns when the engine must be replaced or the group stops.
    /// </summary>
    private async Task LeadAsync(EngineRun engine)
    {
        try
        {
            bool alive = true;
            while (alive)
            {
                CancellationToken lost = await WaitForEngineAsync(engine);
                GainLeadership(engine, lost);
                alive = await LossCallback.RunAsync(() => WatchAsync(engine, lost), () => LoseLeadership(engine), lost);
            }
        }
        catch (Exception)
        {
            // Either the group is stopping or the engine has failed. In both cases, this engine is finished.
        }
    }

    /// <returns>True if the leadership has ended. False if the engine must be replaced, because it did not finish a
    /// round in time or the state is stalled.</returns>
    private async Task<bool> WatchAsync(EngineRun engine, CancellationToken lost)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(lost, _stopping.Token);
        while (engine.Rules.KeepsEngine && await engine.FinishesRoundAsync())
        {
            try
            {
                await Task.Delay(_timing.Watch, _node.Time, ending.Token);
                CollectorMode.Restore();
            }
            catch (OperationCanceledException) when (!_stopping.IsCancellationRequested)
            {
                return true;
            }
        }

        return lost.IsCancellationRequested;
    }

    /// <exception cref="TimeoutException">The engine neither leads, nor follows, nor stands for election.</exception>
    private async Task<CancellationToken> WaitForEngineAsync(EngineRun engine)
    {
        Task<CancellationToken> leading = engine.WaitForLeadershipAsync(_stopping.Token);
        while (true)
        {
            long applied = Log.AppliedIndex;
            try
            {
                return await leading.WaitAsync(_timing.Patience, _node.Time, _stopping.Token);
            }
            catch (TimeoutException) when (
                engine.Rules.IsHealthyNonLeader(engine.Cluster.IsIntact, _node.Log.CommitAge)
                || Log.AppliedIndex > applied)
            {
                CollectorMode.Restore(); // the engine is a follower, or a long log is still being applied
            }
        }
    }

    private void GainLeadership(EngineRun engine, CancellationToken lost)
    {
        lock (_gate)
        {
            if (_leadership is not null || lost.IsCancellationRequested || engine.IsRetired)
            {
                return;
            }

            long term = engine.LedTerm;
            Log.BeginLeadership(term);
            RecordLeader(_identity.Replica, term);
            _engineLost = lost;
            _leadershipCancellation = new CancellationTokenSource();
            _leadership = new Leadership(term, _leadershipCancellation.Token);
            _nextLeadership.TrySetResult(_leadership);
        }
    }

    private void LoseLeadership(EngineRun engine)
    {
        engine.StopReplication();
        RevokeLeadership();
    }

    /// <summary>Ends the leadership. It stops being handed out before its current holders are notified.</summary>
    /// <param name="term">If given, a leadership of any other term continues.</param>
    private void RevokeLeadership(long? term = null)
    {
        CancellationTokenSource? cancellation;
        lock (_gate)
        {
            if (term is not null && term != _leadership?.Term)
            {
                return; // a transfer has outlasted its term, and perhaps its engine
            }

            Log.EndLeadership();
            cancellation = _leadershipCancellation;
            _leadershipCancellation = null;
            _leadership = null;
            if (_nextLeadership.Task.IsCompleted)
            {
                _nextLeadership = NewLeadershipSource();
            }
        }

        cancellation?.Cancel();
    }

    private void RecordLeader(ulong replica, long term)
    {
        LeaderHint? before = null;
        lock (_gate)
        {
            if (term > _leader.Term || (term == _leader.Term && replica != _leader.Replica))
            {
                before = _leader;
                _leader = new LeaderHint(term, replica);
            }
        }

        before?.Replace(replica);
    }
}
