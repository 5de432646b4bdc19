using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Unicode;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.AutoScaling;

/// <summary>The operations that describe targets, policies, scheduled actions and activities, page by page.</summary>
internal sealed class TargetLists(RouterContext context, ScalableTargets targets)
{
    private const int PageMax = 50;

    public async Task<Outcome<DescribeScalableTargetsOutput>> TargetsAsync(
        ScalingInput input, RequestAccess access, CancellationToken token)
    {
        Outcome<Selection> found = await SelectAsync(input, token);
        if (found.Error is not null)
        {
            return found.Error;
        }

        (RegisteredTarget[] page, string next) = found.Value.PageOf(found.Value.Targets, static one => (one, ""));
        return new DescribeScalableTargetsOutput { ScalableTargets = { page.Select(Describe) }, NextToken = next };
    }

    public async Task<Outcome<DescribeScalingPoliciesOutput>> PoliciesAsync(
        ScalingInput input, RequestAccess access, CancellationToken token)
    {
        Outcome<Selection> found = await SelectAsync(input, token);
        if (found.Error is not null)
        {
            return found.Error;
        }

        ((RegisteredTarget, TrackingPolicy)[] page, string next) = found.Value.PageOf(
            from target in found.Value.Targets
            from policy in target.Target.Policies
            where input.PolicyNames.Count == 0 || input.PolicyNames.Contains(policy.Name)
            select (target, policy),
            static one => (one.target, one.policy.Name));
        return new DescribeScalingPoliciesOutput
        {
            ScalingPolicies = { page.Select(one => Describe(one.Item1, one.Item2)) },
            NextToken = next,
        };
    }

    public async Task<Outcome<DescribeScheduledActionsOutput>> SchedulesAsync(
        ScalingInput input, RequestAccess access, CancellationToken token)
    {
        Outcome<Selection> found = await SelectAsync(input, token);
        if (found.Error is not null)
        {
            return found.Error;
        }

        ((RegisteredTarget, ScalingSchedule)[] page, string next) = found.Value.PageOf(
            from target in found.Value.Targets
            from schedule in target.Target.Schedules
            where input.ScheduledActionNames.Count == 0 || input.ScheduledActionNames.Contains(schedule.Name)
            select (target, schedule),
            static one => (one.target, one.schedule.Name));
        return new DescribeScheduledActionsOutput
        {
            ScheduledActions = { page.Select(one => Describe(one.Item1, one.Item2)) },
            NextToken = next,
        };
    }

    public async Task<Outcome<DescribeScalingActivitiesOutput>> ActivitiesAsync(
        ScalingInput input, RequestAccess access, CancellationToken token)
    {
        Outcome<Selection> found = await SelectAsync(input, token);
        if (found.Error is not null || found.Value.Targets.Length == 0)
        {
            return found.Error is { } invalid ? invalid : new DescribeScalingActivitiesOutput();
        }

        (RegisteredTarget[] selected, int limit, string after) = found.Value;
        ActivityQuery query =
            new() { Limit = limit + 1, Resources = { selected.Select(one => one.Resource.Id).Distinct() } };
        query.MergeFrom(input.HasScalableDimension ? new ActivityQuery { IsWrite = selected[0].IsWrite } : null);
        if (after.Split(' ') is [var time, var id] && long.TryParse(time, CultureInfo.InvariantCulture, out long atMs))
        {
            query.After = new ScalingActivityRecord { AtMs = atMs, Id = id };
        }

        Outcome<CapacityResponse> answer = after.Length > 0 && query.After is null ? ApiErrors.InvalidScalingToken
            : await context.Partitions.AskAsync(new CapacityRequest { Activities = query }, token);
        if (answer.Error is not null)
        {
            return answer.Error;
        }

        ScalingActivityRecord[] activities = [.. answer.Value.Activities];
        return new DescribeScalingActivitiesOutput
        {
            ScalingActivities =
            {
                activities.Take(limit).Join(
                    selected, static one => (one.Resource, one.IsWrite), static one
                        => (one.Resource.Id, one.IsWrite), Describe),
            },
            NextToken = activities.Length > limit && activities[limit - 1] is var last
                ? TokenOf(FormattableString.Invariant($"{last.AtMs} {last.Id}"))
                : "",
        };
    }

