namespace DynaCluster.Router.Seeding;

/// <summary>Converts the tables of a CloudFormation or SAM template to the form that <see cref="SeedTable"/> reads.
/// </summary>
internal sealed class TemplateTables(TemplateEvaluator evaluator, SeedSettings settings)
{
    public const string Stack = "AWS::CloudFormation::Stack";

    private const string Table = "AWS::DynamoDB::Table";
    private const string GlobalTable = "AWS::DynamoDB::GlobalTable";
    private const string SimpleTable = "AWS::Serverless::SimpleTable";
    private const string Indexes = "GlobalSecondaryIndexes";

    /// <summary>These refer to other AWS services or regions.</summary>
    private static readonly string[] s_skipped =
    [
        "SSESpecification", "KinesisStreamSpecification", "ResourcePolicy", "ImportSourceSpecification",
        "ContributorInsightsSpecification", "ReplicaStreamSpecification", "GlobalTableWitnesses",
        "MultiRegionConsistency", "WriteProvisionedThroughputSettings", "WriteOnDemandThroughputSettings",
        "ReadProvisionedThroughputSettings", "ReadOnDemandThroughputSettings", "GlobalTableSourceArn",
        "GlobalTableSettingsReplicationMode",
    ];

    public static bool IsTable(string? type) => type is Table or GlobalTable or SimpleTable || AmplifyTables.Is(type);

    public IEnumerable<SeedNode> Read()
    {
        settings.KnownParameters.UnionWith(evaluator.Template["Parameters"]?.AsObject().Keys.ToArray() ?? []);
        settings.KnownParameters.Add("AWS::StackName");
        return evaluator.Template.Required("Resources").AsObject().SelectMany(one => TablesOf(one.Key, one.Value));
    }

    private static SeedNode? NotEmpty(SeedNode? list) => list?.Elements is [] ? null : list;

    /// <summary>CloudFormation still accepts the key schema of DynamoDB's first API version.</summary>
    private static SeedNode WithKeyList(SeedNode table)
    {
        if (table["KeySchema"] is not { Members: not null } schema)
        {
            return table;
        }

        List<SeedNode> keys = schema.NewList(schema.Required("HashKeyElement"), schema["RangeKeyElement"]).AsList();
        return table.With(
            ("AttributeDefinitions", table["AttributeDefinitions"] ?? schema.NewList(keys)),
            ("KeySchema", schema.NewList(keys.Select(static (key, at) => key.NewObject(
                ("AttributeName", key.Required("AttributeName")),
                ("KeyType", key.NewText(at == 0 ? "HASH" : "RANGE")))))));
    }

    /// <summary>CloudFormation accepts a throughput of zero for an on-demand table.</summary>
    private static SeedNode OnDemand(SeedNode table)
    {
        static SeedNode WithoutZero(SeedNode one) => one["ProvisionedThroughput"]?["ReadCapacityUnits"]?.Scalar == "0"
            ? one.With(("ProvisionedThroughput", null))
            : one;
        return WithoutZero(table).With(
            ("BillingMode", table.NewText("PAY_PER_REQUEST")),
            (Indexes, table[Indexes] is { } indexes ? indexes.NewList(indexes.AsList().Select(WithoutZero)) : null));
    }

    private static SeedNode FromSimpleTable(SeedNode table)
    {
        SeedNode name = table["PrimaryKey"]?.Required("Name") ?? table.NewText("id");
        SeedNode type = table["PrimaryKey"]?.Required("Type") ?? table.NewText("String");
        type = type.Scalar is "String" or "Number" or "Binary"
            ? type.NewText(type.Scalar[..1])
            : throw type.At.Error("The type must be String, Number or Binary.");
        return (table["ProvisionedThroughput"] is null ? OnDemand(table) : table).With(
            ("PrimaryKey", null),
            ("KeySchema", name.NewList(name.NewObject(("AttributeName", name), ("KeyType", name.NewText("HASH"))))),
            ("AttributeDefinitions", name.NewList(name.NewObject(("AttributeName", name), ("AttributeType", type)))),
            ("Tags", table["Tags"] is not { } tags ? null : tags.NewList(tags.AsObject()
                .Select(tag => tags.NewObject(("Key", tags.NewText(tag.Key)), ("Value", tag.Value))))));
    }

