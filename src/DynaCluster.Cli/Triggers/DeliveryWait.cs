using DynaCluster.Client;
using DynaCluster.Client.Errors;
using DynaCluster.Client.Streams;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Triggers;

/// <summary>dyna trigger --wait: waits until the checkpoints of a trigger have passed all changes of its table.
/// </summary>
/// <param name="staleness">For how long the replica that serves a read may lack a change.</param>
internal sealed class DeliveryWait(DynaClient client, StreamConsumerOptions trigger, TimeSpan staleness)
{
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(25);

    /// <exception cref="CliException">The table has no stream, or changes are still pending at the timeout.</exception>
    public async Task RunAsync(TimeSpan timeout, CancellationToken token)
    {
        long begun = trigger.Time.GetTimestamp();
        while (!await IsDeliveredAsync(token))
        {
            if (trigger.Time.GetElapsedTime(begun) > timeout)
            {
                throw new CliException($"The trigger {trigger.Application} has not delivered all changes of "
                    + $"{trigger.Table} within {timeout.TotalSeconds} s. Check that it runs with the same --name and "
                    + "that its handler succeeds, or raise --timeout.");
            }

            await Task.Delay(s_poll, trigger.Time, token);
        }
    }

    /// <summary>The checkpoints are read first, so the shards include what the handler itself has written.</summary>
    private async Task<bool> IsDeliveredAsync(CancellationToken token)
    {
        TableDescription table = await client.DescribeTableAsync(trigger.Table, token);
        string arn = table.LatestStreamArn.Length > 0
            ? table.LatestStreamArn
            : throw new CliException($"{trigger.Table} has no stream, so no trigger delivers its changes.");
        LeaseTable checkpoints = new(client, trigger.Application, arn);
        try
        {
            if (await checkpoints.IsBehindAsync(table, token))
            {
                return false;
            }

            IReadOnlyDictionary<string, ShardLease> leases = await checkpoints.ReadAsync(token);
            await Task.Delay(staleness, trigger.Time, token);
            foreach (StreamShard shard in (await client.DescribeStreamAsync(arn, token)).Shards)
            {
                if (!leases.TryGetValue(shard.ShardId, out ShardLease? lease) || (!lease.Position.IsEnd
                    && await LatestPositions.FirstRecordAsync(
                        client, lease.Position.RequestFor(arn, shard.ShardId), isOfTrigger: true, token) is not null))
                {
                    return false;
                }
            }

            return true;
        }
        catch (DynaException early) when (early is ResourceNotFoundException or { Name: "TrimmedDataAccessException" })
        {
            return false; // the trigger has not started yet, or a replica does not know a new shard
        }
    }
}
