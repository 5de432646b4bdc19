using System.Buffers.Binary;
using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Time;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;
using Google.Protobuf;

namespace DynaCluster.Node.Recovery;

/// <summary>Reads and writes a group's two kinds of journal records: its <see cref="JournalState"/>, and one
/// <see cref="Recording"/> for each period in which a table is recorded. Both outlive their tables.</summary>
internal static class JournalRecords
{
    /// <summary>Inexact intervals that a group remembers. Beyond this, the two closest ones are merged.</summary>
    private const int InexactIntervalsMax = 64;

    public static byte[] StateKey => [RecordKind.JournalState.Mark()];

    /// <returns>The applied state, or null if the group has no marker yet. It is shared and must not be modified.
    /// </returns>
    public static JournalState? StateOf(PartitionState state) => state.Remember(
        RecordKind.JournalState,
        static one => one.Get(ColumnFamily.Meta, StateKey) is { } stored
            ? JournalState.Parser.ParseFrom(stored)
            : null);

    /// <summary>Like the other overload, but including the entries in flight.</summary>
    public static JournalState? StateOf(Evaluation evaluation)
        => evaluation.Read(RecordKind.JournalState, StateKey) is { } stored
            ? JournalState.Parser.ParseFrom(stored.Span)
            : null;

    public static void Put(Evaluation evaluation, JournalState journal)
        => evaluation.Put(RecordKind.JournalState, StateKey, journal.ToByteArray());

    /// <summary>The applied recordings. They are shared and must not be modified.</summary>
    public static Recordings RecordingsOf(PartitionState state) => state.Remember(
        RecordKind.Recording, static one => new Recordings(Read(one, MetaKeys.All(RecordKind.Recording))));

    public static List<Recording> RecordingsOf(PartitionState state, uint table)
        => Read(state, (MetaKeys.Of(RecordKind.Recording, table), MetaKeys.Of(RecordKind.Recording, table + 1)));

    /// <summary>The offset from which the table's changes must be kept for the archive; null if none must.</summary>
    public static ChangeOffset? Confirmed(PartitionState state, uint table)
        => RecordingsOf(state, table).Count > 0 && StateOf(state) is { } journal
            ? new ChangeOffset(journal.Archived.Index, 0)
            : null;

    /// <summary>The <see cref="SchemaEffect"/> that starts and ends recordings.</summary>
    public static void Change(EntryWriter writer, SchemaChange change)
    {
        (uint before, uint after) = (change.Before?.Recording ?? 0, change.After?.Recording ?? 0);
        if (before != after && before != 0)
        {
            change.Epoch.Clock.NextCommittedAt(); // an idle group's clock is behind the wall clock
            Put(writer, new Recording
            {
                Table = change.Table,
                Generation = before,
                StartIndex = RecordingsOf(change.State, change.Table).Find(one => one.Generation == before)?.StartIndex
                    ?? 0,
                EndIndex = change.Index,
                EndTime = change.Epoch.ResolvedTime,
            });
        }

        if (before != after && after != 0)
        {
            Put(writer, new Recording { Table = change.Table, Generation = after, StartIndex = change.Index });
        }
    }

    /// <summary>Moves the archived position, and forgets the recordings that ended before it.</summary>
    /// <param name="recordings">The ended recordings, read from the applied state before the evaluation.</param>
    public static void Advance(
        Evaluation evaluation, JournalState journal, JournalMarker marker, IReadOnlyList<Recording> recordings)
    {
        journal.Archived = marker;
        foreach (Recording ended in recordings.Where(one => one.EndIndex < marker.Index))
        {
            evaluation.Delete(RecordKind.Recording, KeyOf(ended));
            if (journal.ArchivedBytes.FirstOrDefault(one => one.Table == ended.Table) is { } total)
            {
                journal.ArchivedBytes.Remove(total);
            }
        }
    }

    /// <summary>Records that a transaction has different commit times in different groups.</summary>
    public static void NoteInexact(Evaluation evaluation, ulong one, ulong other)
    {
        if (StateOf(evaluation) is { } journal)
        {
            AddInexact(journal, one, other, evaluation.ExpiryTime);
            Put(evaluation, journal);
        }
    }

    /// <param name="now">The time by which old intervals expire; null to keep them.</param>
    public static void AddInexact(JournalState journal, ulong one, ulong other, DateTimeOffset? now)
    {
        long expiredMs = (now - TimeSpan.FromDays(Limits.RecoveryPeriodDaysMax + 1))?.ToUnixTimeMilliseconds() ?? 0;
        List<InexactInterval> all =
        [
            .. journal.Inexact.Where(old => HybridTime.Milliseconds(old.High) > expiredMs)
                .Append(new InexactInterval { Low = Math.Min(one, other), High = Math.Max(one, other) })
                .OrderBy(static interval => interval.Low),
        ];
        while (all.Count > 1)
        {
            int closest = Enumerable.Range(1, all.Count - 1).MinBy(at => (long)all[at].Low - (long)all[at - 1].High);
            if (all[closest].Low > all[closest - 1].High && all.Count <= InexactIntervalsMax)
            {
                break;
            }

            all[closest - 1].High = Math.Max(all[closest - 1].High, all[closest].High);
            all.RemoveAt(closest);
        }

        journal.Inexact.Clear();
        journal.Inexact.Add(all);
    }

    private static List<Recording> Read(PartitionState state, (byte[] Low, byte[] High) range)
        => [.. MetaRecords.Read(state, range, Recording.Parser).Select(static one => one.Record)];

    private static void Put(EntryWriter writer, Recording recording)
        => writer.Put(ColumnFamily.Meta, KeyOf(recording), recording.ToByteArray());

    private static byte[] KeyOf(Recording recording)
    {
        Span<byte> generation = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(generation, recording.Generation);
        return MetaKeys.Of(RecordKind.Recording, recording.Table, generation);
    }
}

/// <summary>All recordings of a group, ordered by table.</summary>
internal sealed class Recordings(List<Recording> all)
{
    public IReadOnlyList<Recording> All => all;

    public IReadOnlyList<Recording> Ended { get; } = all.FindAll(static one => one.EndIndex != 0);
}
