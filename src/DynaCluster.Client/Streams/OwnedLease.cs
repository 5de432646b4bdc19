using DynaCluster.Client.Errors;

namespace DynaCluster.Client.Streams;

/// <summary>A lease that this worker owns. It renews itself until it is lost or disposed.</summary>
internal sealed class OwnedLease : IAsyncDisposable
{
    private static readonly TimeSpan s_releaseTimeout = TimeSpan.FromSeconds(3);

    private readonly LeaseTable _table;
    private readonly StreamConsumerOptions _options;
    private readonly CancellationTokenSource _lost;
    private readonly SemaphoreSlim _writing = new(1);
    private readonly Task _renewing;
    private Task _checkpoint = Task.CompletedTask;
    private ShardLease _stored;
    private long _counter;

    private OwnedLease(LeaseTable table, ShardLease stored, StreamConsumerOptions options, long sentAt)
    {
        (_table, _stored, _options, _counter, Position) = (table, stored, options, stored.Counter, stored.Position);
        _lost = new CancellationTokenSource(Remaining(sentAt), options.Time);
        _renewing = RenewAsync();
    }

    /// <summary>Cancelled as soon as another worker may own the shard.</summary>
    public CancellationToken Lost => _lost.Token;

    /// <summary>The position up to which all records are processed. The next write stores it.</summary>
    public ShardPosition Position { get; set; }

    /// <summary>Whether another worker has asked for the shard.</summary>
    public bool IsRequested => _stored.Successor is not null;

    /// <returns>Null if the lease has changed since it was read.</returns>
    public static async Task<OwnedLease?> TakeAsync(
        LeaseTable table, ShardLease lease, StreamConsumerOptions options, CancellationToken token)
    {
        long sentAt = options.Time.GetTimestamp();
        ShardLease next = lease with { Owner = options.Worker, Counter = lease.Counter + 1 };
        return await table.WriteAsync(lease.Owner, next, token) is { } stored
            ? new OwnedLease(table, stored, options, sentAt)
            : null;
    }

    /// <summary>Starts to store the position in the background, so that batches do not wait for disk syncs.</summary>
    /// <returns>False if the previous checkpoint is still being written.</returns>
    public bool TryStartCheckpoint()
    {
        if (!_checkpoint.IsCompletedSuccessfully)
        {
            return false;
        }

        _checkpoint = CheckpointAsync();
        return true;
    }

    /// <summary>Stores the position, and releases the lease or hands it to the worker that asked for it.</summary>
    public async ValueTask DisposeAsync()
    {
        await _lost.CancelAsync();
        using CancellationTokenSource timeout = new(s_releaseTimeout, _options.Time);
        try
        {
            await Task.WhenAll(_renewing, _checkpoint);
            await WriteAsync(_stored.Successor ?? LeasePlan.Nobody, timeout.Token);
        }
        catch (OperationCanceledException)
        {
            // The lease expires instead.
        }
        finally
        {
            _lost.Dispose();
            _writing.Dispose();
        }
    }

    private async Task RenewAsync()
    {
        try
        {
            while (true)
            {
                await Task.Delay(_options.LeaseDuration / 4, _options.Time, Lost);
                await WriteAsync(_options.Worker, Lost);
            }
        }
        catch (OperationCanceledException)
        {
            // Lost or disposed.
        }
    }

    private async Task CheckpointAsync()
    {
        try
        {
            await WriteAsync(_options.Worker, Lost);
        }
        catch (OperationCanceledException)
        {
            // The release stores the position.
        }
    }

    /// <summary>Stores the position and extends the lease. A failure is reported, and left to the next write.</summary>
    private async Task WriteAsync(string owner, CancellationToken token)
    {
        await _writing.WaitAsync(token);
        try
        {
            // Each attempt has a higher counter, so it succeeds whatever the outcome of the previous one was.
            ShardLease next = _stored with { Owner = owner, Counter = ++_counter, Position = Position };
            long sentAt = _options.Time.GetTimestamp();
            if (await _table.WriteAsync(_options.Worker, next, token) is { } stored)
            {
                _stored = stored;
                _lost.CancelAfter(Remaining(sentAt));
            }
            else
            {
                await _lost.CancelAsync();
            }
        }
        catch (DynaException failure)
        {
            _options.Failed(failure);
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <summary>Other workers count from when they see a write, so counting from when it was sent ends first.</summary>
    private TimeSpan Remaining(long sentAt)
        => TimeSpan.FromTicks(Math.Max(0, (_options.LeaseDuration - _options.Time.GetElapsedTime(sentAt)).Ticks));
}
