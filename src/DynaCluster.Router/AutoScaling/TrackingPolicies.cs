using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Parameters;

namespace DynaCluster.Router.AutoScaling;

/// <summary>Converts target tracking policies from and to the shape that both auto scaling APIs use.</summary>
internal static class TrackingPolicies
{
    public const string Type = "TargetTrackingScaling";

    private const int NameLengthMax = 256;
    private const double PercentMin = 10;
    private const double PercentMax = 90;

    public static string MetricOf(bool isWrite) => $"DynamoDB{(isWrite ? "Write" : "Read")}CapacityUtilization";

    public static Outcome<TrackingPolicy> Parse(
        string name, TargetTrackingConfiguration? given, int nameLengthMax = NameLengthMax)
    {
        const string path = "targetTrackingScalingPolicyConfiguration";
        Constraints constraints = default;
        constraints.Length(name.Length, 1, nameLengthMax, name, "policyName");
        if (name.Any(static c => c is < ' ' or > '~'))
        {
            constraints.Violated(name, "policyName", @"Member must satisfy regular expression pattern: \p{Print}+");
        }

        constraints.Required(given is not null, path);
        constraints.Required(given?.HasTargetValue ?? true, path + ".targetValue");
        constraints.Range(given?.ScaleInCooldown, 0, int.MaxValue, path + ".scaleInCooldown");
        constraints.Range(given?.ScaleOutCooldown, 0, int.MaxValue, path + ".scaleOutCooldown");
        if (given is null || constraints.Error is not null)
        {
            return constraints.Error!; // a missing configuration violates a constraint
        }

        if (given.TargetValue is < PercentMin or > PercentMax)
        {
            return ApiErrors.Validation("For target tracking scaling, target value must be between '10.0' and '90.0', "
                + FormattableString.Invariant($"but was '{given.TargetValue:0.0##}'."));
        }

        TrackingPolicy policy = new() { Name = name, TargetPercent = given.TargetValue };
        if (given.HasScaleInCooldown)
        {
            policy.ScaleInCooldown = given.ScaleInCooldown;
        }

        if (given.HasScaleOutCooldown)
        {
            policy.ScaleOutCooldown = given.ScaleOutCooldown;
        }

        if (given.HasDisableScaleIn)
        {
            policy.DisablesScaleIn = given.DisableScaleIn;
        }

        return policy;
    }

    public static TargetTrackingConfiguration Describe(TrackingPolicy policy)
    {
        TargetTrackingConfiguration shown = new() { TargetValue = policy.TargetPercent };
        if (policy.HasScaleInCooldown)
        {
            shown.ScaleInCooldown = policy.ScaleInCooldown;
        }

        if (policy.HasScaleOutCooldown)
        {
            shown.ScaleOutCooldown = policy.ScaleOutCooldown;
        }

        if (policy.HasDisablesScaleIn)
        {
            shown.DisableScaleIn = policy.DisablesScaleIn;
        }

        return shown;
    }
}
