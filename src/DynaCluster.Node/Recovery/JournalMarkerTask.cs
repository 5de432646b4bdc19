using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Recovery;

/// <summary>
/// Writes a marker at regular intervals while this replica leads and a table is recorded. It also tells the
/// <see cref="DiskGuard"/> when the archive falls behind.
/// </summary>
internal sealed class JournalMarkerTask(GroupCore core, JournalTimes times) : BackgroundTask(core.Failed)
{
    /// <summary>A group writes a marker, and so ends a journal file, after this many bytes of changes.</summary>
    private const long JournalMarkerBytes = 64L * 1024 * 1024;

    private long _markedAt = core.Time.GetTimestamp();
    private long _markedBytes = -1; // an earlier leader may have left changes after its last marker
    private (long Index, long Since) _waiting;
    private (DateTimeOffset Time, long Timestamp, ulong GroupClock)? _polled;
    private ulong _jumpedFrom;

    protected override async Task ActAsync()
    {
        Task changed = core.SchemasChanged.Next;
        if (core.Sequencer.Leadership is null
            || await core.Reads.RunAsync(0, () => JournalRecords.RecordingsOf(core.State)) is not { All: [_, ..] } all)
        {
            (core.Disk.IsJournalLate, _waiting) = (false, default);
            await changed.WaitAsync(Stopping);
            (_markedAt, _markedBytes, _polled) = (core.Time.GetTimestamp(), -1, null);
            return;
        }

        DetectJump();
        await core.Time.PauseAsync(times.PollInterval, Stopping);
        JournalState? journal = await core.Reads.RunAsync(0, () => JournalRecords.StateOf(core.State));
        long bytes = core.Sequencer.RecordedBytes;
        bool isBusy = bytes != _markedBytes || all.Ended.Count > 0;
        core.Disk.IsJournalLate = HasWaitedTooLong(journal);
        if (_jumpedFrom != 0 || bytes - _markedBytes > JournalMarkerBytes
            || core.Time.GetElapsedTime(_markedAt) >= (isBusy ? times.MarkerInterval : times.IdleMarkerInterval))
        {
            MarkerWrite marker = new(0) { JumpedFrom = _jumpedFrom };
            JournalResponse response = await core.Sequencer.SubmitAsync(marker).WaitAsync(Stopping);
            if (response.Error is null)
            {
                (_markedAt, _markedBytes, _jumpedFrom) = (core.Time.GetTimestamp(), bytes, 0);
            }
        }
    }

    /// <summary>The times that a clock skips are inexact, because it was wrong either before or after the jump.
    /// </summary>
    private void DetectJump()
    {
        (DateTimeOffset now, long timestamp) = (core.Clock.GetUtcNow(), core.Time.GetTimestamp());
        if (_jumpedFrom == 0 && _polled is var (before, at, clock)
            && now - before - core.Time.GetElapsedTime(at, timestamp) > core.Clock.OffsetMax)
        {
            _jumpedFrom = Math.Max(HybridTime.Of(before), clock);
        }

        _polled = (now, timestamp, core.State.Meta.HighestCommittedAt);
    }

    /// <summary>
    /// Measures how long the newest marker waits until it is archived. This detects an archive that advances too slowly
    /// as well as one that is unreachable.
    /// </summary>
    private bool HasWaitedTooLong(JournalState? journal)
    {
        if (journal?.Pending is not [.., JournalMarker newest])
        {
            return false;
        }

        _waiting = _waiting.Index > journal.Archived.Index ? _waiting : (newest.Index, core.Time.GetTimestamp());
        return core.Time.GetElapsedTime(_waiting.Since) >= times.ArchiveGrace;
    }
}
