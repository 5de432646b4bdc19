using System.Collections.Concurrent;
using DynaCluster.Consensus;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Sequencing;

/// <summary>
/// Decides which writes a group's leader rejects for lack of disk space. The group never discards changes to make
/// room. It first rejects the writes of the tables whose changes wait for a consumer, so that the other tables keep
/// the space above the reserve. Thread-safe.
/// </summary>
internal sealed class DiskGuard(ClusterDisks disks, IReplicatedLog log, GroupSchemas schemas)
{
    /// <summary>The Kinesis feeds that are late, by their table and their first schema version.</summary>
    private readonly ConcurrentDictionary<(uint Table, uint Since), bool> _lateFeeds = new();

    private volatile bool _isJournalLate;

    /// <summary>Whether the archive is unreachable or too slow.</summary>
    public bool IsJournalLate
    {
        get => _isJournalLate;
        set => _isJournalLate = value;
    }

    /// <inheritdoc cref="ClusterDisks.LacksQuorum(Membership)"/>
    public bool LacksSpace => disks.LacksQuorum(log.Members);

    /// <inheritdoc cref="ClusterDisks.IsLowOnQuorum"/>
    public bool IsLow => disks.IsLowOnQuorum(log.Members) || LacksSpace;

    public void NoteFeed(KinesisFeed feed, bool isLate)
        => _ = isLate
            ? _lateFeeds.TryAdd((feed.Table, feed.SinceVersion), true)
            : _lateFeeds.TryRemove((feed.Table, feed.SinceVersion), out _);

    /// <returns>Null if the request may be evaluated.</returns>
    public ApiError? Check(IGroupRequest request)
    {
        if (!IsLow || !(request.NeedsRoom || request.DeletesItems))
        {
            return null;
        }

        bool addsData = request.NeedsRoom;
        Target? first = request is ReplicationRequest replication ? replication.Batch.Target : request.Target;
        return request.OtherTargets.Prepend(first).OfType<Target>().Select(target => schemas.Find(target.Table))
                .OfType<TableSchema>().Select(table => ErrorOf(table, addsData)).OfType<ApiError>().FirstOrDefault()
            ?? (addsData && LacksSpace ? ApiErrors.DiskNearlyFull() : null);
    }

    /// <summary>The consumer because of which the table's writes are rejected; Unspecified if there is none.</summary>
    /// <param name="addsData">False for deletes.</param>
    public ChangeConsumer FindBlocker(TableSchema table, bool addsData)
    {
        if (!table.HasChangeLog || !IsLow)
        {
            return ChangeConsumer.Unspecified;
        }

        if (_lateFeeds.Any(feed => feed.Key.Table == table.Id))
        {
            return ChangeConsumer.Kinesis;
        }

        // A journal that is about to stall would be noticed only after the deletes had used up the reserve.
        if (table.Recording != 0 && (IsJournalLate || (!addsData && LacksSpace && disks.Own.IsCritical)))
        {
            return ChangeConsumer.Journal;
        }

        // A change record has the old item if any consumer needs it, and stays for as long as the stream does.
        bool keepsOldItems = table.Recording != 0 || table.Kinesis is not null
            || table.Stream?.Images is StreamImages.OldImage or StreamImages.NewAndOldImages;
        return table.Stream is not null && LacksSpace && (addsData || keepsOldItems)
            ? ChangeConsumer.Stream
            : ChangeConsumer.Unspecified;
    }

    private ApiError? ErrorOf(TableSchema table, bool addsData) => FindBlocker(table, addsData) switch
    {
        ChangeConsumer.Journal when !IsJournalLate => ApiErrors.ReserveHalfUsed(table.Name),
        ChangeConsumer.Stream when !addsData => ApiErrors.DeleteIsStreamed(table.Name),
        ChangeConsumer.Journal => ApiErrors.JournalWaits(table.Name),
        ChangeConsumer.Kinesis => ApiErrors.KinesisWaits(table.Name),
        ChangeConsumer.Stream => ApiErrors.StreamKeepsChanges(table.Name),
        _ => null,
    };
}
