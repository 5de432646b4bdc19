using System.Globalization;
using DynaCluster.Client.Errors;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Client.Streams;

/// <summary>
/// Stores the leases and checkpoints of one application's workers in a table with partition key "stream" and sort key
/// "shard". Every update is conditional on the owner, so a worker that has lost its lease cannot change it.
/// </summary>
internal sealed class LeaseTable(DynaClient client, string table, string streamArn)
{
    private const string Stream = "stream";
    private const string ShardId = "shard";
    private const string CurrentSuffix = "#current";
    private const string StartSuffix = "#start";
    private const string HandlerSuffix = "#handler";

    public static (string Partition, string Sort) Key => (Stream, ShardId);

    /// <summary>The table can be used when this returns.</summary>
    public async Task CreateAsync(TimeSpan pause, TimeProvider time, CancellationToken token)
    {
        try
        {
            await client.CreateTableAsync(table, (Stream, "S"), (ShardId, "S"), token);
        }
        catch (ResourceInUseException)
        {
            // Another worker has made it, or is just doing so.
            while ((await client.DescribeTableAsync(table, token)).TableStatus == "CREATING")
            {
                await Task.Delay(pause, time, token);
            }
        }
    }

    public async Task<IReadOnlyDictionary<string, ShardLease>> ReadAsync(CancellationToken token)
        => await QueryAsync(streamArn, token).Select(LeaseOf)
            .ToDictionaryAsync(static lease => lease.ShardId, StringComparer.Ordinal, token);

    /// <summary>Records this stream as the one that the application reads from the tables with this name.</summary>
    /// <param name="replaces">If false, a stream that is already recorded stays.</param>
    /// <returns>The ARN of the recorded stream.</returns>
    public async Task<string> EnterAsync(TableDescription source, bool replaces, CancellationToken token)
    {
        string arn = replaces ? streamArn : await FindCurrentAsync(source, token) ?? streamArn;
        UpdateItemRequest request = new()
        {
            TableName = table,
            Key = new AttributeMap { [Stream] = source.TableArn + CurrentSuffix, [ShardId] = "all" },
            UpdateExpression = replaces ? "SET arn = :arn" : "SET arn = if_not_exists(arn, :arn)",
            ExpressionAttributeValues = { [":arn"] = arn },
            ReturnValues = "ALL_NEW",
        };
        return (await client.UpdateItemAsync(request, token)).Attributes["arn"].S;
    }

    /// <summary>Whether the application still reads an earlier stream of its table.</summary>
    public async Task<bool> IsBehindAsync(TableDescription source, CancellationToken token)
        => (await FindCurrentAsync(source, token) ?? streamArn) != streamArn;

    /// <summary>Records which handler and filter the checkpoints of a table belong to.</summary>
    /// <param name="replaces">If false, a recorded handler stays.</param>
    /// <returns>The recorded handler.</returns>
    public async Task<string> ClaimAsync(string source, string handler, bool replaces, CancellationToken token)
    {
        if (!replaces && await QueryAsync(source + HandlerSuffix, token).FirstOrDefaultAsync(token) is { } recorded)
        {
            return recorded["handler"].S;
        }

        UpdateItemRequest request = new()
        {
            TableName = table,
            Key = new AttributeMap { [Stream] = source + HandlerSuffix, [ShardId] = "all" },
            UpdateExpression = replaces ? "SET #h = :h" : "SET #h = if_not_exists(#h, :h)",
            ExpressionAttributeNames = { ["#h"] = "handler" },
            ExpressionAttributeValues = { [":h"] = handler },
            ReturnValues = "ALL_NEW",
        };
        return (await client.UpdateItemAsync(request, token)).Attributes["handler"].S;
    }

    /// <summary>The positions by shard ID at which the application started; empty for a start at the horizon.</summary>
    public async Task<AttributeMap> ReadStartAsync(CancellationToken token)
        => (await QueryAsync(streamArn + StartSuffix, token).FirstOrDefaultAsync(token))?["positions"].M ?? new();

    /// <summary>Stores the starting positions of all shards in one write, unless another worker was first.</summary>
    public Task ProposeStartAsync(AttributeMap positions, CancellationToken token) => client.UpdateItemAsync(
        new UpdateItemRequest
        {
            TableName = table,
            Key = new AttributeMap { [Stream] = streamArn + StartSuffix, [ShardId] = "all" },
            UpdateExpression = "SET positions = if_not_exists(positions, :p)",
            ExpressionAttributeValues = { [":p"] = positions },
        },
        token);

