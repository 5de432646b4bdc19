using System.Collections.Concurrent;
using System.Globalization;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Fixtures;

namespace DynaCluster.Cluster.Tests.Upgrades;

/// <summary>Tables made, used and deleted one after the other, and whether all nodes know what was answered.</summary>
/// <param name="maker">Asks for the changes.</param>
/// <param name="others">Asks whatever node about them.</param>
internal sealed class TableChurn(AmazonDynamoDBClient maker, AmazonDynamoDBClient others, string prefix)
{
    private const int KeptEvery = 5;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);
    private readonly List<string> _kept = [];

    public ConcurrentQueue<string> Failures { get; } = new();

    public int Made { get; private set; }

    public async Task RunAsync(CancellationToken token)
    {
        while (!token.IsCancellationRequested)
        {
            string table = string.Create(CultureInfo.InvariantCulture, $"{prefix}-{Made++}");
            bool keeps = Made % KeptEvery == 0;
            if (await StepAsync($"CreateTable {table}", () => MakeAsync(table))
                && await StepAsync($"items of the new {table}", () => UseAsync(table))
                && !keeps)
            {
                await StepAsync($"DeleteTable {table}", () => DeleteAsync(table));
            }

            if (keeps)
            {
                _kept.Add(table);
            }
        }
    }

    /// <summary>The tables that were made and not deleted are there, with their item, and no other.</summary>
    public async Task CheckAsync()
    {
        List<string> found = [];
        await foreach (string table in others.Paginators.ListTables(new ListTablesRequest()).TableNames)
        {
            if (table.StartsWith(prefix, StringComparison.Ordinal))
            {
                found.Add(table);
            }
        }

        foreach (string table in found.Except(_kept))
        {
            Failures.Enqueue($"{table} is there");
        }

        foreach (string table in _kept.Except(found))
        {
            Failures.Enqueue($"{table} is missing");
        }

        foreach (string table in _kept.Intersect(found))
        {
            await StepAsync($"the item of {table}", async () =>
                (await others.ScanAsync(new ScanRequest { TableName = table, ConsistentRead = true })).Count == 1
                    ? null
                    : "is missing");
        }
    }

    private async Task<string?> MakeAsync(string table)
    {
        TableDescription made = (await maker.CreateTableAsync(new CreateTableRequest
        {
            TableName = table,
            AttributeDefinitions = [new("pk", ScalarAttributeType.S)],
            KeySchema = [new("pk", KeyType.HASH)],
            BillingMode = BillingMode.PAY_PER_REQUEST,
        })).TableDescription;
        long begun = TimeProvider.System.GetTimestamp();
        while (made.TableStatus != TableStatus.ACTIVE)
        {
            if (TimeProvider.System.GetElapsedTime(begun) > Eventually.Patience)
            {
                return $"still {made.TableStatus}";
            }

            await Task.Delay(s_pause, TimeProvider.System);
            made = (await others.DescribeTableAsync(table)).Table;
        }

        return null;
    }

    private async Task<string?> UseAsync(string table)
    {
        Dictionary<string, AttributeValue> item = new() { ["pk"] = new() { S = table } };
        await others.PutItemAsync(table, item);
        GetItemResponse got = await maker.GetItemAsync(table, item, consistentRead: true);
        return got.IsItemSet ? null : "nothing";
    }

    /// <summary>Deletes it; other nodes may show it for a while, as the service may.</summary>
    private async Task<string?> DeleteAsync(string table)
    {
        await maker.DeleteTableAsync(table);
        long begun = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(begun) < Eventually.Patience)
        {
            try
            {
                await others.DescribeTableAsync(table);
            }
            catch (ResourceNotFoundException)
            {
                return null;
            }

            await Task.Delay(s_pause, TimeProvider.System);
        }

        return "still there";
    }

    /// <param name="step">What is wrong; null: nothing.</param>
    private async Task<bool> StepAsync(string what, Func<Task<string?>> step)
    {
        string? wrong;
        try
        {
            wrong = await step();
        }
        catch (Exception e) when (Clients.IsFailure(e))
        {
            wrong = $"{e.GetType().Name} {e.Message}";
        }

        if (wrong is not null)
        {
            Failures.Enqueue($"{what}: {wrong}");
        }

        return wrong is null;
    }
}
