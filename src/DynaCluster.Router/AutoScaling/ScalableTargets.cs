using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.AutoScaling;

/// <summary>The read or write units that a request of Application Auto Scaling names.</summary>
/// <param name="Index">Empty for the table itself.</param>
internal sealed record TargetName(string Table, string Index, bool IsWrite);

/// <summary>A registered target in one snapshot of the catalog.</summary>
internal sealed record RegisteredTarget(CapacityResource Resource, bool IsWrite, ScalingTarget Target)
{
    public string Dimension => Resource.Dimension(IsWrite);
}

/// <summary>Finds, names and changes the scalable targets of requests.</summary>
internal sealed class ScalableTargets(RouterContext context)
{
    public const string Namespace = "dynamodb";

    private const int ResourceIdLengthMax = 1600;

    private static readonly string[] s_dimensions =
    [
        "dynamodb:table:ReadCapacityUnits", "dynamodb:table:WriteCapacityUnits", "dynamodb:index:ReadCapacityUnits",
        "dynamodb:index:WriteCapacityUnits",
    ];

    /// <summary>Ascending by table, index and dimension.</summary>
    public IEnumerable<RegisteredTarget> All
        => from table in context.Catalog.Current.Tables.Scaled
           where table.Definition.Status != TableStatus.Deleting
           from resource in CapacityResource.AllOf(table.Definition).OrderBy(one => one.Path, StringComparer.Ordinal)
           from isWrite in (bool[])[false, true]
           let target = resource.Target(isWrite)
           where target is not null
           select new RegisteredTarget(resource, isWrite, target);

    /// <summary>Adds the violations of the members that select targets.</summary>
    public static void Check(ScalingInput input, bool needsOne, ref Constraints constraints)
    {
        constraints.Required(input.HasServiceNamespace, "serviceNamespace");
        constraints.OneOf(input.HasServiceNamespace ? input.ServiceNamespace : null, "serviceNamespace", Namespace);
        constraints.Required(input.HasResourceId || !needsOne, "resourceId");
        constraints.Length(
            input.HasResourceId ? input.ResourceId.Length : 1, 1, ResourceIdLengthMax, input.ResourceId, "resourceId");
        constraints.Required(input.HasScalableDimension || !needsOne, "scalableDimension");
        constraints.OneOf(
            input.HasScalableDimension ? input.ScalableDimension : null, "scalableDimension", s_dimensions);
    }

    /// <param name="constraints">The violations of the request's other members.</param>
    public static Outcome<TargetName> NameOf(ScalingInput input, Constraints constraints = default)
    {
        Check(input, needsOne: true, ref constraints);
        return constraints.Error is { } error ? error
            : Parse(input) is { } name ? name
            : ApiErrors.Validation(
                "Unsupported service namespace, resource type or scalable dimension. The resource ID must be "
                + "table/NAME or table/NAME/index/NAME, with a dimension of the same type.");
    }

    /// <summary>Scaling changes the capacity of a table, so the caller also needs UpdateTable.</summary>
    public IEnumerable<Demand> DemandsOf(string action, ScalingInput input)
    {
        TargetName? name = Parse(input);
        ScalingTarget? target = name is null ? null : Find(name)?.Target;
        return
        [
            DemandOn(target, action),
            .. input.Tags.Count > 0 ? [DemandOn(target, $"{ScalingOperation.Service}:TagResource")] : (Demand[])[],
            .. name is null ? (Demand[])[] : [new Demand("UpdateTable", name.Table)],
        ];
    }

    /// <summary>A target's tags can deny access to it, but not allow it.</summary>
    public Demand DemandOn(ScalingTarget? target, string action)
        => new(action, ArnOf(target)) { Inherited = new(null, InheritedRules.TagsOf(target?.Tags ?? [])) };

    public RegisteredTarget? Find(TargetName name) => All.FirstOrDefault(
        one => new TargetName(one.Resource.Table.Name, one.Resource.IndexName, one.IsWrite) == name);

    /// <param name="target">Null for any target.</param>
    public string ArnOf(ScalingTarget? target) => $"arn:aws:{ScalingOperation.Service}:{context.Options.Region}:"
        + $"{context.Options.Account}:scalable-target/{target?.Id ?? "*"}";

    /// <param name="kind">scalingPolicy or scheduledAction.</param>
    /// <param name="name">Its name after the label, as in policyName/NAME.</param>
    public string ArnOf(RegisteredTarget target, string kind, string name)
        => $"arn:aws:autoscaling:{context.Options.Region}:{context.Options.Account}:{kind}:"
            + $"{Guid.Parse(target.Target.Id[^32..])}:resource/{Namespace}/{target.Resource.Path}:{name}";

    public string RoleOf(ScalingTarget target) => target.RoleArn.Length > 0
        ? target.RoleArn
        : $"arn:aws:iam::{context.Options.Account}:role/aws-service-role/dynamodb.application-autoscaling.amazonaws.com"
            + "/AWSServiceRoleForApplicationAutoScaling_DynamoDBTable";

    /// <returns>The target as of the change; null if it has been deregistered.</returns>
    public async Task<Outcome<RegisteredTarget?>> EditAsync(
        TargetName name, ScalingEdit edit, RequestAccess access, CancellationToken token)
    {
        (edit.Index, edit.IsWrite) = (name.Index, name.IsWrite);
        Outcome<TableDefinition> changed = await context.ChangeCapacityAsync(
            access, name.Table, new CapacityChange { Scaling = new ScalingEdits { Edits = { edit } } }, token);
        if (changed.Error is not { } error)
        {
            return CapacityResource.Find(changed.Value, name.Index) is { } resource
                && resource.Target(name.IsWrite) is { } target
                ? new RegisteredTarget(resource, name.IsWrite, target)
                : (RegisteredTarget?)null;
        }

        // The targets of a deleted table are gone, which terraform takes as deleted.
        CapacityResource named =
            new(new() { Name = name.Table }, name.Index.Length > 0 ? new() { Name = name.Index } : null);
        return error.Type != "ResourceNotFoundException" && error.Code != ErrorCode.ScaledResourceMissing ? error
            : edit.Register is not null ? ApiErrors.ScaledResourceMissing(named.Path)
            : ApiErrors.ScalingObjectMissing(
                "scalable target registered for", named.Path, named.Dimension(name.IsWrite));
    }

    private static TargetName? Parse(ScalingInput input)
        => (input.ResourceId.Split('/', 5), input.ScalableDimension.Split(':', 4)) switch
        {
            (["table", var table], [_, "table", var units]) when TableNames.IsName(table)
                => new TargetName(table, "", units == "WriteCapacityUnits"),
            (["table", var table, "index", var index], [_, "index", var units])
                when TableNames.IsName(table) && TableNames.IsName(index)
                => new TargetName(table, index, units == "WriteCapacityUnits"),
            _ => null,
        };
}
