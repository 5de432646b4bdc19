namespace DynaCluster.Router.Seeding;

/// <summary>Converts a serverless.yml to the CloudFormation template in its section "resources".</summary>
internal static class ServerlessFile
{
    public static bool Is(SeedNode root)
        => root.Members is not null && (root["resources"] ?? root["provider"] ?? root["service"]) is not null
            && (root["Resources"] ?? root["TableName"]) is null;

    public static SeedNode ToTemplate(SeedNode root, SeedSettings settings)
    {
        ServerlessVariables variables = new(root, settings);
        SeedNode resources = variables.Resolve(root["resources"] ?? root.NewObject());
        List<SeedNode> parts = [];
        foreach (SeedNode part in resources.Elements ?? [resources])
        {
            if (part.Failure is { } failure)
            {
                settings.Warn(failure.Message + " The tables in this part of the resources, if any, are not created.");
            }
            else if (!part.IsNull)
            {
                parts.Add(part);
            }
        }

        SeedNode template = parts.Aggregate(root.NewObject(), Merge);
        SeedNode? all = template["Resources"];
        SeedNode stack = variables.Resolve(root.NewText("${self:provider.stackName, '${self:service}-${sls:stage}'}"));
        SeedNode parameters = template["Parameters"] is { Members: not null } own ? own : root.NewObject();
        return template.With(
            ("Parameters", parameters.With(("AWS::StackName", root.NewObject(("Default", stack))))),

            // A resource without a type changes one that the framework generates.
            ("Resources", root.NewObject((all?.AsObject() ?? [])
                .Where(static one => one.Value.Failure is not null || one.Value.Members?.ContainsKey("Type") == true)
                .Select(static one => (one.Key, (SeedNode?)one.Value)))));
    }

    private static SeedNode Merge(SeedNode earlier, SeedNode later)
        => earlier.Members is null || later.Members is null
            ? later.IsNull ? earlier : later
            : earlier.With(later.Members.Select(one
                => (one.Key, (SeedNode?)(earlier[one.Key] is { } same ? Merge(same, one.Value) : one.Value))));
}
