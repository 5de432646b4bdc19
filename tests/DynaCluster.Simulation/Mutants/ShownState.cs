using DynaCluster.Consensus;
using DynaCluster.Model.Log;

namespace DynaCluster.Simulation.Mutants;

/// <summary>Stands before a state, and shows it other entries than the log has.</summary>
public abstract class ShownState(ReplicatedState state) : ReplicatedState
{
    public override long AppliedIndex => state.AppliedIndex;

    public override long AppliedTerm => state.AppliedTerm;

    public override long FlushedIndex => state.FlushedIndex;

    public override void Apply(ReadOnlySpan<LogEntry> entries)
    {
        LogEntry[] shown = new LogEntry[entries.Length];
        for (int at = 0; at < entries.Length; at++)
        {
            shown[at] = entries[at].Kind == LogEntryKind.Application ? Show(entries[at]) : entries[at];
        }

        state.Apply(shown);
    }

    public override ValueTask<int> PrepareAsync(ReadOnlyMemory<LogEntry> entries) => state.PrepareAsync(entries);

    public override void RequestFlush() => state.RequestFlush();

    protected abstract LogEntry Show(LogEntry entry);
}
