using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Recovery;

/// <summary>Writes a journal marker. It is a log entry, so its resolved time also binds every later leader. If the
/// group's commit clock is in the future, the marker first sets it back.</summary>
/// <param name="follow">A timestamp that the marker's time, and so that of every later change, must exceed.</param>
internal sealed class MarkerWrite(ulong follow) : GroupWrite<JournalResponse>
{
    private IReadOnlyList<Recording> _recordings = [];

    /// <summary>Whether to discard the changes that are not archived, so that they can be trimmed.</summary>
    public bool GivesUp { get; init; }

    /// <summary>The time from which the node's clock has jumped forward since the last marker; 0 if it has not.
    /// </summary>
    public ulong JumpedFrom { get; init; }

    public override TableVersion Table => default;

    public override int Bytes => sizeof(ulong);

    public override bool BeginsEntry => true;

    public override void Prefetch(PartitionState state, GroupSchemas schemas)
        => _recordings = GivesUp ? JournalRecords.RecordingsOf(state).Ended : [];

    public override void Evaluate(Evaluation evaluation)
    {
        if (evaluation.IsFarAhead(follow))
        {
            Refuse(ApiErrors.ClockTooFarAhead);
            return;
        }

        JournalState journal = JournalRecords.StateOf(evaluation) ?? new JournalState();
        ulong? resetFrom = evaluation.TryResetClock();
        evaluation.FollowTime(follow);
        JournalMarker marker = new()
        {
            Index = evaluation.NextIndex,
            Id = (ulong)evaluation.Random.NextInt64(1, long.MaxValue),
            Time = evaluation.CommitTime,
            Resolved = evaluation.ResolvedTime, // read after CommitTime, which advances the clock
        };
        if (resetFrom is { } future)
        {
            (journal.ClockResets, journal.Reset, journal.ResetFrom) = (journal.ClockResets + 1, marker, future);
            journal.GapTime = Math.Min(journal.GapTime, marker.Time);
        }

        NoteInexactTimes(evaluation, journal, marker, resetFrom);
        if (journal.Archived is null || GivesUp)
        {
            // Two gaps without a journal file between them are one.
            journal.GapFrom = journal.Archived is { } last && last.Time != journal.GapTime
                ? last.Resolved
                : journal.GapFrom;
            journal.GapTime = GivesUp ? marker.Time : 0;
            journal.Pending.Clear();
            JournalRecords.Advance(evaluation, journal, marker, _recordings);
        }
        else if (journal.Pending.Count < Limits.JournalMarkersMax)
        {
            journal.Pending.Add(marker);
        }
        else
        {
            journal.Pending[^1] = marker;
        }

        JournalRecords.Put(evaluation, journal);
        Decide(new JournalResponse { Marker = marker, State = journal });
    }

    private void NoteInexactTimes(Evaluation evaluation, JournalState journal, JournalMarker marker, ulong? resetFrom)
    {
        if (JumpedFrom != 0 && JumpedFrom < marker.Time)
        {
            JournalRecords.AddInexact(journal, JumpedFrom, marker.Time, evaluation.ExpiryTime);
        }

        if (resetFrom is { } future)
        {
            // The fault may have begun just after the last marker, if that is not from the future itself.
            ulong last = (journal.Pending.LastOrDefault() ?? journal.Archived ?? marker).Time;
            JournalRecords.AddInexact(journal, Math.Min(last, marker.Time), future, evaluation.ExpiryTime);
        }
        else if (evaluation.IsFarAhead(marker.Time) && evaluation.IsClockTrusted)
        {
            JournalRecords.AddInexact(journal, HybridTime.Of(evaluation.Now), marker.Time, evaluation.ExpiryTime);
        }

        // The time to follow is above the clocks of all groups. An interval that ends far beyond it is from before a
        // reset, and does not concern the copy that begins now.
        ulong bound = follow + HybridTime.Of((long)Limits.ClockResetLead.TotalMilliseconds);
        foreach (InexactInterval stale in journal.Inexact.Where(one => follow != 0 && one.High > bound).ToArray())
        {
            stale.High = follow - 1;
            if (stale.Low >= stale.High)
            {
                journal.Inexact.Remove(stale);
            }
        }
    }

    protected override JournalResponse Failure(RequestError error) => new() { Error = error };
}
