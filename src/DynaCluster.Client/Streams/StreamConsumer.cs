using DynaCluster.Client.Errors;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Client.Streams;

/// <summary>
/// Delivers every record of a table's stream to a handler at least once, in order for each item. Checkpoints are stored
/// in a table, so reading resumes after a restart. The workers of one application share the shards through leases and
/// take over the shards of a failed worker. A parent shard is read before its children.
/// </summary>
public sealed class StreamConsumer
{
    private readonly DynaClient _client;
    private readonly StreamConsumerOptions _options;
    private readonly Func<StreamBatch, CancellationToken, Task> _react;
    private readonly Dictionary<string, (long Counter, long Since)> _seen = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Task> _reading = new(StringComparer.Ordinal);
    private readonly HashSet<string> _undeletable = new(StringComparer.Ordinal);
    private string? _leasedStream;

    /// <summary>Creates a worker. Call <see cref="RunAsync"/> to start it.</summary>
    /// <param name="react">The batch handler. A batch counts as processed when the handler completes. If the handler
    /// throws, the same batch is delivered again. Its token is cancelled when the worker stops or loses the shard's
    /// lease.</param>
    public StreamConsumer(
        DynaClient client, StreamConsumerOptions options, Func<StreamBatch, CancellationToken, Task> react)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(options.BatchMax);
        _client = client;
        _options = options;
        _react = react;
    }

    /// <summary>
    /// Reads the stream until the token is cancelled, or until the stream is disabled and fully read. Call this only
    /// once. If the application last read an earlier stream of the table, or of a deleted table with its name, it first
    /// reads that one and those since.
    /// </summary>
    /// <exception cref="StreamGapException">Records have expired unread, and
    /// <see cref="StreamConsumerOptions.Lost"/> is not set.</exception>
    /// <exception cref="ValidationException">The table has no stream.</exception>
    public async Task RunAsync(CancellationToken token)
    {
        TableDescription table = await _client.DescribeTableAsync(_options.Table, token);
        string arn = table.LatestStreamArn;
        if (arn.Length == 0)
        {
            throw new ValidationException($"{_options.Table} has no stream: enable one with UpdateTable.")
            {
                Name = "ValidationException",
            };
        }

        LeaseTable leases = new(_client, _options.CheckpointTable, arn);
        await leases.CreateAsync(_options.IdlePause, _options.Time, token);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(token);
        try
        {
            string earlier = await RetryAsync(() => leases.EnterAsync(table, replaces: false, token), token);
            foreach (string next in earlier == arn ? [] : await RetryAsync(() => ListAsync(earlier, arn, token), token))
            {
                await FinishEarlierAsync(earlier, ending.Token);
                LeaseTable entered = new(_client, _options.CheckpointTable, next);
                earlier = await RetryAsync(
                    async () =>
                    {
                        await entered.ProposeStartAsync(new(), token); // a later stream is read from its beginning
                        return await entered.EnterAsync(table, replaces: true, token);
                    },
                    token);
            }

            await ReadToEndAsync(arn, leases, ending.Token);
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            // Stopped: what it had read is kept.
        }
        finally
        {
            await ending.CancelAsync();
            await Task.WhenAll(_reading.Values);
        }
    }

    /// <summary>The streams after one, up to the latest. Their ARNs end with the time of their creation.</summary>
    private async Task<string[]> ListAsync(string earlier, string latest, CancellationToken token)
    {
        try
        {
            IEnumerable<StreamSummary> all = await _client.ListStreamsAsync(_options.Table, token).ToListAsync(token);
            return [.. all.Select(static stream => stream.StreamArn).Order(StringComparer.Ordinal)
                .Where(arn => string.CompareOrdinal(earlier, arn) < 0 && string.CompareOrdinal(arn, latest) < 0),
                latest];
        }
        catch (DynaException denied) when (denied.Name == "AccessDeniedException")
        {
            _options.Failed(denied);
            return [latest];
        }
    }

    private async Task<T> RetryAsync<T>(Func<Task<T>> call, CancellationToken token)
    {
        while (true)
        {
            try
            {
                return await call();
            }
            catch (DynaException failure) when (failure is not ResourceNotFoundException)
            {
                _options.Failed(failure);
                await Task.Delay(_options.LookPause, _options.Time, token);
            }
        }
    }

    private async Task ReadToEndAsync(string arn, LeaseTable leases, CancellationToken token)
    {
        while (!await LookAsync(arn, leases, token))
        {
            // The end of a shard makes its children readable, or shows that the table is gone.
            using var paused = CancellationTokenSource.CreateLinkedTokenSource(token);
            await Task.WhenAny(_reading.Values.Where(static reading => !reading.IsCompleted)
                .Append(Task.Delay(_options.LookPause, _options.Time, paused.Token)));
            await paused.CancelAsync();
            token.ThrowIfCancellationRequested();
        }
    }

    private async Task FinishEarlierAsync(string arn, CancellationToken token)
    {
        LeaseTable leases = new(_client, _options.CheckpointTable, arn);
        try
        {
            await ReadToEndAsync(arn, leases, token);
        }
        catch (ResourceNotFoundException) when (_reading.Count == 0)
        {
            foreach (ShardLease lease in (await RetryAsync(() => leases.ReadAsync(token), token)).Values
                .Where(one => !one.Position.IsEnd))
            {
                _options.Lost(lease.ShardId);
            }
        }
    }

    /// <returns>True: the stream is disabled and everything of it was read.</returns>
    private async Task<bool> LookAsync(string arn, LeaseTable leases, CancellationToken token)
    {
        try
        {
            await (_options.Polling?.Invoke(leases, token) ?? Task.CompletedTask);

            // The leases are read first, so that a lease without a shard is one of an expired shard, not of a new one.
            IReadOnlyDictionary<string, ShardLease> before = await leases.ReadAsync(token);
            if (before.Count == 0 && _leasedStream == arn && _options.IsTrigger)
            {
                // Another process has created the table again after a reset. New leases would repeat all records.
                throw new ResourceNotFoundException($"The checkpoints in {_options.CheckpointTable} were deleted.");
            }

            StreamDescription stream = await _client.DescribeStreamAsync(arn, token);
            IReadOnlyList<ShardLease> readable = LeasePlan.Readable(
                stream.Shards, await AddLeasesAsync(stream, leases, before, token));
            _leasedStream = stream.Shards.Count > 0 ? arn : null;
            foreach ((string shard, Task reading) in _reading.Where(static one => one.Value.IsCompleted).ToArray())
            {
                _reading.Remove(shard);
                await reading;
            }

            await BalanceAsync(stream, leases, readable, token);
            _options.Polled(_reading.Count);
            await RemoveExpiredAsync(
                leases, before.Values.ExceptBy(stream.Shards.Select(one => one.ShardId), one => one.ShardId), token);
            return stream.StreamStatus == "DISABLED" && readable.Count == 0 && _reading.Count == 0;
        }
        catch (DynaException failure) when (failure is not (ResourceNotFoundException or StreamGapException))
        {
            _options.Failed(failure);
            return false;
        }
    }

    private async Task RemoveExpiredAsync(LeaseTable leases, IEnumerable<ShardLease> expired, CancellationToken token)
    {
        foreach (ShardLease lease in expired.Where(one => !_undeletable.Contains(one.ShardId)))
        {
            if (!lease.Position.IsEnd)
            {
                _options.Lost(lease.ShardId);
                await leases.WriteAsync( // so that the loss is reported once, even if the lease stays
                    lease.Owner, lease with { Counter = lease.Counter + 1, Position = ShardPosition.End }, token);
            }

            try
            {
                await leases.DeleteAsync(lease, token);
            }
            catch (DynaException denied) when (denied.Name == "AccessDeniedException")
            {
                _undeletable.Add(lease.ShardId); // the permission is optional: the lease only takes up space
            }
        }
    }

    /// <summary>Creates the leases of new shards, and returns all leases.</summary>
    private async Task<IReadOnlyDictionary<string, ShardLease>> AddLeasesAsync(
        StreamDescription stream, LeaseTable leases, IReadOnlyDictionary<string, ShardLease> known,
        CancellationToken token)
    {
        string[] added = [.. stream.Shards.Select(static shard => shard.ShardId).Except(known.Keys)];
        if (added.Length == 0)
        {
            return known;
        }

        if (known.Count == 0 && _options.FromTime is { } time)
        {
            // A time that the server rejects must not be stored.
            await _client.GetShardIteratorAsync(ShardPosition.At(time).RequestFor(stream.StreamArn, added[0]), token);
            AttributeMap positions = new();
            Array.ForEach(added, shard => positions[shard] = ShardPosition.At(time).Word);
            await leases.ProposeStartAsync(positions, token);
        }
        else if (known.Count == 0 && !_options.FromHorizon)
        {
            await leases.ProposeStartAsync(
                await LatestPositions.FindAsync(_client, stream, _options.IsTrigger, token), token);
        }

        AttributeMap start = await leases.ReadStartAsync(token);
        foreach (string shard in added)
        {
            await leases.AddAsync(
                shard, start.Values.GetValueOrDefault(shard) is { } at ? new(at.S) : ShardPosition.Horizon, token);
        }

        return await leases.ReadAsync(token);
    }

    /// <summary>Starts to read the shards that were handed to this worker, and acquires more up to its share.</summary>
    private async Task BalanceAsync(
        StreamDescription stream, LeaseTable leases, IReadOnlyList<ShardLease> readable, CancellationToken token)
    {
        Func<ShardLease, bool> isFree = Watch(readable);
        foreach (ShardLease lease in readable.Where(lease => lease.Owner == _options.Worker)
            .Union(LeasePlan.ToTake(readable, _options.Worker, isFree))
            .Where(lease => !_reading.ContainsKey(lease.ShardId)))
        {
            if (lease.Owner != _options.Worker && !isFree(lease))
            {
                await leases.RequestAsync(lease, _options.Worker, token);
            }
            else if (await OwnedLease.TakeAsync(leases, lease, _options, token) is { } owned)
            {
                ShardCursor cursor = new(_client, stream.StreamArn, lease.ShardId, lease.Position)
                {
                    Lost = _options.Lost,
                    IsOfTrigger = _options.IsTrigger,
                    ExpectedStart = lease.Counter == 0 ? null
                        : stream.Shards.First(shard => shard.ShardId == lease.ShardId).StartingSequenceNumber,
                };
                _reading.Add(
                    lease.ShardId, new ShardWorker(stream.StreamArn, cursor, owned, _options, _react).RunAsync(token));
            }
        }
    }

    /// <summary>Whose counter stands still for a lease's duration, by this worker's own clock, is gone.</summary>
    private Func<ShardLease, bool> Watch(IReadOnlyList<ShardLease> leases)
    {
        foreach (string finished in _seen.Keys.Except(leases.Select(static lease => lease.ShardId)).ToArray())
        {
            _seen.Remove(finished);
        }

        long now = _options.Time.GetTimestamp();
        foreach (ShardLease lease in leases)
        {
            if (!_seen.TryGetValue(lease.ShardId, out (long Counter, long Since) seen) || seen.Counter != lease.Counter)
            {
                _seen[lease.ShardId] = (lease.Counter, now);
            }
        }

        return lease => lease.Owner == LeasePlan.Nobody
            || _options.Time.GetElapsedTime(_seen[lease.ShardId].Since, now) > _options.LeaseDuration;
    }
}
