using DynaCluster.Model;
using DynaCluster.Model.Files;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using Microsoft.Win32.SafeHandles;

namespace DynaCluster.Storage.Disks;

/// <summary>How long a disk takes to sync.</summary>
/// <param name="Least">A lower bound: every recent sync took at least this long.</param>
/// <param name="Most">An upper bound: no recent sync took longer.</param>
/// <param name="Hangs">A sync has been waiting for <see cref="DiskProbe.s_hungSyncMin"/> or longer.</param>
public readonly record struct SyncTime(TimeSpan Least, TimeSpan Most, bool Hangs);

/// <summary>Times one small sync a second, so that a disk that is slow or hangs shows even on an idle node, and the
/// disks of all nodes are measured alike.</summary>
/// <param name="syncAsync">Writes and syncs a file.</param>
/// <param name="logWait">How long the log's current sync has waited.</param>
public sealed class DiskProbe(
    Func<Task> syncAsync, Func<TimeSpan> logWait, TimeProvider time, Action<Exception> failed)
    : BackgroundTask(failed)
{
    /// <summary>A disk hangs while a sync has waited for this long.</summary>
    private static readonly TimeSpan s_hungSyncMin = TimeSpan.FromSeconds(2);

    private const int SamplesKept = 3;

    private readonly Lock _gate = new();
    private TimeSpan[] _samples = [];
    private long? _waitingSince;

    /// <summary>Whether there are other disks to compare this one with. A single server syncs nothing.</summary>
    public required Func<bool> IsNeeded { get; init; }

    public SyncTime Current
    {
        get
        {
            TimeSpan wait = logWait();
            lock (_gate)
            {
                wait = _waitingSince is { } since ? Longer(wait, time.GetElapsedTime(since)) : wait;
                TimeSpan least = _samples.Length < SamplesKept ? TimeSpan.Zero : _samples.Min();
                bool hangs = wait >= s_hungSyncMin;
                return new SyncTime(hangs ? wait : least, _samples.Aggregate(wait, Longer), hangs);
            }
        }
    }

    /// <summary>Overwrites and syncs the start of a file, on a thread of its own, because the disk may hang.</summary>
    public static Task SyncAsync(string path) => Task.Factory.StartNew(
        () =>
        {
            using SafeFileHandle file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.Read);
            RandomAccess.Write(file, "\n"u8, fileOffset: 0);
            DurableFile.Sync(file);
        },
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    protected override async Task ActAsync()
    {
        await time.PauseAsync(Limits.FitnessLookPause, Stopping);
        if (!IsNeeded())
        {
            return;
        }

        long begun = time.GetTimestamp();
        lock (_gate)
        {
            _waitingSince ??= begun;
        }

        try
        {
            await syncAsync().WaitAsync(Stopping);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The disk has responded, for example that it is full. A failed sync of the log ends the process.
        }

        lock (_gate)
        {
            (_samples, _waitingSince) = ([.. _samples.TakeLast(SamplesKept - 1), time.GetElapsedTime(begun)], null);
        }
    }

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
