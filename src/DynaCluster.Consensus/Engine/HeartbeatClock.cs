namespace DynaCluster.Consensus.Engine;

/// <summary>
/// Starts the heartbeats of all of a node's leaders together, so that they share their messages and thread switches.
/// Each group still has its own frames, and waits for no other (hazard L11). The timer runs only while the clock has
/// listeners. Thread-safe.
/// </summary>
internal sealed class HeartbeatClock(TimeSpan period, TimeProvider time)
{
    private readonly Lock _gate = new();
    private volatile Action? _listeners;
    private ITimer? _timer;

    /// <summary>A listener must neither block nor throw.</summary>
    public event Action Tick
    {
        add
        {
            lock (_gate)
            {
                _listeners += value;
                _timer ??= time.CreateTimer(_ => _listeners?.Invoke(), null, period, period);
            }
        }

        remove
        {
            lock (_gate)
            {
                if ((_listeners -= value) is null)
                {
                    _timer?.Dispose();
                    _timer = null;
                }
            }
        }
    }
}
