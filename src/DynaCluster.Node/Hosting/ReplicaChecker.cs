using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Hosting;

/// <summary>Verifies the checksums of this node's stores, one at a time: each once per interval, and a suspected one at
/// once. Damage that it finds is recorded like that of any other read.</summary>
internal sealed class ReplicaChecker(ReplicaComposer composer) : BackgroundTask(composer.Parts.Failed)
{
    private const long BytesPerSecondMin = 16 * 1024 * 1024;

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    /// <summary>A short-lived server saves no schedule.</summary>
    private static readonly TimeSpan s_schedulingDelay = TimeSpan.FromMinutes(1);

    private readonly Random _random = composer.Parts.Random.Fork();
    private readonly long _startedAt = composer.Parts.Time.GetTimestamp();

    private NodeParts Parts => composer.Parts;

    private long NowMs => Parts.Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Whether an interval has passed. A time that a wrong clock has put far into the future counts too.
    /// </summary>
    public static bool IsDue(long lastMs, long nowMs, TimeSpan interval)
        => interval > TimeSpan.Zero && lastMs != 0 && Math.Abs(nowMs - lastMs) >= interval.TotalMilliseconds;

    /// <summary>The rate at which a node's checks read: enough to verify its stores in half of the interval, which
    /// leaves time for the comparisons.</summary>
    public static long BytesPerSecond(long storedBytes, TimeSpan interval)
    {
        TimeSpan available = interval == TimeSpan.Zero ? Limits.CheckInterval : interval;
        return Math.Max(BytesPerSecondMin, (long)(2 * storedBytes / Math.Max(available.TotalSeconds, 3600)));
    }

    protected override async Task ActAsync()
    {
        await Parts.Time.PauseAsync(s_pause, Stopping);
        foreach (GroupReplica replica in composer.Replicas.All)
        {
            ReplicaCondition condition = replica.Condition;
            Schedule(condition);

            // A verification flushes the store, and keeps its files while it runs.
            if ((condition.IsSuspected || IsDue(condition.Checks.VerifiedAtMs, NowMs, Parts.Groups.CheckInterval))
                && !Parts.Cluster.Disks.Own.IsNearlyFull && replica.Gate.TryEnter())
            {
                try
                {
                    await VerifyAsync(replica);
                }
                finally
                {
                    replica.Gate.Exit();
                }
            }
        }
    }

    /// <summary>The first checks of a store come at random times, so that the stores take turns.</summary>
    private void Schedule(ReplicaCondition condition)
    {
        TimeSpan interval = Parts.Groups.CheckInterval;
        if (condition.Checks.VerifiedAtMs != 0 || interval == TimeSpan.Zero
            || (interval > s_schedulingDelay && Parts.Time.GetElapsedTime(_startedAt) < s_schedulingDelay))
        {
            return;
        }

        long passedMs = _random.NextInt64((long)interval.TotalMilliseconds);
        condition.NoteVerified(NowMs - passedMs, passed: null);
        condition.NoteCompared(NowMs - (Limits.ChecksPerComparison * passedMs), verdict: null);
    }

    private async Task VerifyAsync(GroupReplica replica)
    {
        using CancellationTokenSource ending =
            CancellationTokenSource.CreateLinkedTokenSource(Stopping, replica.Closing.Token);
        ReplicaChecks before = replica.Condition.Checks;
        try
        {
            await Task.Factory.StartNew(
                () => replica.State.Verify(bytes => composer.PaceCheck(bytes, ending.Token)),
                CancellationToken.None, TaskCreationOptions.LongRunning, Parts.FlushScheduler);
            replica.Condition.NoteVerified(NowMs, before);
            composer.Metrics.Checked("checksums", "passed");
        }
        catch (OperationCanceledException) when (ending.IsCancellationRequested)
        {
            // The replica is closing. Its next opening starts again.
        }
        catch (Exception failure) when (failure is StoreException or IOException or UnauthorizedAccessException)
        {
            bool isDamaged = failure is StoreException { Fault: StoreFault.Damaged };
            replica.Condition.NoteVerified(NowMs, passed: null);
            composer.Metrics.Checked("checksums", isDamaged ? "damaged" : "failed");
            if (!isDamaged)
            {
                composer.Events.CheckFailed(replica.Group, failure.Message);
            }
        }
    }
}
