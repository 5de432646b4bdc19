namespace DynaCluster.Router.Seeding;

/// <summary>Converts the table of an Amplify Gen 2 model, a custom resource whose properties are those of
/// AWS::DynamoDB::Table in camel case.</summary>
internal static class AmplifyTables
{
    /// <summary>These control how Amplify deploys the table.</summary>
    private static readonly string[] s_ofDeployment =
    [
        "ServiceToken", "ServiceTimeout", "allowDestructiveGraphqlSchemaUpdates", "replaceTableUponGsiUpdate",
        "isImported",
    ];

    public static bool Is(string? type)
        => type is "Custom::AmplifyDynamoDBTable" or "Custom::ImportedAmplifyDynamoDBTable";

    public static SeedNode Convert(SeedNode properties)
    {
        SeedNode? encryption = properties["sseSpecification"];
        return Capitalize(properties.With(s_ofDeployment.Append("sseSpecification")
                .Select(static name => (name, (SeedNode?)null))))
            .With(("SSESpecification", encryption?.Members?.GetValueOrDefault("sseEnabled")?.Scalar == "false"
                ? null
                : encryption));
    }

    /// <summary>The variables of Fn::Sub keep their names.</summary>
    private static SeedNode Capitalize(SeedNode node) => node switch
    {
        { Members: { } members } when !members.ContainsKey("Fn::Sub") => node.NewObject(members.Select(static one
            => (one.Key is [var first, .. var rest] ? char.ToUpperInvariant(first) + rest : one.Key,
                (SeedNode?)Capitalize(one.Value)))),
        { Elements: { } elements } => node.NewList(elements.Select(Capitalize)),
        _ => node,
    };
}
