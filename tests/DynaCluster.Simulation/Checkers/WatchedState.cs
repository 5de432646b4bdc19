using DynaCluster.Consensus;
using DynaCluster.Model.Log;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Disks;
using DynaCluster.Storage.Entries;

namespace DynaCluster.Simulation.Checkers;

/// <summary>Shows the watch what a replica's state is given, and what becomes of it.</summary>
public sealed class WatchedState(LogWatch watch, ReplicaIdentity replica, ReplicatedState state) : ReplicatedState
{
    private Action? _checkSplit;

    /// <summary>Holds the state; null: its content is not compared.</summary>
    public MemoryEngine? Compared { get; init; }

    /// <summary>Is shown the state's changes; null: nobody asks for them.</summary>
    public (ChangeHistory History, MemoryEngine State)? Changes { get; init; }

    /// <summary>The log is never cut in front: nobody can need what is gone.</summary>
    public bool KeepsLog { get; init; }

    /// <summary>Called before a split is applied. It returns what to check afterwards.</summary>
    public Func<GroupSplit, Action>? Splitting { get; init; }

    public ReplicaIdentity Replica => replica;

    public override long AppliedIndex => state.AppliedIndex;

    public override long AppliedTerm => state.AppliedTerm;

    public override long FlushedIndex => KeepsLog ? 0 : state.FlushedIndex;

    public override bool IsDamaged => state.IsDamaged;

    public override ValueTask<int> PrepareAsync(ReadOnlyMemory<LogEntry> entries)
    {
        LogEntry first = entries.Span[0];
        if (Splitting is not null && Compared?.DamagedFamily is null && EntryReader.IsSplit(first)
            && new EntryReader(first.Payload.Span).Split is var tail && tail.Index == first.Index)
        {
            _checkSplit = Splitting(GroupSplit.Parser.ParseFrom(tail.Description));
        }

        return state.PrepareAsync(entries);
    }

    public override void Apply(ReadOnlySpan<LogEntry> entries)
    {
        foreach (ref readonly LogEntry entry in entries)
        {
            watch.Applied(replica, entry);
        }

        state.Apply(entries);
        _checkSplit?.Invoke();
        _checkSplit = null;
        Changes?.History.Applied(replica.Group, state.AppliedIndex, Changes.Value.State);
        if (Compared is not null)
        {
            watch.Stands(replica, state.AppliedIndex, Compared.Digest);
        }
    }

    public override bool WillAccept(in LogEntry entry) => state.WillAccept(entry);

    public override void NoteReplicated(LogPosition position)
    {
        watch.Replicated(replica, position);
        state.NoteReplicated(position);
    }

    public override void Suspect() => state.Suspect();

    public override long TermFloor => state.TermFloor;

    public override bool TryGiveWay() => state.TryGiveWay();

    public override void RequestFlush() => state.RequestFlush();
}
