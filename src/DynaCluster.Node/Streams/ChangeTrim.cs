using DynaCluster.Model.Changes;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;
using Google.Protobuf;

namespace DynaCluster.Node.Streams;

/// <summary>
/// Trims a table's change log with one log entry, so that all replicas trim alike (hazard 20): deletes everything
/// before an offset and stores that offset as the trim mark. A consumer submits it to the sequencer with the offset
/// that it has finished. Changes that streams or index destinations still need (<see cref="ChangeRetention"/>) are
/// always kept. Appends nothing if there is nothing to trim. Also works for dropped tables.
/// </summary>
/// <param name="upTo">Exclusive; <see cref="Everything"/> trims all that is no longer needed.</param>
internal sealed class ChangeTrim(uint table, ChangeOffset upTo, ChangeRetention retention) : GroupWrite<ChangeAnswer>
{
    private ChangeOffset _kept;
    private IReadOnlyList<byte[]> _expiredShards = [];
    private bool _isPrepared;

    public static ChangeOffset Everything { get; } = new(long.MaxValue, 0);

    /// <summary>False if the table is known to have no changes, so that only its shards are examined.</summary>
    public bool TrimsChanges { get; init; } = true;

    public override TableVersion Table => default;

    public override int Bytes => ChangeOffset.KeyLength;

    /// <summary>
    /// Runs outside the sequencer. That is safe, because changes that are needed later come after the offset found now.
    /// </summary>
    public override void Prefetch(PartitionState state, GroupSchemas schemas)
    {
        if (!_isPrepared)
        {
            FindTrimmable();
        }
    }

    /// <summary>Whether the applied state has anything to trim. The write then uses what this call has found.</summary>
    public bool IsNeeded()
    {
        FindTrimmable();
        _isPrepared = true;
        return _expiredShards.Count > 0 || (TrimsChanges && Limit() > retention.MarkOf(table));
    }

    public override void Evaluate(Evaluation evaluation)
    {
        Decide(new ChangeAnswer(null));
        byte[] markKey = MetaKeys.Of(RecordKind.TrimMark, table);
        ChangeOffset mark = ChangeRetention.MarkOf(evaluation.Read(RecordKind.TrimMark, markKey));
        ChangeOffset limit = Limit();
        if (limit > mark)
        {
            evaluation.DeleteRange(RecordKind.Change, mark.Key(table), limit.Key(table));
            var position = new ChangePosition { Index = limit.Index, Ordinal = limit.Ordinal };
            evaluation.Put(RecordKind.TrimMark, markKey, position.ToByteArray());
        }

        foreach (byte[] shard in _expiredShards)
        {
            evaluation.Delete(RecordKind.Shard, shard);
        }
    }

    protected override ChangeAnswer Failure(RequestError error) => new(error);

    private void FindTrimmable()
    {
        _kept = TrimsChanges ? retention.NextMark(table) : default;
        _expiredShards = retention.ExpiredShards(table);
    }

    /// <summary>The offset before which the write deletes changes, once it is prepared.</summary>
    public ChangeOffset Limit() => upTo < _kept ? upTo : _kept;
}
