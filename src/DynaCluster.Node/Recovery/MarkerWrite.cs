using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Recovery;

/// <summary>Writes a journal marker. It is a log entry, so its resolved time also binds every later leader.</summary>
/// <param name="follow">A timestamp that the marker's time, and so that of every later change, must exceed.</param>
internal sealed class MarkerWrite(ulong follow) : GroupWrite<JournalResponse>
{
    private List<Recording> _recordings = [];

    /// <summary>Whether to discard the changes that are not archived, so that they can be trimmed.</summary>
    public bool GivesUp { get; init; }

    public override TableVersion Table => default;

    public override int Bytes => sizeof(ulong);

    public override bool BeginsEntry => true;

    public override void Prefetch(PartitionState state, GroupSchemas schemas)
        => _recordings = GivesUp ? JournalRecords.RecordingsOf(state) : [];

    public override void Evaluate(Evaluation evaluation)
    {
        if (evaluation.IsFarAhead(follow))
        {
            Refuse(ApiErrors.ClockTooFarAhead);
            return;
        }

        evaluation.FollowTime(follow);
        JournalMarker marker = new()
        {
            Index = evaluation.NextIndex,
            Id = (ulong)evaluation.Random.NextInt64(1, long.MaxValue),
            Time = evaluation.CommitTime,
            Resolved = evaluation.ResolvedTime, // read after CommitTime, which advances the clock
        };
        JournalState journal = JournalRecords.StateOf(evaluation) ?? new JournalState();
        if (evaluation.IsFarAhead(marker.Time))
        {
            JournalRecords.AddInexact(journal, HybridTime.Of(evaluation.Now), marker.Time, evaluation.Now);
        }

        if (journal.Archived is null || GivesUp)
        {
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

    protected override JournalResponse Failure(RequestError error) => new() { Error = error };
}
