using DynaCluster.Client.Errors;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Client.Streams;

/// <summary>Reads one shard forward; gets a new iterator when its own has expired. Not thread-safe.</summary>
internal sealed class ShardCursor(DynaClient client, string streamArn, string shardId, ShardPosition position)
{
    /// <summary>A replica that does not know a new shard yet also reports it as trimmed, for up to a second.</summary>
    private const int TrimConfirmations = 12;

    private string? _iterator;
    private int _trims;

    public string ShardId => shardId;

    /// <summary>Behind the last record that was read.</summary>
    public ShardPosition Position { get; private set; } = position;

    /// <summary>Closed and drained: its children may be read.</summary>
    public bool IsEnded => Position.IsEnd;

    /// <summary>Called with the shard ID when records were trimmed before they were read.</summary>
    public Action<string>? Lost { get; init; }

    /// <summary>The shard's first sequence number, if a read from the horizon must detect trimmed records.</summary>
    public string? ExpectedStart { get; set; }

    /// <inheritdoc cref="StreamConsumerOptions.IsTrigger"/>
    public bool IsOfTrigger { get; init; }

    /// <summary>Fixes the position, so that all later changes are read.</summary>
    public async Task OpenAsync(CancellationToken token)
    {
        if (_iterator is not null || IsEnded)
        {
            return;
        }

        GetShardIteratorRequest request = Position.RequestFor(streamArn, shardId);
        if (Position == ShardPosition.Horizon && ExpectedStart is not null)
        {
            (request.ShardIteratorType, request.SequenceNumber) = ("AT_SEQUENCE_NUMBER", ExpectedStart);
        }

        _iterator = await client.GetShardIteratorAsync(request, token);
    }

    /// <summary>The next records; empty: there are none at the moment, or never will be.</summary>
    public async Task<IReadOnlyList<StreamRecord>> ReadAsync(int limit, CancellationToken token)
    {
        if (IsEnded)
        {
            return [];
        }

        try
        {
            await OpenAsync(token);
            GetRecordsResponse page = await client.GetRecordsAsync(
                new GetRecordsRequest { ShardIterator = _iterator, Limit = limit, IsOfTrigger = IsOfTrigger }, token);
            _trims = 0;
            _iterator = page.NextShardIterator.Length == 0 ? null : page.NextShardIterator;
            if (page.Records.Count > 0)
            {
                Position = ShardPosition.After(page.Records[^1].SequenceNumber);
            }

            if (_iterator is null)
            {
                Position = ShardPosition.End;
            }

            return page.Records;
        }
        catch (DynaException expired) when (expired.Name == "ExpiredIteratorException")
        {
            _iterator = null;
            return [];
        }
        catch (DynaException trimmed) when (trimmed.Name == "TrimmedDataAccessException")
        {
            if (++_trims == TrimConfirmations)
            {
                (_iterator, _trims, Position, ExpectedStart) = (null, 0, ShardPosition.Horizon, null);
                Lost?.Invoke(shardId);
            }

            return [];
        }
    }
}
