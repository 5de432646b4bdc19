using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Errors;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using Google.Protobuf;

namespace DynaCluster.Node.Recovery;

/// <summary>Serves the journal requests of a group's leader. The jobs that send them own all access to the archive.
/// </summary>
internal static class GroupJournal
{
    public static async Task<JournalResponse> AnswerAsync(
        GroupCore core, JournalRequest request, CancellationToken token)
    {
        if (request.Mark is { } mark)
        {
            return await MarkAsync(core, mark).WaitAsync(token);
        }

        if (request.Confirm is { } confirm)
        {
            return await core.Sequencer.SubmitAsync(new ConfirmWrite(confirm)).WaitAsync(token);
        }

        if (core.Sequencer.Leadership is not { } leadership
            || !await core.Log.ConfirmLeadershipAsync(leadership, token))
        {
            return new JournalResponse { Error = RequestErrors.NotApplied() };
        }

        JournalResponse response = await core.Reads.RunAsync(
            request.Read?.Table ?? 0,
            () => request.Read is { } read ? Read(core.State, read) : ReadStatus(core.State, request.IsBrief));
        response.IsDiskLow = core.Disk.IsLow;
        return response;
    }

    /// <summary>The recordings must include every one that ended before a pending marker, or a journal file would lack
    /// its changes. They are deleted when the archived position moves, so the position is checked again.</summary>
    private static JournalResponse ReadStatus(PartitionState state, bool isBrief)
    {
        JournalState? journal = JournalRecords.StateOf(state);
        Recordings recordings = JournalRecords.RecordingsOf(state);
        JournalResponse status = new()
        {
            State = journal,
            Recordings = { isBrief ? FindPending(state, journal, recordings) : recordings.All },
            IsRecording = recordings.All.Count > 0,
            SpansMarkers = true,
            Clock = state.Meta.HighestCommittedAt,
        };
        return JournalRecords.StateOf(state)?.Archived.Id == status.State?.Archived.Id
            ? status
            : new JournalResponse { Error = RequestErrors.NotApplied() };
    }

    /// <summary>The recordings that have ended, and those of tables with changes after the archived marker.</summary>
    private static IEnumerable<Recording> FindPending(PartitionState state, JournalState? journal, Recordings all)
    {
        if (journal is not { Pending.Count: > 0, Archived.Index: var start })
        {
            return [];
        }

        HashSet<uint> tables =
        [
            .. all.Ended.Select(static one => one.Table),
            .. state.ChangeTails.Where(one => one.Value.Newest.Index >= start).Select(static one => one.Key),
            .. start > state.OpenedIndex ? [] : ChangeKeys.TablesWithChanges(state).AsEnumerable(),
        ];
        return tables.Count == 0 ? [] : all.All.Where(one => tables.Contains(one.Table));
    }

    private static async Task<JournalResponse> MarkAsync(GroupCore core, JournalMark mark)
    {
        if (mark.Table is { } table)
        {
            if ((core.State.FindTable(table.Id)?.Version ?? 0) < table.Version
                && (await core.Sequencer.SubmitAsync(new SchemaWrite(table))).Error is { } error)
            {
                return new JournalResponse { Error = error };
            }

            if (core.Schemas.Find(table.Id)?.Recording != table.Recording?.Generation)
            {
                return new JournalResponse { Error = RequestErrors.Refused(ApiErrors.ResourceMissing()) };
            }
        }

        return await core.Sequencer.SubmitAsync(new MarkerWrite(mark.Follow));
    }

    private static JournalResponse Read(PartitionState state, JournalRead read)
    {
        JournalResponse moved = new() { Error = RequestErrors.Refused(ApiErrors.JournalMoved) };
        if (JournalRecords.StateOf(state) is not { } journal || journal.Archived.Id != read.FromMarker
            || journal.Pending.FirstOrDefault(one => read.ToMarker == 0 || one.Id == read.ToMarker) is not { } end)
        {
            return moved;
        }

        JournalResponse response = new() { SpansMarkers = true };
        using IStorageCursor cursor = state.OpenCursor(
            ColumnFamily.Changes,
            new ChangeOffset(read.Index, read.Ordinal).Key(read.Table),
            new ChangeOffset(end.Index, 0).Key(read.Table),
            reverse: false,
            new CursorUse(2 * Limits.ArchivePageBytes, IsScan: true));
        for (int bytes = 0; !response.HasMore && cursor.MoveNext();)
        {
            if ((ChangeRecord.FlagsOf(cursor.Value) & ChangeFlags.Recorded) != 0)
            {
                ChangeOffset offset = ChangeOffset.OfKey(cursor.Key);
                response.Changes.Add(new JournalChange
                {
                    Index = offset.Index,
                    Ordinal = offset.Ordinal,
                    Record = ByteString.CopyFrom(cursor.Value),
                });
                bytes += cursor.Value.Length;
                response.HasMore = bytes >= Limits.ArchivePageBytes;
            }
        }

        // If the position moved before the cursor was opened, changes may have been trimmed.
        return JournalRecords.StateOf(state)?.Archived.Id == read.FromMarker ? response : moved;
    }
}
