using DynaCluster.Model.Files;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;

namespace DynaCluster.Storage.Engines;

/// <summary>Keeps the pace of compactions and the stores' limits of open files up to date.</summary>
/// <param name="activity">A number that grows with each request or log entry that the node handles.</param>
public sealed class StoreTuner(RocksResources resources, Func<long> activity, StoreTunerParts parts)
    : BackgroundTask(parts.Failed)
{
    internal static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>The stores are measured in one of this many rounds.</summary>
    internal const int RoundsPerMeasurement = 5;

    /// <summary>The activity in one round from which a node serves clients. Journal markers and health checks stay
    /// below it.</summary>
    internal const int BusyActivity = 10;

    private long _activity = activity();
    private CompactionDebt _debt;
    private long _round;
    private long _busyUntilRound;

    protected override async Task ActAsync()
    {
        await parts.Time.PauseAsync(Pause, Stopping);
        await TuneAsync();
    }

    internal async Task TuneAsync()
    {
        if (_round % RoundsPerMeasurement == 0 || resources.Pace.IsLimited)
        {
            _ = parts.DiskReads.RunAsync(0, resources.Pace.Nudge); // it never fails, and may need the next one to end
        }

        if (_round++ % RoundsPerMeasurement == 0)
        {
            // This takes locks that a compaction may hold.
            _debt = await parts.DiskReads.RunAsync(0, () =>
            {
                CompactionDebt debt = resources.Stores.Measure();
                resources.Stores.DivideDescriptors();
                return debt;
            });
        }

        (long before, _activity) = (_activity, activity());
        _busyUntilRound = _activity - before >= BusyActivity ? _round + RoundsPerMeasurement : _busyUntilRound;
        resources.Pace.PaceCompactions(_round < _busyUntilRound && !parts.Space.IsNearlyFull ? _debt : null);
    }
}

public sealed record StoreTunerParts(
    FreeSpace Space, ReadScheduler DiskReads, TimeProvider Time, Action<Exception> Failed);
