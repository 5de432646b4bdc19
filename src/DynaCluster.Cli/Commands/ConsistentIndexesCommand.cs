using System.CommandLine;
using DynaCluster.Client;
using DynaCluster.Client.Errors;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna table consistent-indexes: sets the table's tag, and checks it with a consistent read.</summary>
internal sealed class ConsistentIndexesCommand(CliContext context)
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_readPatience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    private readonly Argument<string> _table = new("TABLE") { Description = "The name of the table." };

    private readonly Argument<string?> _state = new("STATE")
    {
        Description = "The new setting. Default: change nothing.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public Command Create()
    {
        _state.AcceptOnlyFromAmong(ConsistentIndexes.On, ConsistentIndexes.Off);
        return new(
            "consistent-indexes",
            "Show or set whether writes wait for the table's global secondary indexes, so that those accept "
            + $"ConsistentRead. It is the tag {ConsistentIndexes.Tag}, which DynamoDB ignores.")
        {
            _table, _state,
        };
    }

    public async Task<int> RunAsync(ParseResult parsed, DynaClient client, CancellationToken token)
    {
        TableDescription table = await client.DescribeTableAsync(parsed.GetRequiredValue(_table), token);
        string? wanted = parsed.GetValue(_state);
        await (wanted switch
        {
            ConsistentIndexes.On => client.TagAsync(table.TableArn, [new(ConsistentIndexes.Tag, wanted)], token),
            ConsistentIndexes.Off => client.UntagAsync(table.TableArn, [ConsistentIndexes.Tag], token),
            _ => Task.CompletedTask,
        });
        bool isOn = wanted is not null ? wanted == ConsistentIndexes.On
            : (await client.ListTagsAsync(table.TableArn, token))
                .Any(static tag => tag is { Key: ConsistentIndexes.Tag, Value: ConsistentIndexes.On });
        string? index =
            table.GlobalSecondaryIndexes.FirstOrDefault(static one => one.IndexStatus == "ACTIVE")?.IndexName;
        string detail = !isOn ? " Writes do not wait for the indexes, unless a partition group has been unavailable "
                + "since before the change; `dyna status` shows that."
            : index is null ? " The table has no active global secondary index to check that with."
            : await CheckAsync(client, table.TableName, index, token);
        context.WriteLine(
            $"Consistent indexes of {table.TableName} in {table.TableArn.Split(':')[3]} are {(isOn ? "on" : "off")}."
            + detail + (table.Replicas.Count > 0 ? " Each other region has its own setting." : ""));
        return CliExitCodes.Done;
    }

    private async Task<string> CheckAsync(DynaClient client, string table, string index, CancellationToken token)
    {
        ScanRequest probe =
            new() { TableName = table, IndexName = index, ConsistentRead = true, Limit = 1, Select = "COUNT" };
        long begun = context.Time.GetTimestamp();
        for (bool isFirst = true; ; isFirst = false)
        {
            using CancellationTokenSource late = new(s_readPatience, context.Time);
            using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, token);
            try
            {
                await client.ScanPageAsync(probe, ending.Token);
                return $" A consistent read of {index} has succeeded.";
            }
            catch (OperationCanceledException e) when (!token.IsCancellationRequested)
            {
                throw new CliException(
                    $"The table has the tag, but a consistent read of {index} has not succeeded within "
                    + $"{s_readPatience.TotalSeconds} s. Run `dyna status`, which shows unavailable groups.", e);
            }
            catch (DynaException e) when (e.Name == "AccessDeniedException")
            {
                return $" That they have taken effect was not checked, because you may not scan {index}.";
            }
            catch (DynaException e) when (e.Message == ApiErrors.ConsistentIndexRead.Message)
            {
                throw new CliException(
                    "The table has the tag, but this server rejects consistent reads of its indexes. Restart every "
                    + "node without --strict-validation.", e);
            }
            catch (DynaException e) when (e.Message == ApiErrors.IndexesNotConsistentYet.Message
                && context.Time.GetElapsedTime(begun) < s_patience)
            {
                context.Errors.Write(isFirst ? "Waiting until the indexes have all earlier changes.\n" : "");
                await Task.Delay(s_pause, context.Time, token);
            }
        }
    }
}
