namespace DynaCluster.Model.Time;

/// <summary>
/// The pauses of tasks that poll for as long as a node runs. Waking a thread costs more than most polls, so on a node's
/// real clock all pauses end on a common grid. Timeouts must not use them, because a pause may be shortened.
/// </summary>
public static class Polls
{
    private const int GridMilliseconds = 200;

    /// <summary>Waits for about this long: on the real clock, up to 100 ms less or more.</summary>
    public static Task PauseAsync(this TimeProvider time, TimeSpan pause, CancellationToken token)
        => Task.Delay(time.AlignPause(pause), time, token);

    /// <summary>The same pause, as the due time of a periodic timer.</summary>
    public static TimeSpan AlignPause(this TimeProvider time, TimeSpan pause)
#pragma warning disable RS0030 // the system's timers count in these ticks, and a simulated clock is not aligned
        => time is BootTime ? Align(pause, Environment.TickCount64) : pause;
#pragma warning restore RS0030

    /// <param name="now">In milliseconds.</param>
    public static TimeSpan Align(TimeSpan pause, long now)
    {
        long end = now + (long)pause.TotalMilliseconds + (GridMilliseconds / 2);
        return pause.TotalMilliseconds < GridMilliseconds
            ? pause
            : TimeSpan.FromMilliseconds(end - (end % GridMilliseconds) - now);
    }
}
