using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Views;

/// <summary>The output of dyna table describe.</summary>
internal static class TableView
{
    /// <param name="ttl">Null if the table is not ready to report it.</param>
    public static string Of(TableDescription table, DescribeTimeToLiveResponse? ttl)
    {
        (string Label, string? Value)[] lines =
        [
            ("Table", table.TableName),
            ("Status", table.TableStatus),
            ("Key", KeyOf(table, table.KeySchema)),
            ("Items", $"{table.ItemCount:N0} ({table.TableSizeBytes:N0} bytes)"),
            ("Capacity", table.BillingMode == "PAY_PER_REQUEST"
                ? "on demand"
                : $"{table.Throughput?.ReadCapacityUnits:N0} read and {table.Throughput?.WriteCapacityUnits:N0} "
                    + "write units"),
            .. table.GlobalSecondaryIndexes.Select(index => ("GSI", (string?)
                $"{index.IndexName}: key {KeyOf(table, index.KeySchema)}, {index.Projection.ProjectionType}, "
                + index.IndexStatus)),
            .. table.VectorIndexes.Select(index => ("Vectors", (string?)Describe(index, table.ItemCount))),
            .. table.LocalSecondaryIndexes.Select(index => ("LSI", (string?)
                $"{index.IndexName}: key {KeyOf(table, index.KeySchema)}, {index.Projection.ProjectionType}")),
            ("Stream", table.StreamSpecification is { StreamEnabled: true } stream ? stream.StreamViewType : null),
            ("TTL", ttl is null or { TimeToLiveStatus: "DISABLED" }
                ? null
                : $"{ttl.AttributeName}, {ttl.TimeToLiveStatus}"),
            ("Replicas", table.Replicas.Count > 0 ? $"{table.Replicas.Count} in other regions" : null),
            ("Deletion", table.DeletionProtectionEnabled ? "protected" : null),
            ("Created", $"{DateTimeOffset.FromUnixTimeMilliseconds(table.CreatedAtMs):u}"),
            ("ARN", table.TableArn),
        ];
        return string.Join(Environment.NewLine, lines.Where(static line => line.Value is not null)
            .Select(static line => Terminal.Plain($"{line.Label,-10}{line.Value}")));
    }

    /// <summary>A key in the syntax of --key.</summary>
    public static string KeyOf(TableDescription table, IEnumerable<KeySchemaElement> keys) => Terminal.Plain(
        string.Join(',', keys.Select(key => key.AttributeName + ":"
            + table.AttributeDefinitions.First(one => one.AttributeName == key.AttributeName).AttributeType)));

    private static string Describe(VectorIndexDescription index, long items) => string.Join(", ", (string[])
    [
        $"{index.IndexName}: {index.VectorAttribute.AttributeName} with {index.Dimensions} dimensions",
        index.DistanceFunction,
        .. index.SearchSchema.Select(static one => $"{one.SearchSchemaElementType} {one.AttributeName}"),
        index.Projection.ProjectionType,
        index.IndexStatus,
        $"{index.ItemCount:N0} of {items:N0} items",
    ]);
}
