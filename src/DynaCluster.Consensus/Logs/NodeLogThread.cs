namespace DynaCluster.Consensus.Logs;

/// <summary>Runs a node log's commit loop on a dedicated thread, which sleeps while nothing is pending. It records the
/// log's end when the log becomes idle, and from time to time under load.</summary>
public sealed class NodeLogThread : IDisposable
{
    private static readonly TimeSpan s_idleTime = TimeSpan.FromMilliseconds(500);

    /// <summary>Recording the end delays commits by one sync, so a busy log does it rarely.</summary>
    private static readonly TimeSpan s_busyTime = TimeSpan.FromSeconds(30);

    private readonly object _gate = new();
    private readonly NodeLog _log;
    private readonly Thread _thread;
    private bool _ending;
    private bool _woken;

    public NodeLogThread(NodeLog log)
    {
        _log = log;
        _thread = new Thread(Run) { IsBackground = true, Name = "node log" };
        _thread.Start();
        log.Drive(Wake);
    }

    /// <summary>Commits everything that is still queued, then ends the thread.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _ending = true;
            Monitor.Pulse(_gate);
        }

        _thread.Join();
    }

    private void Wake()
    {
        lock (_gate)
        {
            _woken = true;
            Monitor.Pulse(_gate);
        }
    }

    private void Run()
    {
        long recordedAt = _log.Time.GetTimestamp();
        for (bool isRecorded = false, ending = false; !ending;)
        {
            bool isIdle = !Sleep(isRecorded ? Timeout.InfiniteTimeSpan : s_idleTime, out ending);
            while (CommitOnce())
            {
            }

            isRecorded = isIdle || ending || _log.Time.GetElapsedTime(recordedAt) > s_busyTime;
            if (isRecorded)
            {
                _log.Store.RecordEnd();
                recordedAt = _log.Time.GetTimestamp();
            }
        }
    }

    /// <returns>False if the time has passed without any work.</returns>
    private bool Sleep(TimeSpan time, out bool ending)
    {
        lock (_gate)
        {
            while (!_woken && !_ending && Monitor.Wait(_gate, time))
            {
            }

            (bool wasWoken, ending, _woken) = (_woken, _ending, false);
            return wasWoken;
        }
    }

    private bool CommitOnce()
    {
        ValueTask<bool> commit = _log.CommitOnceAsync();
        return commit.IsCompleted ? commit.GetAwaiter().GetResult() : commit.AsTask().GetAwaiter().GetResult();
    }
}