    /// <summary>Does nothing when there is a lease of the shard.</summary>
    public async Task AddAsync(string shard, ShardPosition position, CancellationToken token)
    {
        PutItemRequest request = new()
        {
            TableName = table,
            Item = new AttributeMap
            {
                [Stream] = streamArn,
                [ShardId] = shard,
                ["owner"] = "-",
                ["counter"] = 0,
                ["position"] = position.Word,
            },
            ConditionExpression = "attribute_not_exists(#s)",
        };
        request.ExpressionAttributeNames.Add("#s", Stream);
        try
        {
            await client.PutItemAsync(request, token);
        }
        catch (ConditionalCheckFailedException)
        {
            // Another worker was first.
        }
    }

    /// <summary>Stores a lease with its new owner, counter and position.</summary>
    /// <param name="owner">The expected owner. The stored counter must also be lower than the new one, which rejects
    /// both a delayed write and the takeover of a lease that was renewed after it was read.</param>
    /// <returns>The stored lease, or null if another worker has changed it.</returns>
    public Task<ShardLease?> WriteAsync(string owner, ShardLease next, CancellationToken token) => UpdateAsync(
        new UpdateItemRequest
        {
            TableName = table,
            Key = KeyOf(next),
            UpdateExpression = "SET #o = :o, #c = :c, #p = :p" + (owner == next.Owner ? "" : " REMOVE successor"),
            ConditionExpression = "#o = :was AND #c < :c",
            ExpressionAttributeNames = { ["#o"] = "owner", ["#c"] = "counter", ["#p"] = "position" },
            ExpressionAttributeValues =
            {
                [":o"] = next.Owner, [":c"] = next.Counter, [":p"] = next.Position.Word, [":was"] = owner,
            },
        },
        token);

    /// <summary>Asks a running owner to hand over its lease between two batches.</summary>
    public Task RequestAsync(ShardLease lease, string worker, CancellationToken token) => UpdateAsync(
        new UpdateItemRequest
        {
            TableName = table,
            Key = KeyOf(lease),
            UpdateExpression = "SET successor = if_not_exists(successor, :worker)",
            ConditionExpression = "#o = :was",
            ExpressionAttributeNames = { ["#o"] = "owner" },
            ExpressionAttributeValues = { [":worker"] = worker, [":was"] = lease.Owner },
        },
        token);

    public Task DeleteAsync(ShardLease lease, CancellationToken token)
        => client.DeleteAsync(table, KeyOf(lease), token);

    /// <summary>Older checkpoints have the record under the table's id.</summary>
    private async Task<string?> FindCurrentAsync(TableDescription source, CancellationToken token)
        => (await QueryAsync(source.TableArn + CurrentSuffix, token)
            .Concat(QueryAsync(source.TableId + CurrentSuffix, token)).FirstOrDefaultAsync(token))?["arn"].S;

    private async Task<ShardLease?> UpdateAsync(UpdateItemRequest request, CancellationToken token)
    {
        request.ReturnValues = "ALL_NEW";
        try
        {
            return LeaseOf((await client.UpdateItemAsync(request, token)).Attributes);
        }
        catch (ConditionalCheckFailedException)
        {
            return null;
        }
    }

    private IAsyncEnumerable<AttributeMap> QueryAsync(string partition, CancellationToken token) => client.QueryAsync(
        new QueryRequest
        {
            TableName = table,
            ConsistentRead = true,
            KeyConditionExpression = "#s = :s",
            ExpressionAttributeNames = { ["#s"] = Stream },
            ExpressionAttributeValues = { [":s"] = partition },
        },
        token);

    private AttributeMap KeyOf(ShardLease lease) => new() { [Stream] = streamArn, [ShardId] = lease.ShardId };

    private static ShardLease LeaseOf(AttributeMap item) => new(
        item[ShardId].S,
        item["owner"].S,
        long.Parse(item["counter"].N, CultureInfo.InvariantCulture),
        new ShardPosition(item["position"].S),
        item.Values.GetValueOrDefault("successor")?.S);
}
