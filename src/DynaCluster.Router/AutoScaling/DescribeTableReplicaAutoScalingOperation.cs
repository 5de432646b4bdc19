using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Tables;

namespace DynaCluster.Router.AutoScaling;

/// <summary>DescribeTableReplicaAutoScaling: the bounds and policies of a global table in each of its regions.
/// </summary>
internal sealed class DescribeTableReplicaAutoScalingOperation(RouterContext context)
    : MessageOperation<ReplicaAutoScalingInput, ReplicaAutoScalingOutput>("DescribeTableReplicaAutoScaling")
{
    /// <returns>The table, if it has replicas in other regions.</returns>
    public static Outcome<TableDefinition> Find(
        RouterContext context, ReplicaAutoScalingInput input, RequestAccess access)
    {
        Outcome<string> name = TableNameWire.Of(input.HasTableName ? input.TableName : null, context.Options);
        return name.Error is { } error ? error
            : context.FindTable(access, name.Value)?.Definition is { } table && table.IsGlobal() ? table
            : ApiErrors.GlobalTableToScaleMissing(name.Value);
    }

    public static ReplicaAutoScalingOutput Describe(RouterContext context, TableDefinition table)
    {
        ScalableTargets targets = new(context);
        AutoScalingSettingsDescription SettingsOf(CapacityResource resource, bool isWrite, TableReplica replica)
            => ReplicaScaling.TargetIn(resource, isWrite, replica.RegionId) is { Policies.Count: > 0 } target
                ? new AutoScalingSettingsDescription
                {
                    MinimumUnits = target.MinUnits,
                    MaximumUnits = target.MaxUnits,
                    AutoScalingRoleArn = targets.RoleOf(target),
                    ScalingPolicies =
                    {
                        target.Policies.Select(static policy => new AutoScalingPolicy
                        {
                            PolicyName = policy.Name,
                            TargetTrackingScalingPolicyConfiguration = TrackingPolicies.Describe(policy),
                        }),
                    },
                }
                : new AutoScalingSettingsDescription { AutoScalingDisabled = true, ScalingPoliciesIsEmpty = true };

        TableAutoScalingDescription description =
            new() { TableName = table.Name, TableStatus = TableWords.Of(table.ShownStatus()) };
        description.Replicas.Add(table.Global.Visible()
            .Select(replica => new ReplicaAutoScalingDescription
            {
                RegionName = replica.Region,
                ReplicaStatus = TableWords.Of(replica.ShownStatus()),
                ReplicaProvisionedReadCapacityAutoScalingSettings = SettingsOf(new(table), isWrite: false, replica),
                ReplicaProvisionedWriteCapacityAutoScalingSettings = SettingsOf(new(table), isWrite: true, replica),
                GlobalSecondaryIndexesIsEmpty = true,
                GlobalSecondaryIndexes =
                {
                    CapacityResource.AllOf(table).Skip(1).Select(index => new ReplicaIndexAutoScalingDescription
                    {
                        IndexName = index.IndexName,
                        IndexStatus = TableWords.Of(index.Index!.Status), // the table was skipped
                        ProvisionedReadCapacityAutoScalingSettings = SettingsOf(index, isWrite: false, replica),
                        ProvisionedWriteCapacityAutoScalingSettings = SettingsOf(index, isWrite: true, replica),
                    }),
                },
            }));
        return new ReplicaAutoScalingOutput { TableAutoScalingDescription = description };
    }

    protected override IEnumerable<Demand> DemandsOf(ReplicaAutoScalingInput input) => [new(Name, input.TableName)];

    protected override ValueTask<Outcome<ReplicaAutoScalingOutput>> ActAsync(
        ReplicaAutoScalingInput input, RequestAccess access, CancellationToken token)
    {
        Outcome<TableDefinition> table = Find(context, input, access);
        return new(table.Error is { } error ? error : Describe(context, table.Value));
    }
}
