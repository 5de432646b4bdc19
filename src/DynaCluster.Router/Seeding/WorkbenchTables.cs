namespace DynaCluster.Router.Seeding;

/// <summary>Converts a table of a NoSQL Workbench model to the form that <see cref="SeedTable"/> reads.</summary>
internal static class WorkbenchTables
{
    public static SeedNode Convert(SeedNode table, SeedSettings settings)
    {
        SeedNode? capacity =
            table["BillingMode"]?.Scalar == "PROVISIONED" ? table["ProvisionedCapacitySettings"] : null;
        if ((capacity?["AutoScalingRead"] ?? capacity?["AutoScalingWrite"]) is { } scaling)
        {
            settings.Warn($"{scaling.At}: The auto scaling settings are not applied.");
        }

        SeedNode? throughput = capacity?["ProvisionedThroughput"];
        List<SeedNode> indexes = table["GlobalSecondaryIndexes"]?.AsList() ?? [];
        List<SeedNode> facets = table["TableFacets"]?.AsList() ?? [];
        return table.NewObject(
            ("TableName", table.Required("TableName")),
            ("KeySchema", KeySchemaOf(table)),
            ("AttributeDefinitions", table.NewList(indexes.Prepend(table).SelectMany(KeysOf)
                .Select(static key =>
                    (Name: key.Node.Required("AttributeName"), Type: key.Node.Required("AttributeType")))
                .DistinctBy(static key => (key.Name.Scalar, key.Type.Scalar))
                .Select(static key => key.Name.NewObject(("AttributeName", key.Name), ("AttributeType", key.Type))))),
            ("BillingMode", table.NewText(throughput is null ? "PAY_PER_REQUEST" : "PROVISIONED")),
            ("ProvisionedThroughput", throughput),
            ("GlobalSecondaryIndexes", indexes is [] ? null : table.NewList(indexes.Select(index => index.NewObject(
                ("IndexName", index.Required("IndexName")), ("KeySchema", KeySchemaOf(index)),
                ("Projection", ProjectionOf(index.Required("Projection"))), ("ProvisionedThroughput", throughput))))),
            ("Items", table.NewList(
                facets.Prepend(table).SelectMany(static one => one["TableData"]?.AsList() ?? []).Select(TypedMap))));
    }

    private static SeedNode TypedMap(SeedNode map)
        => map.NewObject(map.AsObject().Select(static one => (one.Key, (SeedNode?)Typed(one.Value))));

    /// <summary>Inside maps and lists, Workbench keeps what the user entered, which may be plain JSON.</summary>
    private static SeedNode Typed(SeedNode value) => value switch
    {
        { Members.Count: 1 } when value.Members.GetAt(0) is ("M" or "L", var content) typed
            => typed.Key == "M" ? value.NewObject(("M", TypedMap(content))) : Typed(content.NewList(content.AsList())),
        { Members.Count: 1 } when value.Members.GetAt(0).Key
            is "S" or "N" or "B" or "SS" or "NS" or "BS" or "BOOL" or "NULL" => value,
        { Members: not null } => value.NewObject(("M", TypedMap(value))),
        { Elements: { } elements } => value.NewObject(("L", value.NewList(elements.Select(Typed)))),
        { IsNull: true } => value.NewObject(("NULL", value with { Scalar = "true", Literal = "true" })),
        { Literal: "true" or "false" } => value.NewObject(("BOOL", value)),
        _ => value.NewObject((value.Literal is null ? "S" : "N", value)),
    };

    private static SeedNode ProjectionOf(SeedNode projection)
        => projection["ProjectionType"]?.Scalar == "INCLUDE" ? projection : projection.With(("NonKeyAttributes", null));

    private static SeedNode KeySchemaOf(SeedNode owner) => owner.NewList(KeysOf(owner).Select(static key => key.Node
        .NewObject(("AttributeName", key.Node.Required("AttributeName")), ("KeyType", key.Node.NewText(key.Type)))));

    private static IEnumerable<(SeedNode Node, string Type)> KeysOf(SeedNode owner)
    {
        SeedNode keys = owner.Required("KeyAttributes");
        SeedNode partition = keys.Required("PartitionKey");
        List<SeedNode> sort = keys["SortKey"] is { } given ? given.Elements ?? [given] : [];
        return (partition.Elements ?? [partition]).Select(static key => (key, "HASH"))
            .Concat(sort.Select(static key => (key, "RANGE")));
    }
}
