using System.Runtime.CompilerServices;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Client;

/// <summary>
/// Item operations throw <see cref="Errors.DynaException"/> if the request is rejected or gets no response.
/// </summary>
public sealed partial class DynaClient
{
    /// <summary>Reads one item by its primary key.</summary>
    public Task<GetItemResponse> GetItemAsync(GetItemRequest request, CancellationToken token = default)
        => CallAsync(
            static (node, request, options) => node.GetItemAsync(request, options),
            request, new Aim(CallKind.Read, request.TableName, request.Key), token);

    /// <summary>Creates an item, or replaces the item with the same key.</summary>
    /// <exception cref="Errors.ConditionalCheckFailedException">The condition was not met.</exception>
    public Task<PutItemResponse> PutItemAsync(PutItemRequest request, CancellationToken token = default)
        => CallAsync(
            static (node, request, options) => node.PutItemAsync(request, options),
            request, new Aim(CallKind.Write, request.TableName, request.Item), token);

    /// <summary>Updates an item's attributes, or creates the item if it does not exist.</summary>
    /// <exception cref="Errors.ConditionalCheckFailedException">The condition was not met.</exception>
    public Task<UpdateItemResponse> UpdateItemAsync(UpdateItemRequest request, CancellationToken token = default)
        => CallAsync(
            static (node, request, options) => node.UpdateItemAsync(request, options),
            request, new Aim(CallKind.Write, request.TableName, request.Key), token);

    /// <summary>Deletes one item by its primary key.</summary>
    /// <exception cref="Errors.ConditionalCheckFailedException">The condition was not met.</exception>
    public Task<DeleteItemResponse> DeleteItemAsync(DeleteItemRequest request, CancellationToken token = default)
        => CallAsync(
            static (node, request, options) => node.DeleteItemAsync(request, options),
            request, new Aim(CallKind.Write, request.TableName, request.Key), token);

    /// <summary>Reads one item with a strongly consistent read.</summary>
    /// <returns>The item, or null if it does not exist.</returns>
    public async Task<AttributeMap?> GetAsync(string table, AttributeMap key, CancellationToken token = default)
        => (await GetItemAsync(
            new GetItemRequest { TableName = table, Key = key, ConsistentRead = true }, token)).Item;

    /// <summary>Creates an item, or replaces the item with the same key.</summary>
    public Task PutAsync(string table, AttributeMap item, CancellationToken token = default)
        => PutItemAsync(new PutItemRequest { TableName = table, Item = item }, token);

    /// <summary>Deletes the item with the given key, if it exists.</summary>
    public Task DeleteAsync(string table, AttributeMap key, CancellationToken token = default)
        => DeleteItemAsync(new DeleteItemRequest { TableName = table, Key = key }, token);

    /// <summary>Returns one page of query results.</summary>
    public Task<QueryResponse> QueryPageAsync(QueryRequest request, CancellationToken token = default)
        => CallAsync(
            static (node, request, options) => node.QueryAsync(request, options),
            request, new Aim(CallKind.Read, request.TableName, null), token);

    /// <summary>Returns all result pages, starting at the request's ExclusiveStartKey.</summary>
    public async IAsyncEnumerable<QueryResponse> QueryPagesAsync(
        QueryRequest request, [EnumeratorCancellation] CancellationToken token = default)
    {
        QueryRequest next = request.Clone();
        do
        {
            QueryResponse page = await QueryPageAsync(next, token);
            yield return page;
            next.ExclusiveStartKey = page.LastEvaluatedKey;
        }
        while (next.ExclusiveStartKey is not null);
    }

    /// <summary>Returns the items of all result pages. The request's Limit sets the page size, not the total.</summary>
    public async IAsyncEnumerable<AttributeMap> QueryAsync(
        QueryRequest request, [EnumeratorCancellation] CancellationToken token = default)
    {
        await foreach (QueryResponse page in QueryPagesAsync(request, token))
        {
            foreach (AttributeMap item in page.Items)
            {
                yield return item;
            }
        }
    }

    /// <summary>Returns the items of a vector index that are most similar to a vector, the most similar first.
    /// </summary>
    public Task<SearchVectorsResponse> SearchVectorsAsync(
        SearchVectorsRequest request, CancellationToken token = default)
        => CallAsync(
            static (node, request, options) => node.SearchVectorsAsync(request, options),
            request, new Aim(CallKind.Read, request.TableName, null), token);

    /// <summary>Returns one page of scan results.</summary>
    public Task<ScanResponse> ScanPageAsync(ScanRequest request, CancellationToken token = default)
        => CallAsync(
            static (node, request, options) => node.ScanAsync(request, options),
            request, new Aim(CallKind.Read, request.TableName, null), token);

    /// <inheritdoc cref="QueryPagesAsync"/>
    public async IAsyncEnumerable<ScanResponse> ScanPagesAsync(
        ScanRequest request, [EnumeratorCancellation] CancellationToken token = default)
    {
        ScanRequest next = request.Clone();
        do
        {
            ScanResponse page = await ScanPageAsync(next, token);
            yield return page;
            next.ExclusiveStartKey = page.LastEvaluatedKey;
        }
        while (next.ExclusiveStartKey is not null);
    }

    /// <inheritdoc cref="QueryAsync"/>
    public async IAsyncEnumerable<AttributeMap> ScanAsync(
        ScanRequest request, [EnumeratorCancellation] CancellationToken token = default)
    {
        await foreach (ScanResponse page in ScanPagesAsync(request, token))
        {
            foreach (AttributeMap item in page.Items)
            {
                yield return item;
            }
        }
    }
}
