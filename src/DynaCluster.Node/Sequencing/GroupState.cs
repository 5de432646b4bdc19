using DynaCluster.Consensus;
using DynaCluster.Model.Log;
using DynaCluster.Placement.Runs;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Telemetry.Traces;

namespace DynaCluster.Node.Sequencing;

/// <summary>
/// The state machine of the group's log: applies entries to the partition's state, then notifies their waiters.
/// </summary>
internal sealed class GroupState(PartitionState state, EntriesInFlight inFlight, Action applied) : ReplicatedState
{
    private ApplyVerdict[] _verdicts = [];
    private AppliedEntry[] _entries = [];
    private long _lastCertain;

    /// <summary>Creates the child of a split that is about to be accepted. It returns false if that must be retried.
    /// </summary>
    public Func<LogEntry, Task<bool>>? CreateChildAsync { get; init; }

    /// <summary>The replica's condition; null if nothing checks it.</summary>
    public required ReplicaCondition? Condition { get; init; }

    /// <summary>A held node composes its replicas before it is confirmed, and opens their logs afterwards.</summary>
    public required RunLedger? Runs { private get; init; }

    public override long TermFloor => Runs?.Current.TermFloor ?? 0;

    public override bool IsDamaged => Condition?.IsDamaged == true;

    public override long AppliedIndex => state.AppliedIndex;

    public override long AppliedTerm => state.AppliedTerm;

    public override long FlushedIndex => state.FlushedIndex;

    public override long MeasureBytes() => state.MeasureBytes();

    /// <summary>A split is applied alone, and only when the child is on disk (hazard E10).</summary>
    public override async ValueTask<int> PrepareAsync(ReadOnlyMemory<LogEntry> entries)
    {
        int count = 0;
        while (count < entries.Length && !EntryReader.IsSplit(entries.Span[count]))
        {
            count++;
        }

        if (count > 0)
        {
            return count;
        }

        LogEntry split = entries.Span[0];
        bool isSkipped = new EntryReader(split.Payload.Span).Split.Index != split.Index;
        return isSkipped || await CreateChildAsync!(split) ? 1 : 0; // a node sets it for every group
    }

    public override void Apply(ReadOnlySpan<LogEntry> entries)
    {
        if (_verdicts.Length < entries.Length)
        {
            _verdicts = new ApplyVerdict[entries.Length];
            _entries = new AppliedEntry[entries.Length];
        }

        long committedAt = WriteStages.Now;
        state.Apply(entries, _verdicts);
        for (int i = 0; i < entries.Length; i++)
        {
            _entries[i] = new AppliedEntry(entries[i].Index, entries[i].Term, _verdicts[i], committedAt);
        }

        // The node's copy of the catalog is updated before any response is sent, so that a client finds the table that
        // it has just created.
        applied();
        inFlight.Applied(_entries.AsSpan(0, entries.Length));
    }

    public override bool WillAccept(in LogEntry entry)
    {
        bool isCertain = entry.Kind == LogEntryKind.Application && state.WillAccept(entry.Payload.Span, _lastCertain);
        _lastCertain = isCertain ? entry.Index : _lastCertain;
        return isCertain;
    }

    public override void NoteReplicated(LogPosition position) => inFlight.Replicated(position);

    public override void Suspect() => Condition?.RequestVerification();

    public override bool TryGiveWay()
    {
        Condition?.NoteOverruled();
        return Condition is not null;
    }

    public override void RequestFlush() => state.RequestFlush();

    public override void Checkpoint(string folder) => state.Checkpoint(folder);
}
