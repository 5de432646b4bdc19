using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.AutoScaling;

/// <summary>UpdateTableReplicaAutoScaling: sets the shared scaling of write units, and each replica's scaling of read
/// units.</summary>
internal sealed class UpdateTableReplicaAutoScalingOperation(RouterContext context)
    : MessageOperation<ReplicaAutoScalingInput, ReplicaAutoScalingOutput>("UpdateTableReplicaAutoScaling")
{
    private const int RoleLengthMax = 1600;

    /// <summary>The default name of a policy contains the names of a table and an index.</summary>
    private const int DefaultNameLengthMax = 600;

    protected override IEnumerable<Demand> DemandsOf(ReplicaAutoScalingInput input)
        => [new(Name, input.TableName), new("UpdateTable", input.TableName)];

    protected override async ValueTask<Outcome<ReplicaAutoScalingOutput>> ActAsync(
        ReplicaAutoScalingInput input, RequestAccess access, CancellationToken token)
    {
        Outcome<TableDefinition> table = DescribeTableReplicaAutoScalingOperation.Find(context, input, access);
        if (table.Error is not null)
        {
            return table.Error;
        }

        ScalingEdits edits = new();
        foreach ((ScalingEdit edit, AutoScalingSettingsUpdate? update) in UpdatesOf(input)
            .Where(one => one.Update is not null))
        {
            Outcome<ScalingTarget> target = TargetOf(table.Value.Name, edit, update!); // selected above
            if (target.Error is not null)
            {
                return target.Error;
            }

            edits.Edits.Add(new ScalingEdit(edit) { Replace = target.Value });
        }

        ApiError? invalid = Check(input, edits) ?? access.Authorize(DemandsOnTargets(table.Value, edits));
        Outcome<TableDefinition> changed = invalid is not null
            ? invalid
            : await context.ChangeCapacityAsync(
                access, table.Value.Name, new CapacityChange { Scaling = edits }, token);
        return changed.Error is { } error ? error
            : changed.Value.Global is null ? ApiErrors.GlobalTableToScaleMissing(table.Value.Name)
            : DescribeTableReplicaAutoScalingOperation.Describe(context, changed.Value);
    }

    /// <summary>The operation does the work of Application Auto Scaling, so the Denies of that apply.</summary>
    private IEnumerable<Demand> DemandsOnTargets(TableDefinition table, ScalingEdits edits)
        => from edit in edits.Edits
           let isLocal = edit.IsWrite || edit.Region == context.Options.Region
           let target = isLocal ? CapacityResource.Find(table, edit.Index)?.Target(edit.IsWrite) : null
           from action in edit.Replace.Policies.Count > 0
               ? (string[])["RegisterScalableTarget", "PutScalingPolicy"]
               : ["DeregisterScalableTarget", "DeleteScalingPolicy"]
           select Demand.Indirect(
               $"{ScalingOperation.Service}:{action}", new ScalableTargets(context).ArnOf(target),
               new InheritedRules(null, InheritedRules.TagsOf(target?.Tags ?? [])).Over(table.Tags));

    private static ApiError? Check(ReplicaAutoScalingInput input, ScalingEdits edits)
    {
        Constraints constraints = default;
        constraints.Required(
            input.ReplicaUpdates.All(static one => one.RegionName.Length > 0), "replicaUpdates.member.regionName");
        constraints.Required(
            input.GlobalSecondaryIndexUpdates.Select(static one => one.IndexName)
                .Concat(input.ReplicaUpdates.SelectMany(static one => one.ReplicaGlobalSecondaryIndexUpdates)
                    .Select(static one => one.IndexName)).All(static name => name.Length > 0),
            "indexName");
        return constraints.Error ?? (edits.Edits.Count == 0
            ? ApiErrors.Validation("The request must have at least one auto scaling update.")
            : edits.Edits.DistinctBy(static one => (one.Index, one.IsWrite, one.Region)).Count() < edits.Edits.Count
                ? ApiErrors.Validation("The request has two updates of the same capacity. Remove one of them.")
                : null);
    }

    private static IEnumerable<(ScalingEdit Edit, AutoScalingSettingsUpdate? Update)> UpdatesOf(
        ReplicaAutoScalingInput input)
    {
        yield return (new() { IsWrite = true }, input.ProvisionedWriteCapacityAutoScalingUpdate);
        foreach (IndexAutoScalingUpdate index in input.GlobalSecondaryIndexUpdates)
        {
            yield return (new() { IsWrite = true, Index = index.IndexName },
                index.ProvisionedWriteCapacityAutoScalingUpdate);
        }

        foreach (ReplicaAutoScalingUpdate replica in input.ReplicaUpdates)
        {
            yield return (new() { Region = replica.RegionName },
                replica.ReplicaProvisionedReadCapacityAutoScalingUpdate);
            foreach (ReplicaIndexAutoScalingUpdate index in replica.ReplicaGlobalSecondaryIndexUpdates)
            {
                yield return (
                    new() { Region = replica.RegionName, Index = index.IndexName },
                    index.ProvisionedReadCapacityAutoScalingUpdate);
            }
        }
    }

    /// <returns>A target without bounds if auto scaling is to be disabled.</returns>
    private static Outcome<ScalingTarget> TargetOf(string table, ScalingEdit edit, AutoScalingSettingsUpdate update)
    {
        if (update.AutoScalingDisabled)
        {
            return update is { HasMinimumUnits: false, HasMaximumUnits: false, ScalingPolicyUpdate: null }
                ? new ScalingTarget()
                : ApiErrors.Validation("An update with AutoScalingDisabled cannot have units or a scaling policy.");
        }

        Constraints constraints = default;
        constraints.Range(update.HasMinimumUnits ? update.MinimumUnits : null, 1, int.MaxValue, "minimumUnits");
        constraints.Range(update.HasMaximumUnits ? update.MaximumUnits : null, 1, int.MaxValue, "maximumUnits");
        constraints.Length(
            update.AutoScalingRoleArn.Length, 0, RoleLengthMax, update.AutoScalingRoleArn, "autoScalingRoleArn");
        if (constraints.Error is not null
            || update is not { HasMinimumUnits: true, HasMaximumUnits: true, ScalingPolicyUpdate: { } given })
        {
            return constraints.Error ?? ApiErrors.Validation(
                "MinimumUnits, MaximumUnits and ScalingPolicyUpdate are required unless AutoScalingDisabled is true.");
        }

        string path = edit.Index.Length == 0 ? $"table/{table}" : $"table/{table}/index/{edit.Index}";
        Outcome<TrackingPolicy> policy = given.HasPolicyName
            ? TrackingPolicies.Parse(given.PolicyName, given.TargetTrackingScalingPolicyConfiguration)
            : TrackingPolicies.Parse(
                $"{TrackingPolicies.MetricOf(edit.IsWrite)}:{path}", given.TargetTrackingScalingPolicyConfiguration,
                DefaultNameLengthMax);
        return policy.Error is { } error ? error
            : update.MinimumUnits > update.MaximumUnits ? ApiErrors.ScalingBoundsCrossed
            : new ScalingTarget
            {
                MinUnits = update.MinimumUnits,
                MaxUnits = update.MaximumUnits,
                RoleArn = update.AutoScalingRoleArn,
                Policies = { policy.Value },
            };
    }
}
