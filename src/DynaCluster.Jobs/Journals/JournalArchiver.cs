using System.Collections.Concurrent;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Journals;
using DynaCluster.Archive.Reading;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Journals;

/// <summary>
/// Copies a group's recorded changes to the archive, one file from each archived marker to a later one. Each group's
/// leader does so continuously. A job that needs the journal up to some point does not wait for that, but does the same
/// itself; the worst outcome is a duplicate file.
/// </summary>
internal sealed class JournalArchiver(JobContext context, ClusterArchive archive, TimelineGuard guard)
{
    private const int IdlePollTicks = 10;
    private const int ListingAttemptsMax = 6;

    /// <summary>One file covers the markers of this many ticks, such as those of a backup, but not of a whole
    /// interval. It must stay small enough to be written again after a failure.</summary>
    private const int SpanTicks = 5;

    private readonly ConcurrentDictionary<uint, ulong> _resolved = new();

    /// <summary>For each group that this node leads and that records a table, the seconds for which changes may be
    /// missing from the archive.</summary>
    public IEnumerable<(uint Group, double Seconds)> Lags => _resolved.Where(one => context.Cluster.Leads(one.Key))
        .Select(one => (one.Key, Math.Max(0, context.NowMs - HybridTime.Milliseconds(one.Value)) / 1000.0));

    public IEnumerable<JobTask> Tasks(CatalogSnapshot catalog)
        => from range in catalog.Cluster.Groups
           where catalog.Recovery.ArchiveId != 0 && context.Cluster.Leads(range.Group)
           select new JobTask($"journal of group {range.Group}", context.Node, token => RunAsync(range.Group, token));

    /// <summary>Completes when the archive leads from a copy's range to a time, also through later splits.</summary>
    /// <param name="startTime">For a new copy, the time of its first marker, or 0 if that is unknown. The call then
    /// waits for the listing even if nothing had to be written.</param>
    /// <returns>The value for <see cref="PointInTime.ListsFrom"/>.</returns>
    /// <inheritdoc cref="WaitForChainAsync" path="/exception"/>
    public async Task<ulong> FlushAsync(
        string timeline, ArchiveRange range, ulong time, ulong? startTime, CancellationToken token)
    {
        bool wasBehind = false;
        JournalResponse status = new();

        // A reader recognizes a marker from the future by the later one that has set the clock back.
        bool Suffices(JournalMarker marker)
            => marker.Resolved >= time && marker.Index > range.EndIndex && !(marker.Index < status.State.Reset?.Index);
        while ((status = await context.AskAsync(JournalRequest.StatusOf(range.Group), token)).State is null
            || !Suffices(status.State.Archived))
        {
            wasBehind = true;
            await (status.State?.Pending.Any(Suffices) == true
                ? ArchiveNextAsync(range.Group, status, token)
                : ResolveAsync(range.Group, rangeEpoch: 0, time, token));
        }

        // Files are named by their times, so those after a reset may be listed before the copy's first marker.
        ulong listsFrom = status.State.Reset?.Index > range.StartIndex ? 0 : startTime ?? 0;
        if (wasBehind || startTime is not null)
        {
            await WaitForChainAsync(JournalName.DirectoryOf(timeline, range.Group), range, time, listsFrom, token);
        }

        foreach (ArchiveRange child in JournalChain.ChildrenOf(range, status.State.Splits, time))
        {
            await FlushAsync(timeline, child, time, startTime is null ? null : 0, token);
        }

        return listsFrom;
    }

