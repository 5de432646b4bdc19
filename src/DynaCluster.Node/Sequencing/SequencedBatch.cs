using DynaCluster.Consensus;
using DynaCluster.Model.Flows;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Records;
using DynaCluster.Telemetry.Traces;

namespace DynaCluster.Node.Sequencing;

/// <summary>
/// A log entry in flight and the writes that wait for it. Created by the sequencer's task and settled once, by the task
/// that learns its outcome.
/// </summary>
/// <param name="epoch">Null for a barrier, which starts a new epoch.</param>
internal sealed class SequencedBatch(LeaderEpoch? epoch)
{
    private readonly TaskCompletionSource<WriteOutcome> _outcome =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly TaskCompletionSource<WriteOutcome> _decision =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private bool _expired;

    public LeaderEpoch? Epoch { get; } = epoch;

    public List<GroupWrite> Writes { get; } = [];

    /// <summary>The keys that the batch put in the overlay.</summary>
    public List<(ColumnFamily Family, byte[] Key)> Keys { get; } = [];

    /// <summary>The records of watched kinds that the batch puts; null if there are none.</summary>
    public List<(RecordKind Kind, byte[] Key)>? Watched { get; set; }

    /// <summary>The entry's position in the log; default until it is appended.</summary>
    public LogPosition Position { get; set; }

    /// <summary>Whether the batch was acknowledged before it was applied.</summary>
    public bool IsAcknowledged { get; private set; }

    public int Bytes { get; set; }

    /// <summary>Bytes of the entry's changes that belong to the journal.</summary>
    public long RecordedBytes { get; set; }

    /// <summary>Bytes of change records, by table; null if there are none.</summary>
    public SortedDictionary<uint, long>? ChangeBytes { get; private set; }

    /// <summary>The timestamp after which the writes end with an unknown outcome. Set by the append.</summary>
    public long Deadline { get; set; } = long.MaxValue;

    /// <inheritdoc cref="WriteStages.Now"/>
    public long AppendedAt { get; set; }

    /// <inheritdoc cref="WriteStages.Now"/>
    public long CommittedAt { get; set; }

    /// <summary>If the entry is a schema change or a drop, the table whose queue waits for it; otherwise 0.</summary>
    public uint BlockedTable { get; init; }

    /// <summary>Completes with the outcome of the entry itself. The deadline never makes it Unknown.</summary>
    public Task<WriteOutcome> Fate => _outcome.Task.OnContext();

    /// <summary>Like <see cref="Fate"/>, but it also completes when the batch is acknowledged early.</summary>
    public Task<WriteOutcome> Decision => _decision.Task.OnContext();

    /// <summary>Completes the writes that may respond early. The entry must be committed and certain to apply.
    /// </summary>
    public void Acknowledge()
    {
        (IsAcknowledged, CommittedAt) = (true, WriteStages.Now);
        _decision.TrySetResult(WriteOutcome.Applied);
        foreach (GroupWrite write in Writes)
        {
            if (write.RespondsEarly)
            {
                End(write, WriteOutcome.Applied);
            }
        }
    }

    public void NoteChange(uint table, long bytes)
    {
        ChangeBytes ??= [];
        ChangeBytes[table] = ChangeBytes.GetValueOrDefault(table) + bytes;
    }

    public void Settle(WriteOutcome outcome)
    {
        if (_outcome.TrySetResult(outcome))
        {
            _decision.TrySetResult(outcome);
            EndWrites(outcome);
        }
    }

    /// <summary>Completes overdue writes with an unknown outcome. The entry's own outcome stays pending.</summary>
    public void Expire(long now)
    {
        if (!_expired && now >= Deadline)
        {
            _expired = true;
            EndWrites(WriteOutcome.Unknown);
        }
    }

    private void EndWrites(WriteOutcome outcome)
    {
        foreach (GroupWrite write in Writes)
        {
            if (!(IsAcknowledged && write.RespondsEarly))
            {
                End(write, outcome);
            }
        }
    }

    private void End(GroupWrite write, WriteOutcome outcome)
    {
        write.Stages?.Note(AppendedAt, CommittedAt);
        write.End(outcome);
    }
}
