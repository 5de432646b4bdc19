using DynaCluster.Model.Changes;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Streams;

/// <summary>Finds the position of a time in a shard by binary search over the group's log indexes. The changes of one
/// log entry have the same time, and times rise with the index.</summary>
internal sealed class ShardTimeSearch(RouterContext context, StreamDefinition stream, ShardAddress shard)
{
    /// <returns>The position from which on no record's ApproximateCreationDateTime is earlier than the time.</returns>
    public async Task<Outcome<ChangeOffset>> FindAsync(long timeMs, CancellationToken token)
    {
        Outcome<ChangesResponse> end = await ReadAsync(ChangeStart.Latest, new ChangePosition(), token);
        if (end.Error is not null)
        {
            return end.Error;
        }

        // Records before low are earlier than the time, and those from high on are not.
        (long low, long high) = (shard.Start, end.Value.Next.Index);
        while (low < high)
        {
            long middle = low + ((high - low) / 2);
            Outcome<Change?> first = await FirstAsync(middle, high, token);
            if (first.Error is not null)
            {
                return first.Error;
            }

            (low, high) = first.Value is { } change && CreationMs(change) < timeMs
                ? (change.Position.Index + 1, high)
                : (low, middle);
        }

        return new ChangeOffset(low, 0);
    }

    /// <summary>Records show their time in whole seconds.</summary>
    private static long CreationMs(Change change)
        => HybridTime.Milliseconds(new ChangeRecord(change.Record.Span).CommittedAt) / 1000 * 1000;

    /// <returns>The first retained record from an index on; null if there is none before the end.</returns>
    private async Task<Outcome<Change?>> FirstAsync(long index, long end, CancellationToken token)
    {
        for (ChangePosition from = new() { Index = index }; from.Index < end;)
        {
            Outcome<ChangesResponse> read = await ReadAsync(ChangeStart.At, from, token);
            if (read.Error is not null || read.Value is { Trimmed: false } and not { Changes: [], HasMore: true })
            {
                return read.Error is { } error ? error : read.Value.Changes.FirstOrDefault();
            }

            from = read.Value.Trimmed ? read.Value.FirstKept : read.Value.Next;
        }

        return (Change?)null;
    }

    private async Task<Outcome<ChangesResponse>> ReadAsync(
        ChangeStart start, ChangePosition from, CancellationToken token)
    {
        ChangesRequest request = new()
        {
            Group = shard.Group,
            Table = stream.Table,
            Stream = stream.Id,
            Shard = shard.Start,
            From = from,
            Start = start,
            Limit = 1,
            MaxBytes = 1,
        };
        Outcome<ChangesResponse> read = await context.Partitions.AskAsync(request, token);
        return read.Error is null && read.Value.NoShard ? ApiErrors.TrimmedData : read;
    }
}
