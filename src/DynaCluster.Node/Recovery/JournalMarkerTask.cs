using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Recovery;

/// <summary>
/// Writes a marker at regular intervals while this replica leads and a table is recorded. If the archive falls behind
/// and disk space is low, it discards the changes that are not archived: writes are never rejected to save a backup.
/// </summary>
internal sealed class JournalMarkerTask(GroupCore core, JournalTimes times, Func<bool> isDiskLow)
    : BackgroundTask(core.Failed)
{
    private long _markedAt = core.Time.GetTimestamp();
    private long _markedBytes = -1; // an earlier leader may have left changes after its last marker
    private (long Index, long Since) _waiting;

    protected override async Task ActAsync()
    {
        Task changed = core.SchemasChanged.Next;
        if (core.Sequencer.Leadership is null
            || await core.Reads.RunAsync(0, () => JournalRecords.RecordingsOf(core.State)) is not [_, ..] recordings)
        {
            await changed.WaitAsync(Stopping);
            (_markedAt, _markedBytes) = (core.Time.GetTimestamp(), -1);
            return;
        }

        await Task.Delay(times.PollInterval, core.Time, Stopping);
        JournalState? journal = await core.Reads.RunAsync(0, () => JournalRecords.StateOf(core.State));
        long bytes = core.Sequencer.RecordedBytes;
        bool isBusy = bytes != _markedBytes || recordings.Exists(static one => one.EndIndex != 0);
        bool givesUp = HasWaitedTooLong(journal) && isDiskLow();
        if (givesUp || bytes - _markedBytes > Limits.JournalMarkerBytes
            || core.Time.GetElapsedTime(_markedAt) >= (isBusy ? times.MarkerInterval : times.IdleMarkerInterval))
        {
            JournalResponse response =
                await core.Sequencer.SubmitAsync(new MarkerWrite(0) { GivesUp = givesUp }).WaitAsync(Stopping);
            if (response.Error is null)
            {
                (_markedAt, _markedBytes) = (core.Time.GetTimestamp(), bytes);
            }

            if (response.Error is null && givesUp)
            {
                core.Events.JournalGivenUp(core.Log.Group);
            }
        }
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