    private static string TokenOf(string position) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes("1" + position));

    private static ScalingActivity Describe(ScalingActivityRecord activity, RegisteredTarget target) => new()
    {
        ActivityId = activity.Id,
        ServiceNamespace = ScalableTargets.Namespace,
        ResourceId = target.Resource.Path,
        ScalableDimension = target.Dimension,
        Description = activity.Description,
        Cause = activity.Cause,
        StartTimeMs = activity.AtMs,
        EndTimeMs = activity.AtMs,
        StatusCode = activity.Failure.Length == 0 ? "Successful" : "Failed",
        StatusMessage = activity.Failure,
    };

    private ScalableTarget Describe(RegisteredTarget one) => new()
    {
        ServiceNamespace = ScalableTargets.Namespace,
        ResourceId = one.Resource.Path,
        ScalableDimension = one.Dimension,
        MinCapacity = one.Target.MinUnits,
        MaxCapacity = one.Target.MaxUnits,
        RoleArn = targets.RoleOf(one.Target),
        CreationTimeMs = one.Target.CreatedAtMs,
        SuspendedState = new SuspendedState
        {
            DynamicScalingInSuspended = one.Target.IsScaleInSuspended,
            DynamicScalingOutSuspended = one.Target.IsScaleOutSuspended,
            ScheduledScalingSuspended = one.Target.IsScheduleSuspended,
        },
        ScalableTargetArn = targets.ArnOf(one.Target),
    };

    private ScalingPolicy Describe(RegisteredTarget target, TrackingPolicy policy) => new()
    {
        PolicyArn = targets.ArnOf(target, "scalingPolicy", $"policyName/{policy.Name}"),
        PolicyName = policy.Name,
        ServiceNamespace = ScalableTargets.Namespace,
        ResourceId = target.Resource.Path,
        ScalableDimension = target.Dimension,
        PolicyType = TrackingPolicies.Type,
        TargetTrackingScalingPolicyConfiguration = new(TrackingPolicies.Describe(policy))
        {
            PredefinedMetricSpecification = new() { PredefinedMetricType = TrackingPolicies.MetricOf(target.IsWrite) },
        },
        AlarmsIsEmpty = true,
        CreationTimeMs = policy.CreatedAtMs,
    };

    private ScheduledAction Describe(RegisteredTarget target, ScalingSchedule schedule)
    {
        ScalableTargetAction action = new();
        action.MergeFrom(
            schedule.HasMinUnits ? new ScalableTargetAction { MinCapacity = (int)schedule.MinUnits } : null);
        action.MergeFrom(
            schedule.HasMaxUnits ? new ScalableTargetAction { MaxCapacity = (int)schedule.MaxUnits } : null);
        return new ScheduledAction
        {
            ScheduledActionName = schedule.Name,
            ScheduledActionArn = targets.ArnOf(target, "scheduledAction", $"scheduledActionName/{schedule.Name}"),
            ServiceNamespace = ScalableTargets.Namespace,
            Schedule = schedule.Expression,
            Timezone = schedule.TimeZone,
            ResourceId = target.Resource.Path,
            ScalableDimension = target.Dimension,
            StartTimeMs = schedule.StartMs,
            EndTimeMs = schedule.EndMs,
            ScalableTargetAction = action,
            CreationTimeMs = schedule.CreatedAtMs,
        };
    }

    private async Task<Outcome<Selection>> SelectAsync(ScalingInput input, CancellationToken token)
    {
        Constraints constraints = default;
        ScalableTargets.Check(input, needsOne: false, ref constraints);
        constraints.Range(input.HasMaxResults ? input.MaxResults : null, 1, int.MaxValue, "maxResults");
        constraints.Length(input.ResourceIds.Count, 0, PageMax, "[…]", "resourceIds");
        constraints.Length(input.PolicyNames.Count, 0, PageMax, "[…]", "policyNames");
        constraints.Length(input.ScheduledActionNames.Count, 0, PageMax, "[…]", "scheduledActionNames");
        byte[] position = Base64Url.IsValid(input.NextToken) ? Base64Url.DecodeFromChars(input.NextToken) : [];
        if (constraints.Error is not null
            || (input.NextToken.Length > 0 && (position is not [(byte)'1', ..] || !Utf8.IsValid(position))))
        {
            return constraints.Error ?? ApiErrors.InvalidScalingToken;
        }

        // Another node may have made the change that the caller now reads back.
        await context.Partitions.RefreshCatalogAsync(token);
        IEnumerable<RegisteredTarget> selected = targets.All.Where(one
            => (!input.HasResourceId || one.Resource.Path == input.ResourceId)
                && (input.ResourceIds.Count == 0 || input.ResourceIds.Contains(one.Resource.Path))
                && (!input.HasScalableDimension || one.Dimension == input.ScalableDimension));
        return new Selection(
            [.. selected], input.HasMaxResults ? Math.Min(input.MaxResults, PageMax) : PageMax,
            Encoding.UTF8.GetString([.. position.Skip(1)]));
    }

    /// <param name="After">The position of the last entry of the previous page, or empty.</param>
    private sealed record Selection(RegisteredTarget[] Targets, int Limit, string After)
    {
        public (T[] Page, string NextToken) PageOf<T>(IEnumerable<T> all, Func<T, (RegisteredTarget, string)> nameOf)
        {
            string PositionOf(T entry)
                => nameOf(entry) is var (target, name) ? $"{target.Resource.Path} {target.Dimension} {name}" : "";
            T[] page =
            [
                .. all.Where(one => string.CompareOrdinal(PositionOf(one), After) > 0)
                    .OrderBy(PositionOf, StringComparer.Ordinal).Take(Limit + 1),
            ];
            return page.Length > Limit ? (page[..Limit], TokenOf(PositionOf(page[Limit - 1]))) : (page, "");
        }
    }
}
