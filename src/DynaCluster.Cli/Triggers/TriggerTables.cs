using DynaCluster.Client;
using DynaCluster.Client.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Triggers;

/// <summary>Finds tables, and creates those that a trigger keeps for itself.</summary>
internal static class TriggerTables
{
    /// <returns>Null if the table does not exist, or is being deleted.</returns>
    public static async Task<TableDescription?> FindAsync(DynaClient client, string table, CancellationToken token)
    {
        try
        {
            TableDescription found = await client.DescribeTableAsync(table, token);
            return found.TableStatus == "DELETING" ? null : found;
        }
        catch (ResourceNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Creates a table with string keys and the <see cref="TriggerTag"/>, unless the name is taken. Without
    /// the permission TagResource, the table gets no tag.</summary>
    /// <returns>The table that has the name.</returns>
    public static async Task<TableDescription> CreateAsync(
        DynaClient client, string table, (string Partition, string Sort) key, string purpose, CancellationToken token)
    {
        if (await FindAsync(client, table, token) is { } existing)
        {
            return existing;
        }

        CreateTableRequest request = new()
        {
            TableName = table,
            BillingMode = "PAY_PER_REQUEST",
            Tags = { new Tag { Key = TriggerTag.Key, Value = purpose } },
        };
        foreach ((string name, string type) in ((string, string)[])[(key.Partition, "HASH"), (key.Sort, "RANGE")])
        {
            request.KeySchema.Add(new KeySchemaElement { AttributeName = name, KeyType = type });
            request.AttributeDefinitions.Add(new AttributeDefinition { AttributeName = name, AttributeType = "S" });
        }

        while (true)
        {
            try
            {
                return (await client.CreateTableAsync(request, token)).TableDescription;
            }
            catch (ResourceInUseException)
            {
                return await client.DescribeTableAsync(table, token);
            }
            catch (DynaException denied) when (denied.Name == "AccessDeniedException" && request.Tags.Count > 0)
            {
                request.Tags.Clear();
            }
        }
    }
}
