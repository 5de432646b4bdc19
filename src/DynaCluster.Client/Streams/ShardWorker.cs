using DynaCluster.Client.Errors;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Client.Streams;

/// <summary>Passes the records of one leased shard to the handler, one batch at a time.</summary>
internal sealed class ShardWorker(
    string streamArn,
    ShardCursor cursor,
    OwnedLease lease,
    StreamConsumerOptions options,
    Func<StreamBatch, CancellationToken, Task> handler)
{
    private const int PageRecords = 1000;
    private const int BatchBytesMax = 6 << 20;

    /// <summary>Records that were read but not delivered: at most one batch and one page.</summary>
    private readonly List<StreamRecord> _pending = [];

    /// <summary>The read of the next page, which overlaps the delivery of the current one.</summary>
    private Task<IReadOnlyList<StreamRecord>>? _prefetch;

    /// <summary>The position after the pending records. The cursor can be one page further.</summary>
    private ShardPosition _readTo = cursor.Position;
    private long _windowStart;
    private long _readAt;
    private bool _needsCheckpoint;

    private TimeSpan WindowLeft => options.BatchWindow - options.Time.GetElapsedTime(_windowStart);

    private bool IsBatchReady => _pending.Count > 0
        && (_pending.Count >= options.BatchMax || WindowLeft <= TimeSpan.Zero || _readTo.IsEnd
            || _pending.Sum(static record => record.SizeBytes) >= BatchBytesMax);

    /// <summary>Runs until the shard ends, the lease is lost or requested, or the consumer stops.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stopping, lease.Lost);
        try
        {
            while (!lease.Position.IsEnd && !lease.IsRequested && !ending.IsCancellationRequested)
            {
                await (IsBatchReady ? DeliverAsync(ending.Token) : ReadAsync(ending.Token));
                if (_pending.Count == 0 && lease.Position != _readTo)
                {
                    (lease.Position, _needsCheckpoint) = (_readTo, true); // passes filtered records and the shard's end
                }

                _needsCheckpoint = _needsCheckpoint && !lease.TryStartCheckpoint();
            }
        }
        catch (OperationCanceledException) when (ending.IsCancellationRequested)
        {
            // The next owner continues from the checkpoint.
        }
        finally
        {
            await lease.DisposeAsync(); // also cancels the prefetch
            await Task.WhenAny(_prefetch ?? Task.CompletedTask);
        }
    }

    private async Task ReadAsync(CancellationToken token)
    {
        try
        {
            IReadOnlyList<StreamRecord> page = await (_prefetch ?? cursor.ReadAsync(PageRecords, token));
            _readTo = cursor.Position;
            _prefetch = page.Count > 0 ? cursor.ReadAsync(PageRecords, token) : null;
            _readAt = options.Time.GetTimestamp();
            _windowStart = _pending.Count == 0 ? _readAt : _windowStart;
            _pending.AddRange(page.Where(options.Filter));
            if (page.Count == 0 && !_readTo.IsEnd)
            {
                long left = _pending.Count == 0 ? long.MaxValue : WindowLeft.Ticks;
                await Task.Delay(TimeSpan.FromTicks(Math.Clamp(left, 0, options.IdlePause.Ticks)), options.Time, token);
            }
        }
        catch (DynaException failure) when (failure is not StreamGapException)
        {
            _prefetch = null;
            options.Failed(failure);
            await Task.Delay(options.RetryPause, options.Time, token);
        }
    }

    private async Task DeliverAsync(CancellationToken token)
    {
        int count = Math.Min(_pending.Count, options.BatchMax);
        StreamBatch batch = new(streamArn, cursor.ShardId, _pending[..count])
        {
            Progress = record => lease.Position = ShardPosition.After(record.SequenceNumber),
        };
        try
        {
            await handler(batch, token);
        }
        catch (Exception failure) when (failure is not OperationCanceledException || !token.IsCancellationRequested)
        {
            options.Failed(failure);
            await Task.Delay(options.RetryPause, options.Time, token);
            return;
        }

        batch.MarkProcessed(_pending[count - 1]);
        _pending.RemoveRange(0, count);
        _windowStart = _readAt;
        _needsCheckpoint = true;
    }
}
