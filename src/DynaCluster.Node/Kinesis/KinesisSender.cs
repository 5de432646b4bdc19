using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Node.Kinesis;

/// <summary>
/// Sends one feed during one leadership, a batch at a time. The checkpoint is stored after the endpoint has accepted
/// the changes before it, so the next leader may repeat changes but skips none.
/// </summary>
internal sealed class KinesisSender(KinesisFeed feed, GroupCore core, KinesisParts parts)
{
    /// <summary>The backlog of a disabled destination is retried for as long as DynamoDB retries any record. It is then
    /// discarded unless a delivery has succeeded recently.</summary>
    private static readonly TimeSpan s_kinesisDrainDuration = TimeSpan.FromHours(168);
    private static readonly TimeSpan s_recentDelivery = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan s_checkpointInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_warningInterval = TimeSpan.FromMinutes(1);

    /// <summary>While disk space is low, the table rejects writes once its changes have waited this long.</summary>
    private static readonly TimeSpan s_lowDiskGrace = TimeSpan.FromSeconds(30);

    private readonly Backoff _backoff =
        new(parts.Random.Fork(), TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(2));
    private readonly Outage _outage = new(core.Time);
    private readonly Dictionary<string, long> _warnedAt = [];
    private KinesisFeed _feed = feed;
    private long _deliveredAt = core.Time.GetTimestamp();
    private int _recordBytesMax = Limits.KinesisRecordBytesDefault;
    private long _backlogBytes;
    private long _oldestMs;

    private long _discardedIndex;

    public string Table => _feed.TableName;

    /// <summary>The size and age of the undelivered changes. Any thread may read it.</summary>
    public ChangeLag Lag => Volatile.Read(ref _oldestMs) is > 0 and long oldest
        ? new ChangeLag(Volatile.Read(ref _backlogBytes), AgeOf(oldest))
        : default;

    /// <summary>Gives up the changes up to a log index. Any thread may call it.</summary>
    public void Discard(long index) => Volatile.Write(ref _discardedIndex, index);