    /// <summary>Completes when the archive lists the files that lead from a copy to a time. A listing may lack a file
    /// that was just written.</summary>
    /// <exception cref="ArchiveDamagedException">A file stays missing.</exception>
    private async Task WaitForChainAsync(
        string directory, ArchiveRange range, ulong time, ulong listsFrom, CancellationToken token)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                JournalName[] files = await JournalName.ListAsync(
                    archive, directory, attempt < ListingAttemptsMax / 2 ? listsFrom : 0, token);
                JournalChain.Find(files, directory, range, time);
                return;
            }
            catch (ArchiveDamagedException) when (attempt < ListingAttemptsMax)
            {
                await context.DelayAsync(context.Settings.Tick, token);
            }
        }
    }

    /// <summary>Writes markers until one is resolved past a time. A prepared transaction delays that until it ends.
    /// </summary>
    public async Task ResolveAsync(uint group, ulong rangeEpoch, ulong time, CancellationToken token)
    {
        JournalRequest mark = new() { Group = group, RangeEpoch = rangeEpoch, Mark = new JournalMark() };
        TimeSpan pause = context.Settings.Tick / 64;
        while ((await context.AskAsync(mark, token)).Marker.Resolved < time)
        {
            if (context.IsInFuture(HybridTime.Milliseconds(time)))
            {
                throw new ApiException(ApiErrors.ClockTooFarAhead);
            }

            await context.DelayAsync(pause, token);
            pause = pause < context.Settings.Tick ? 2 * pause : pause;
        }
    }

    private static ArchiveRecord RecordOf(JournalChange change)
    {
        ChangeRecord record = new(change.Record.Span);
        if (!record.ChangesItem)
        {
            return ArchiveRecord.OfUnchanged(record.Keyed.Encoded.ToArray(), change.Index, record.CommitTime);
        }

        ReadOnlyMemory<byte> bytes = change.Record.Memory;
        int newAt = bytes.Length - record.NewImage.Encoded.Length;
        return new ArchiveRecord(default, bytes[newAt..])
        {
            Old = bytes[(newAt - record.OldImage.Encoded.Length)..newAt],
            Index = change.Index,
            Time = record.CommitTime,
            LateStamp = record.Stamp.Time > record.CommitTime ? record.Stamp.Time : 0,
        };
    }

    private async Task RunAsync(uint group, CancellationToken token)
    {
        while (true)
        {
            JournalResponse status = await context.AskAsync(JournalRequest.StatusOf(group), token);
            if (status.IsRecording && status.State is { } state)
            {
                _resolved[group] = state.Archived.Resolved;
            }
            else
            {
                _resolved.TryRemove(group, out _);
            }

            await (status.State is { Pending.Count: > 0 }
                ? ArchiveNextAsync(group, status, token)
                : context.DelayAsync((status.IsRecording ? 1 : IdlePollTicks) * context.Settings.Tick, token));
        }
    }

    /// <summary>Readers find clock faults from the markers in the files' names, so a file never spans one.</summary>
    private JournalMarker EndOfNextFile(JournalResponse status)
    {
        JournalMarker end = status.State.Pending[0];
        double spanMs = Math.Min(
            SpanTicks * context.Settings.Tick.TotalMilliseconds, context.Settings.Period.TotalMilliseconds / 2);
        ulong limit = end.Time + HybridTime.Of((long)spanMs);

        // The last marker of a full list may still be replaced.
        foreach (JournalMarker next in status.State.Pending.Take(Limits.JournalMarkersMax - 1).Skip(1))
        {
            if (next.Time < end.Time || next.Time > limit || end.Index == status.State.Reset?.Index)
            {
                break;
            }

            end = next;
        }

        return end;
    }

    private async Task ArchiveNextAsync(uint group, JournalResponse status, CancellationToken token)
    {
        (JournalMarker from, JournalMarker to) = (status.State.Archived, EndOfNextFile(status));
        (ulong low, ulong high) = context.Catalog.Current.Map?.Find(group)
            ?? throw new ApiException(ApiErrors.RangeChanged);
        JournalHeader header = new()
        {
            Group = group,
            LowHash = low,
            HighHash = high,
            From = from,
            To = to,
            Ended = { status.Recordings.Where(one => one.EndIndex != 0 && one.EndIndex < to.Index) },
            Inexact = { status.State.Inexact },
            Splits = { status.State.Splits.Where(split => split.Index < to.Index) },
        };
        string directory = JournalName.DirectoryOf(await guard.ConfirmAsync(token), group);
        using JournalFileWriter writer = new(
            archive, JournalName.Create(directory, from, to, context.NewRandom()), header)
        {
            PartBytes = context.Settings.FileBytes,
        };
        try
        {
            foreach (IGrouping<uint, Recording> table in status.Recordings.GroupBy(static one => one.Table))
            {
                // The last marker may be days old, and a stream may have many records from before the recording.
                long start = Math.Clamp(table.Min(static one => one.StartIndex), from.Index, to.Index);
                JournalRead read = new() { FromMarker = from.Id, Table = table.Key, Index = start };
                read.ToMarker = to.Id == status.State.Pending[0].Id ? 0 : to.Id;
                await CopyAsync(group, read, writer, token);
            }
        }
        catch (ApiException moved) when (moved.Error.Code == ErrorCode.JournalMoved)
        {
            return; // another task has archived these changes, or the group has given them up
        }

        await writer.FinishAsync(token);
        JournalConfirm confirm = new()
        {
            Marker = to.Id,
            FromMarker = from.Id,
            Bytes = { header.Sections.Select(static one => new TableBytes { Table = one.Table, Bytes = one.Length }) },
        };
        await context.AskAsync(new JournalRequest { Group = group, Confirm = confirm }, token);
    }

    private async Task CopyAsync(uint group, JournalRead read, JournalFileWriter writer, CancellationToken token)
    {
        for (bool hasMore = true; hasMore;)
        {
            await Task.Yield(); // a local group responds without ever giving up the thread
            JournalResponse page = await context.AskAsync(new JournalRequest { Group = group, Read = read }, token);
            foreach (JournalChange change in page.Changes)
            {
                await writer.AddAsync(read.Table, RecordOf(change), token);
            }

            hasMore = page.HasMore;
            if (hasMore)
            {
                read = new JournalRead(read) { Index = page.Changes[^1].Index, Ordinal = page.Changes[^1].Ordinal + 1 };
            }
        }
    }
}
