namespace DynaCluster.Router.Seeding;

/// <summary>Converts the output of DescribeTable or CreateTable to the form that <see cref="SeedTable"/> reads.
/// </summary>
internal static class DescribedTables
{
    /// <returns>Null if the node is no description of a table.</returns>
    public static SeedNode? Unwrap(SeedNode node)
    {
        SeedNode? table = node.Members is null ? null : node["Table"] ?? node["TableDescription"];
        return table?.Members is not null && table["KeySchema"] is not null ? table
            : node.Members is not null && (node["TableStatus"] ?? node["TableArn"]) is not null ? node
            : null;
    }

    public static SeedNode Convert(SeedNode table, SeedSettings settings)
    {
        foreach (string name in (string[])["Replicas", "SSEDescription"])
        {
            if (table[name] is { Elements: not [] } skipped)
            {
                settings.Warn($"{skipped.At}: {name} is not applied, because it depends on other AWS services or "
                    + "regions.");
            }
        }

        bool isOnDemand = table["BillingModeSummary"]?["BillingMode"]?.Scalar == "PAY_PER_REQUEST"
            || table["ProvisionedThroughput"]?["ReadCapacityUnits"]?.Scalar is null or "0";
        SeedNode WithThroughput(SeedNode from, params string[] names) => isOnDemand
            ? Pick(from, [.. names, "OnDemandThroughput"])
            : Pick(from, names).With(("ProvisionedThroughput", from["ProvisionedThroughput"] is { } units
                ? Pick(units, "ReadCapacityUnits", "WriteCapacityUnits")
                : null));
        SeedNode? Indexes(string name, Func<SeedNode, SeedNode> convert)
            => table[name] is { Elements: [_, ..] all } list ? list.NewList(all.Select(convert)) : null;

        string[] ofIndex = ["IndexName", "KeySchema", "Projection"];
        return WithThroughput(
            table, "TableName", "AttributeDefinitions", "KeySchema", "StreamSpecification", "DeletionProtectionEnabled",
            "Items", "TimeToLiveSpecification", "PointInTimeRecoverySpecification")
            .With(
                ("BillingMode", table.NewText(isOnDemand ? "PAY_PER_REQUEST" : "PROVISIONED")),
                ("TableClass", table["TableClassSummary"]?["TableClass"]),
                ("LocalSecondaryIndexes", Indexes("LocalSecondaryIndexes", index => Pick(index, ofIndex))),
                ("VectorIndexes", Indexes("VectorIndexes", static index => Pick(
                    index, "IndexName", "VectorAttribute", "SearchSchema", "Projection", "Dimensions",
                    "DistanceFunction"))),
                ("GlobalSecondaryIndexes", Indexes("GlobalSecondaryIndexes", index => WithThroughput(index, ofIndex))));
    }

    private static SeedNode Pick(SeedNode from, params string[] names)
        => from.NewObject(names.Select(name => (name, from[name])));
}