    /// <summary>Completes when the feed has been removed.</summary>
    public async Task RunAsync(CancellationToken token)
    {
        core.Metrics.Kinesis.Count(Table, KinesisMetrics.Discarded, 0); // an alert needs the series before it grows
        core.Metrics.Kinesis.Count(Table, KinesisMetrics.Oversized, 0);
        KinesisCheckpoint? stored =
            await core.Reads.RunAsync(_feed.Table, () => KinesisFeeds.CheckpointOf(core.State, _feed));
        long storedAt = core.Time.GetTimestamp();
        for (KinesisCheckpoint? at = stored; at is not null;)
        {
            token.ThrowIfCancellationRequested();
            Task changed = core.Changes.NextOf(_feed.Table);
            if (await core.Reads.RunOnDiskAsync(
                _feed.Table, () => KinesisBatch.Read(core.State, _feed, at, parts.Region)) is not { } batch)
            {
                return;
            }

            _feed = batch.Feed;
            await DeliverAsync(batch, at, token);
            at = batch.Next;
            KinesisCheckpointWrite write = new(_feed, at);
            if ((write.EndsFeed || (!at.Equals(stored) && core.Time.GetElapsedTime(storedAt) >= s_checkpointInterval))
                && (await core.Sequencer.SubmitAsync(write).WaitAsync(token)).Error is null)
            {
                (stored, storedAt) = (at, core.Time.GetTimestamp());
            }
            else if (batch.OldestMs == 0)
            {
                bool isIdle = at.Equals(stored) && _feed.EndIndex == 0;
                TimeSpan wait = isIdle ? Timeout.InfiniteTimeSpan : s_checkpointInterval;
                await changed.WaitAsync(wait, core.Time, token).ConfigureAwait(
                    ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            }
        }
    }

    /// <summary>Returns when every record has been accepted or discarded.</summary>
    private async Task DeliverAsync(KinesisBatch batch, KinesisCheckpoint from, CancellationToken token)
    {
        Volatile.Write(ref _oldestMs, batch.OldestMs);
        core.Disk.NoteFeed(_feed, isLate: Lag.Age >= s_lowDiskGrace);
        while (batch.Records.Count is > 0 and int count)
        {
            core.Disk.NoteFeed(_feed, isLate: Lag.Age >= s_lowDiskGrace);
            if (await FindReasonToDiscardAsync(batch, from) is { } reason)
            {
                Drop(count, KinesisMetrics.Discarded, reason);
                return;
            }

            if (await DropOversizedAsync(batch.Records, token))
            {
                continue;
            }

            string? problem = parts.IsSuspended
                ? "This cluster is a copy of a running one. See `dyna status`."
                : await parts.Settings.Endpoint.PutAsync(_feed.StreamArn, batch.Records, token);
            if (batch.Records.Count < count)
            {
                core.Metrics.Kinesis.Count(Table, KinesisMetrics.Delivered, count - batch.Records.Count);
                _deliveredAt = core.Time.GetTimestamp();
                _backoff.Reset();
                _outage.End();
            }

            if (problem is not null)
            {
                _recordBytesMax = Limits.KinesisRecordBytesDefault; // the stream's limit may have been lowered
                core.Metrics.Kinesis.Count(Table, KinesisMetrics.Retried, batch.Records.Count);
                if (_outage.NoteFailure() && _outage.IsPersistent)
                {
                    core.Events.KinesisUnavailable(core.Log.Group, Table, problem);
                }

                await Task.Delay(_backoff.Next(), core.Time, token);
            }
        }
    }

    /// <summary>
    /// Drops the records that are too large, but only after the stream has just confirmed its limit. Returns whether
    /// any were dropped.
    /// </summary>
    private async Task<bool> DropOversizedAsync(List<KinesisRecord> records, CancellationToken token)
    {
        if (!records.Exists(record => record.Bytes > _recordBytesMax)
            || await parts.Settings.Endpoint.FindRecordLimitAsync(_feed.StreamArn, token) is not { } limit)
        {
            return false;
        }

        _recordBytesMax = limit;
        int count = records.RemoveAll(record => record.Bytes > limit);
        Drop(count, KinesisMetrics.Oversized, $"their records exceed the stream's limit of {limit / 1024} KiB");
        return count > 0;
    }

    /// <summary>
    /// Returns why the batch must be discarded, or null. Also measures the backlog, and rereads the feed to notice its
    /// end.
    /// </summary>
    private async Task<string?> FindReasonToDiscardAsync(KinesisBatch batch, KinesisCheckpoint from)
    {
        (TableTotals totals, _feed) = await core.Reads.RunAsync(_feed.Table, () => (
            TableTotals.Decode(core.State.Get(ColumnFamily.Meta, TableTotals.Key(_feed.Table))),
            KinesisFeeds.Reread(core.State, _feed) ?? _feed));
        Volatile.Write(ref _backlogBytes, Math.Max(0, totals.Bytes(TableTotals.ChangeLog) - from.PassedBytes));
        if (batch.OldestIndex <= Volatile.Read(ref _discardedIndex))
        {
            return "an operator has discarded them";
        }

        if (_backlogBytes > parts.Settings.BacklogBytesMax)
        {
            return "the backlog exceeds --kinesis-backlog";
        }

        bool isAbandoned = _feed.EndIndex != 0 && core.Time.GetElapsedTime(_deliveredAt) >= s_recentDelivery
            && core.Clock.ExpiryTime - DateTimeOffset.FromUnixTimeMilliseconds(_feed.EndedAtMs)
                >= s_kinesisDrainDuration;
        return isAbandoned ? "the destination was disabled and its stream stayed unavailable for a week" : null;
    }

    private void Drop(int count, string result, string reason)
    {
        if (count == 0)
        {
            return;
        }

        core.Metrics.Kinesis.Count(Table, result, count);
        if (!_warnedAt.TryGetValue(result, out long at) || core.Time.GetElapsedTime(at) >= s_warningInterval)
        {
            _warnedAt[result] = core.Time.GetTimestamp();
            core.Events.KinesisChangesLost(core.Log.Group, Table, reason);
        }
    }

    private TimeSpan AgeOf(long unixMs)
        => TimeSpan.FromMilliseconds(Math.Max(0, core.Time.GetUtcNow().ToUnixTimeMilliseconds() - unixMs));
}
