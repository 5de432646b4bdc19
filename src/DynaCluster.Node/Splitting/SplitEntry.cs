using DynaCluster.Consensus;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Tables;
using DynaCluster.Node.Kinesis;
using DynaCluster.Node.Recovery;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;
using Google.Protobuf;

namespace DynaCluster.Node.Splitting;

/// <summary>Writes a split's log entry from the parent's applied state, while no other entry is in flight.</summary>
/// <param name="split">The split, with the log index that its entry must get.</param>
/// <param name="start">The first marker of the child's journal.</param>
internal sealed class SplitEntry(GroupCore core, GroupSplit split, EntryHeader header, JournalMarker start)
{
    private readonly List<KeyPrefix> _prefixes = KeyPrefix.FindAll(core.State);
    private readonly ShardEdge _edge = new(split.Index, core.Time.GetUtcNow().ToUnixTimeMilliseconds());

    public static Membership VotersOfChild(GroupSplit split)
        => new([.. split.Founders.Select(static founder => founder.Replica)]);

    public byte[] Write()
    {
        using EntryWriter writer = new();
        ulong epoch = split.RangeEpoch + 1;
        writer.BeginSplit(SplitTail.Encode(split.Index, (epoch, split.Hash, split.HighHash), [], []));
        DeleteOtherHalf(writer, split.LowHash, split.Hash - 1);
        WriteChild(writer);
        byte[] child = writer.Finish(header);

        writer.BeginSplit(
            SplitTail.Encode(split.Index, (epoch, split.LowHash, split.Hash - 1), child, split.ToByteArray()));
        DeleteOtherHalf(writer, split.Hash, split.HighHash);
        WriteParent(writer);
        return writer.Finish(header);
    }

    private static void Put(EntryWriter writer, byte[] key, IMessage record)
        => writer.Put(ColumnFamily.Meta, key, record.ToByteArray());

    /// <summary>Deletes the other half, with one range deletion for each prefix that has keys (hazard E23).</summary>
    private void DeleteOtherHalf(EntryWriter writer, ulong low, ulong high)
    {
        foreach (StateRange range in _prefixes.Where(static one => one.Kind.OnSplit() == SplitRule.ByHash)
            .Select(one => one.Between(low, high)))
        {
            writer.DeleteRange(range.Family, range.Low, range.High);
        }

        Put(writer, MetaKeys.Of(RecordKind.Split, split.Child), split);
        writer.Put(ColumnFamily.Meta, SplitCleaner.SweepKey, [0]);
    }

    private void WriteParent(EntryWriter writer)
    {
        foreach ((uint table, StreamSchema stream, Shard open) in OpenShards())
        {
            foreach ((byte[] key, byte[] value) in ShardRegistry.Roll(table, stream, open, _edge))
            {
                writer.Put(ColumnFamily.Meta, key, value);
            }
        }

        if (JournalRecords.StateOf(core.State)?.Clone() is { } journal)
        {
            journal.Splits.Add(
                new JournalSplit { Child = split.Child, Index = split.Index, Resolved = start.Resolved });
            Put(writer, JournalRecords.StateKey, journal);
        }
    }

    /// <summary>
    /// Writes the child's own records. They start at the split, because the parent delivers all earlier changes to
    /// streams, GSIs, the archive and Kinesis.
    /// </summary>
    private void WriteChild(EntryWriter writer)
    {
        byte[] voters = PartitionState.EncodeMembership(split.Index, VotersOfChild(split).Encode());
        writer.Put(ColumnFamily.Meta, MetaKeys.Membership, voters);
        writer.DeleteRange(ColumnFamily.Meta, MetaKeys.All(RecordKind.Shard).Low, MetaKeys.All(RecordKind.Shard).High);
        foreach ((uint table, StreamSchema stream, Shard open) in OpenShards())
        {
            Shard first = ShardRegistry.ChildOf(open, stream, _edge);
            first.ParentGroup = split.Parent;
            Put(writer, MetaKeys.Shard(table, stream.Id, split.Index), first);
        }

        byte[] parentOrigin = ChangeKeys.Encode(new ChangeOffset(core.State.Meta.OriginIndex, 0));
        foreach (TableSchema table in Tables().Where(static one => one.HasIndexEntries))
        {
            writer.Put(ColumnFamily.Meta, ChangeKeys.Handover(table.Id), parentOrigin);
        }

        foreach (KeyPrefix totals in _prefixes.Where(static one => one.Kind == RecordKind.TableTotals))
        {
            writer.Put(ColumnFamily.Meta, totals.Bytes, InheritedTotals(MetaKeys.TableOf(totals.Bytes)).Encode());
        }

        StartJournal(writer);
        StartFeeds(writer);
    }

    private void StartJournal(EntryWriter writer)
    {
        if (JournalRecords.StateOf(core.State) is { } journal)
        {
            Put(writer, JournalRecords.StateKey,
                new JournalState
                {
                    Archived = start,
                    GapTime = journal.GapTime,
                    GapFrom = journal.GapFrom,
                    Inexact = { journal.Inexact },
                });
        }

        foreach ((byte[] key, _) in MetaRecords.All(core.State, RecordKind.Recording, Recording.Parser)
            .Where(static one => one.Record.EndIndex != 0))
        {
            writer.Delete(ColumnFamily.Meta, key);
        }
    }

    private void StartFeeds(EntryWriter writer)
    {
        foreach (KinesisFeed feed in KinesisFeeds.All(core.State))
        {
            byte[] checkpoint = KinesisFeeds.KeyOf(RecordKind.KinesisCheckpoint, feed);
            if (feed.EndIndex == 0)
            {
                long passed = InheritedTotals(feed.Table).Bytes(TableTotals.ChangeLog);
                Put(writer, checkpoint, new KinesisCheckpoint { Index = split.Index, PassedBytes = passed });
            }
            else
            {
                writer.Delete(ColumnFamily.Meta, checkpoint);
                writer.Delete(ColumnFamily.Meta, KinesisFeeds.KeyOf(RecordKind.KinesisFeed, feed));
            }
        }
    }

    /// <summary>
    /// The child inherits only the counts of the change log, because the positions of other regions refer to them.
    /// </summary>
    private TableTotals InheritedTotals(uint table)
    {
        const int Log = TableTotals.ChangeLog;
        TableTotals parent = TableTotals.Decode(core.State.Get(ColumnFamily.Meta, TableTotals.Key(table)));
        TableTotals child = new();
        child.NoteChange(Log, parent.Count(Log), parent.Bytes(Log));
        return child;
    }

    private IEnumerable<TableSchema> Tables()
        => core.State.Tables.Known.Keys.Order().Select(core.Schemas.Find).OfType<TableSchema>();

    private IEnumerable<(uint Table, StreamSchema Stream, Shard Open)> OpenShards()
        => from one in MetaRecords.All(core.State, RecordKind.Shard, Shard.Parser)
           where one.Record.EndIndex == 0
           let table = MetaKeys.TableOf(one.Key)
           select (table, core.Schemas.Find(table)!.Stream!, one.Record); // only an enabled stream has an open shard
}
