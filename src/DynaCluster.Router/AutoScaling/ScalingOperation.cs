using DynaCluster.Model.Errors;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Requests;
using Google.Protobuf;

namespace DynaCluster.Router.AutoScaling;

/// <summary>The operations of Application Auto Scaling, which is served at the DynamoDB endpoint.</summary>
public static class ScalingOperation
{
    /// <summary>The beginning of their X-Amz-Target and of their names.</summary>
    public const string Prefix = "AnyScaleFrontendService.";

    /// <summary>The service in signatures, actions and ARNs.</summary>
    public const string Service = "application-autoscaling";

    public static IEnumerable<DynamoOperation> All(RouterContext context)
    {
        ScalableTargets targets = new(context);
        TargetChanges changes = new(context, targets);
        TargetLists lists = new(context, targets);
        TargetTags tags = new(context, targets);
        return
        [
            Of("RegisterScalableTarget", targets.DemandsOf, changes.RegisterAsync),
            Of("DeregisterScalableTarget", targets.DemandsOf, changes.DeregisterAsync),
            Of("PutScalingPolicy", targets.DemandsOf, changes.PutPolicyAsync),
            Of("DeleteScalingPolicy", targets.DemandsOf, changes.DeletePolicyAsync),
            Of("PutScheduledAction", targets.DemandsOf, changes.PutScheduleAsync),
            Of("DeleteScheduledAction", targets.DemandsOf, changes.DeleteScheduleAsync),
            Of("DescribeScalableTargets", None, lists.TargetsAsync),
            Of("DescribeScalingPolicies", None, lists.PoliciesAsync),
            Of("DescribeScheduledActions", None, lists.SchedulesAsync),
            Of("DescribeScalingActivities", None, lists.ActivitiesAsync),
            Of("ListTagsForResource", TargetTags.DemandsOf, tags.ListAsync),
            Of("TagResource", TargetTags.DemandsOf, tags.TagAsync),
            Of("UntagResource", TargetTags.DemandsOf, tags.UntagAsync),
        ];
    }

    /// <summary>The gatekeeper has authorized it on all resources.</summary>
    private static IEnumerable<Demand> None(string action, ScalingInput input) => [];

    private static Mapped<TOutput> Of<TOutput>(
        string name, Func<string, ScalingInput, IEnumerable<Demand>> demands,
        Func<ScalingInput, RequestAccess, CancellationToken, Task<Outcome<TOutput>>> act)
        where TOutput : class, IMessage
        => new(name, demands, act);

    private sealed class Mapped<TOutput>(
        string name, Func<string, ScalingInput, IEnumerable<Demand>> demands,
        Func<ScalingInput, RequestAccess, CancellationToken, Task<Outcome<TOutput>>> act)
        : MessageOperation<ScalingInput, TOutput>(Prefix + name)
        where TOutput : class, IMessage
    {
        private protected override bool HasEmptyBody => false;

        protected override IEnumerable<Demand> DemandsOf(ScalingInput input) => demands($"{Service}:{name}", input);

        protected override ValueTask<Outcome<TOutput>> ActAsync(
            ScalingInput input, RequestAccess access, CancellationToken token) => new(act(input, access, token));
    }
}
