using System.Runtime.CompilerServices;
using DynaCluster.Client;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Moving;

/// <summary>Reads a live table in the same form as the archive, with a Scan or a Query.</summary>
internal sealed class LiveTablePages(
    DynaClient client, TableDescription table, FilterSpecification? filter, ProgressLine progress)
{
    private readonly ThrottledCalls _calls = new(table.TableName, progress);

    public string Operation => filter is { HasKeyConditionExpression: true } ? "Query" : "Scan";

    /// <summary>The first page has the table's name and keys.</summary>
    public async IAsyncEnumerable<ArchivePage> ReadAsync([EnumeratorCancellation] CancellationToken token)
    {
        KeyAttribute[] keys = [.. table.KeySchema.Select(static key => new KeyAttribute { Name = key.AttributeName })];
        yield return new ArchivePage
        {
            Table = new() { Name = table.TableName, PartitionKey = keys[0], SortKey = keys.ElementAtOrDefault(1) },
            ExpectedItems = table.ItemCount,
        };
        for (Task<Page>? next = ReadPageAsync(null, token); next is not null;)
        {
            // The next page is read while this one is written.
            Page page = await next;
            next = page.LastKey is { Values.Count: > 0 } ? ReadPageAsync(page.LastKey, token) : null;
            yield return new ArchivePage { Items = { page.Items } };
        }
    }

    private async Task<Page> ReadPageAsync(AttributeMap? after, CancellationToken token)
    {
        ScanRequest scan = new() { TableName = table.TableName, ConsistentRead = true, ExclusiveStartKey = after };
        QueryRequest query = new() { TableName = table.TableName, ConsistentRead = true, ExclusiveStartKey = after };
        if (filter is { HasFilterExpression: true })
        {
            scan.FilterExpression = query.FilterExpression = filter.FilterExpression;
        }

        if (filter is { HasProjectionExpression: true })
        {
            scan.ProjectionExpression = query.ProjectionExpression = filter.ProjectionExpression;
        }

        if (filter is { HasKeyConditionExpression: true })
        {
            query.KeyConditionExpression = filter.KeyConditionExpression;
            query.ExpressionAttributeNames.Add(filter.ExpressionAttributeNames);
            query.ExpressionAttributeValues.Add(filter.ExpressionAttributeValues);
            QueryResponse found = await _calls.QueryPageAsync(client, query, token);
            return new Page(found.Items, found.LastEvaluatedKey);
        }

        scan.ExpressionAttributeNames.Add(filter?.ExpressionAttributeNames ?? []);
        scan.ExpressionAttributeValues.Add(filter?.ExpressionAttributeValues ?? []);
        ScanResponse scanned = await _calls.ScanPageAsync(client, scan, token);
        return new Page(scanned.Items, scanned.LastEvaluatedKey);
    }

    private sealed record Page(IEnumerable<AttributeMap> Items, AttributeMap? LastKey);
}
