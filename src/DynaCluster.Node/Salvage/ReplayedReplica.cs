using DynaCluster.Consensus;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Log;
using DynaCluster.Node.Cluster;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Folders;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Salvage;

/// <summary>A scratch copy of a stopped replica's state, to which the rest of its log can be applied.</summary>
internal sealed class ReplayedReplica : IDisposable
{
    private const int ReadBytes = 4 * 1024 * 1024;

    private readonly RocksResources _resources;
    private readonly string _scratch;
    private readonly TimeProvider _time;

    private ReplayedReplica(StoppedReplica origin, string scratch, RocksResources resources, TimeProvider time)
    {
        (Origin, _scratch, _resources, _time) = (origin, scratch, resources, time);
        GroupIdentity owner = new("salvage", origin.Group, 1);
        if (Directory.Exists(scratch))
        {
            RocksEngine.Adopt(scratch, owner);
        }

        Engine = RocksEngine.Open(resources, scratch, owner, compacts: false);
        try
        {
            State = new PartitionState(origin.Group, Engine, time, faults: null);
        }
        catch
        {
            Engine.Dispose();
            throw;
        }

        CommittedStamp = LatestStamp;
        Log = origin.Log?.StartIndex <= State.AppliedIndex ? origin.Log : null;
    }

    public StoppedReplica Origin { get; }

    public RocksEngine Engine { get; }

    public PartitionState State { get; }

    /// <summary>Null unless the log continues from the state.</summary>
    public StoppedLog? Log { get; }

    /// <summary>The position of the last entry in the state or the log.</summary>
    public LogPosition Last => Log?.Contents is { } log && log.Last > State.AppliedIndex
        ? new LogPosition(log.Last, log.Terms[^1].Term)
        : new LogPosition(State.AppliedIndex, State.AppliedTerm);

    /// <summary>The hybrid time of a write that is certainly committed. Every acknowledged write that this
    /// replica lacks is later.</summary>
    public ulong CommittedStamp { get; set; }

    /// <summary>The time of the last applied write. After a clock was ahead, only the commit time returns to the
    /// present.</summary>
    public ulong LatestStamp => Math.Min(State.Meta.HighestStamp, State.Meta.HighestCommittedAt);

    /// <summary>Whether the salvaged directories prove that the replica has every acknowledged write.</summary>
    public bool IsComplete { get; set; }

    /// <param name="scratch">A directory that does not exist yet.</param>
    public static ReplayedReplica Open(
        StoppedReplica origin, string scratch, RocksResources resources, TimeProvider time)
    {
        // A log that begins with the group's first entry needs no state.
        if (origin.Log?.StartIndex != 0 || File.Exists(Path.Combine(origin.StateFolder, "state", "CURRENT")))
        {
            ScratchFiles.CopyStore(origin.StateFolder, scratch);
        }

        return new ReplayedReplica(origin, scratch, resources, time);
    }

    public bool HasIntactFiles()
    {
        try
        {
            Engine.VerifyAtOnce();
            return true;
        }
        catch (StoreException damage) when (damage.Fault == StoreFault.Damaged)
        {
            return false;
        }
    }

    /// <summary>Applies the whole log, because its last entries may have been acknowledged.</summary>
    /// <param name="groups">Receives the children of splits that it does not have yet.</param>
    public void Replay(IDictionary<uint, ReplayedReplica> groups, CancellationToken token)
    {
        // A leader has only so many entries in flight, so all earlier ones are committed.
        int inFlight = NodeSite.TimingOf(Origin.NodeFolder).EntriesInFlightMax;
        Queue<ulong> uncertain = new();
        List<LogEntry> entries = [];
        while (Log is { } log && State.AppliedIndex < log.Contents.Last)
        {
            token.ThrowIfCancellationRequested();
            entries.Clear();
            log.Store.Read(Origin.Group, State.AppliedIndex + 1, log.Contents.Last, ReadBytes, entries);
            foreach (LogEntry entry in entries)
            {
                if (EntryReader.IsSplit(entry))
                {
                    CreateChild(entry, groups);
                }

                Apply(entry);
                if (entry is { Kind: LogEntryKind.Application, Payload.Span: [(byte)EntryKind.Effects, ..] })
                {
                    uncertain.Enqueue(LatestStamp);
                    CommittedStamp = uncertain.Count > inFlight ? uncertain.Dequeue() : CommittedStamp;
                    CommittedStamp = Math.Min(CommittedStamp, LatestStamp); // the clock may have been set back
                }
            }
        }
    }

    public void Dispose() => State.Dispose();

    private void Apply(LogEntry entry) => State.Apply([entry], stackalloc ApplyVerdict[1]);

    private void CreateChild(LogEntry entry, IDictionary<uint, ReplayedReplica> groups)
    {
        SplitTail tail = new EntryReader(entry.Payload.Span).Split;
        uint group = GroupSplit.Parser.ParseFrom(tail.Description).Child;
        if (tail.Index == entry.Index && !groups.ContainsKey(group))
        {
            string folder = $"{_scratch}-{group}";
            State.Checkpoint(folder);
            groups[group] = new ReplayedReplica(Origin with { Group = group, Log = null }, folder, _resources, _time);
            groups[group].Apply(entry with { Payload = tail.ChildEntry.ToArray() });
        }
    }
}
