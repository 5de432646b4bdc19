namespace DynaCluster.Cli.Bench;

/// <summary>
/// Hands the scheduled times of one endpoint's operations to its connections. Only a few free connections wait for a
/// time, and the others are parked until the server falls behind. If all took turns, every request would meet cold
/// caches in the generator and in the server, which multiplies the p99 on shared cores. Thread-safe.
/// </summary>
/// <param name="endpoint">Operation N of the step goes to the endpoint N modulo their number.</param>
internal sealed class EndpointSchedule(double rate, int endpoint, int endpoints)
{
    /// <summary>With this many waiting, a connection that becomes free is parked.</summary>
    private const int WaitingMax = 8;

    /// <summary>With fewer waiting, a parked connection is woken, which leaves it time to get ready.</summary>
    private const int WaitingMin = 3;

    /// <summary>A parked connection is used after one to two times this long, so that the server does not close it as
    /// idle.</summary>
    private const int ParkedMilliseconds = 10_000;

    private readonly Lock _gate = new();
    private readonly List<ManualResetEventSlim> _parked = [];
    private int _waiting;
    private long _taken;

    /// <summary>The operations that have been handed out.</summary>
    public long Taken => Volatile.Read(ref _taken);

    /// <summary>The seconds from the start of the step at which one of this endpoint's operations is due.</summary>
    public double DueOf(long number) => ((number * endpoints) + endpoint) / rate;

    /// <summary>The number of this endpoint's operations that are due before a time.</summary>
    public long CountBefore(double seconds)
    {
        long count = Math.Max(0, (long)(seconds * rate / endpoints) - 2);
        while (DueOf(count) < seconds)
        {
            count++;
        }

        return count;
    }

    /// <summary>Returns the time of the next operation. Call <see cref="EndWait"/> when that time has come.</summary>
    /// <param name="wakeUp">The caller's own.</param>
    public double Take(ManualResetEventSlim wakeUp, CancellationToken token)
    {
        int stagger;
        lock (_gate)
        {
            if (_waiting < WaitingMax)
            {
                _waiting++;
                return DueOf(_taken++);
            }

            wakeUp.Reset();
            _parked.Add(wakeUp);
            stagger = 37 * _parked.Count % ParkedMilliseconds; // threads that wake up together would delay requests
        }

        bool isWoken = wakeUp.Wait(ParkedMilliseconds + stagger, token);
        lock (_gate)
        {
            _waiting += !isWoken && _parked.Remove(wakeUp) ? 1 : 0; // EndWait counts those that it wakes
            return DueOf(_taken++);
        }
    }

    public void EndWait()
    {
        lock (_gate)
        {
            if (--_waiting < WaitingMin && _parked is [.., var latest])
            {
                _parked.RemoveAt(_parked.Count - 1);
                _waiting++;
                latest.Set();
            }
        }
    }
}