    private SeedNode[] TablesOf(string id, SeedNode resource)
    {
        if (resource.Failure is { } failure)
        {
            return Skip($"{failure.Message} If {id} is a table, it is not created.");
        }

        string? type = id.StartsWith("Fn::", StringComparison.Ordinal) ? null : resource.Required("Type").AsText();
        return type switch
        {
            Stack when evaluator.OpenNested(id) is { } nested
                => IsActive(id, resource) ? [.. new TemplateTables(nested, settings).Read()] : [],
            null or Stack or "AWS::Serverless::Application" => Skip(
                $"{resource.At}: {id} is not expanded, so its tables, if any, are not created." + (type is null ? ""
                    : " Pass its template too, or the whole directory cdk.out.")),
            Table or GlobalTable or SimpleTable
                => IsActive(id, resource) ? [Convert(id, type, resource, resource["Properties"])] : [],
            _ when AmplifyTables.Is(type) => FromAmplify(id, resource),
            _ when Array.Find([Table, GlobalTable, SimpleTable],
                known => known.Equals(type, StringComparison.OrdinalIgnoreCase)) is { } meant
                => Skip($"{resource.At}: {id} is not created, because its Type must be spelled {meant}."),
            _ when type.Contains("DynamoDB", StringComparison.OrdinalIgnoreCase)
                => Skip($"{resource.At}: {id} is not applied, because a seed does not support the type {type}."),
            _ => [],
        };
    }

    private SeedNode Convert(string id, string type, SeedNode resource, SeedNode? properties)
    {
        SeedNode table = evaluator.Evaluate(WithoutSkipped(properties)) ?? resource.NewObject();
        table = WithKeyList(table).With(
            ("TableName", table["TableName"] ?? resource.NewText(evaluator.NameTable(id))),
            (Indexes, NotEmpty(table[Indexes])),
            ("LocalSecondaryIndexes", NotEmpty(table["LocalSecondaryIndexes"])),
            ("StreamSpecification", StreamOf(table)));
        return type == SimpleTable ? FromSimpleTable(table)
            : type == GlobalTable ? OnDemand(WithReplica(table))
            : table["BillingMode"]?.Scalar == "PAY_PER_REQUEST" ? OnDemand(table)
            : table;
    }

    /// <summary>A model that cannot be evaluated does not keep the template's other tables from being created.
    /// </summary>
    private SeedNode[] FromAmplify(string id, SeedNode resource)
    {
        try
        {
            return IsActive(id, resource)
                ? [Convert(id, Table, resource, AmplifyTables.Convert(resource.Required("Properties")))]
                : [];
        }
        catch (SeedException e)
        {
            return Skip($"{e.Message} The Amplify table {id} is not created.");
        }
    }

    private SeedNode[] Skip(string warning)
    {
        settings.Warn(warning);
        return [];
    }

    private SeedNode? StreamOf(SeedNode table)
    {
        if (table["StreamSpecification"]?["Tags"] is { } tags)
        {
            settings.Warn($"{tags.At}: The tags of the stream are not applied.");
        }

        return table["StreamSpecification"]?.With(("StreamEnabled", table.NewText("true")), ("Tags", null));
    }

    private bool IsActive(string id, SeedNode resource)
    {
        if (resource["Condition"] is not { } condition || evaluator.Holds(condition))
        {
            return true;
        }

        settings.Warn($"{condition.At}: {id} is not created, because the condition {condition.Scalar} is false.");
        return false;
    }

    /// <summary>Takes the settings of the replica in the server's region, or else of the first one.</summary>
    private SeedNode WithReplica(SeedNode table)
    {
        List<SeedNode> replicas = table["Replicas"]?.AsList() ?? [];
        SeedNode own = replicas.Find(one => one["Region"]?.Scalar == settings.Router.Region)
            ?? replicas.FirstOrDefault(table.NewObject());
        if (replicas.Count > 1)
        {
            settings.Warn($"{own.At}: Only this replica is created.");
        }

        return table.With(("Replicas", null)).With(
            own.With(("Region", null), (Indexes, null)).AsObject().Select(one => (one.Key, (SeedNode?)one.Value)));
    }

    private SeedNode? EvaluateTag(SeedNode tag)
    {
        try
        {
            return evaluator.Evaluate(tag);
        }
        catch (SeedException e)
        {
            settings.Warn(e.Message + " The tag is not applied.");
            return null;
        }
    }

    private SeedNode? SkipTags(SeedException failure)
    {
        settings.Warn(failure.Message + " The tags are not applied.");
        return null;
    }

    private SeedNode? WithoutSkipped(SeedNode? node, string name = "")
    {
        if (node is not null && s_skipped.Contains(name))
        {
            settings.Warn($"{node.At}: {name} is not applied, because it depends on other AWS services or regions.");
            return null;
        }

        return node switch
        {
            { Members: { } members } when name != "Tags"
                => node.NewObject(members.Select(one => (one.Key, WithoutSkipped(one.Value, one.Key)))),
            { Failure: { } failure } when name == "Tags" => SkipTags(failure),
            { Elements: { } tags } when name == "Tags" => node.NewList(tags.Select(EvaluateTag)),
            { Elements: { } elements } => node.NewList(elements.Select(one => WithoutSkipped(one))),
            _ => node,
        };
    }
}
