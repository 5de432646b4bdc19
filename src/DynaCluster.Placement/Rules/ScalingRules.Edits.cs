using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf.Collections;

namespace DynaCluster.Placement.Rules;

/// <summary>The changes that users make to targets, policies and scheduled actions.</summary>
internal sealed partial class ScalingRules
{
    private const int ScalingPoliciesMax = 50;
    private const int ScalingSchedulesMax = 200;

    /// <summary>All targets of a table and its GSIs, which are stored in the table's definition.</summary>
    private const int ScalingBytesMax = 128 * 1024;

    public ApiError? Edit(TableDefinition table, ScalingEdits edits)
    {
        foreach (ScalingEdit one in edits.Edits)
        {
            ApiError? error = CapacityResource.Find(table, one.Index) is { } resource
                ? Edit(resource, one)
                : ApiErrors.ScaledResourceMissing($"table/{table.Name}/index/{one.Index}");
            if (error is not null)
            {
                return error;
            }
        }

        return CapacityResource.AllOf(table).Sum(static one => one.State.CalculateSize()) > ScalingBytesMax
            ? ApiErrors.ScalingLimit(
                $"The policies, scheduled actions and tags of a table's targets can have {ScalingBytesMax} "
                + "bytes in all.")
            : null;
    }

    private static ApiError? Tag(ScalingTarget target, MapField<string, string> tags, IEnumerable<string> removed)
    {
        target.Tags.MergeFrom(tags);
        foreach (string key in removed)
        {
            target.Tags.Remove(key);
        }

        return target.Tags.Count > Limits.TableTagsMax ? ApiErrors.TooManyTargetTags : null;
    }

    /// <returns>What it has replaced, or null.</returns>
    private static T? Put<T>(RepeatedField<T> list, T added, Func<T, string> nameOf)
        where T : class
    {
        T? replaced = Remove(list, nameOf(added), nameOf);
        list.Insert(list.Count(one => string.CompareOrdinal(nameOf(one), nameOf(added)) < 0), added);
        return replaced;
    }

    private static T? Remove<T>(RepeatedField<T> list, string name, Func<T, string> nameOf)
        where T : class
        => list.FirstOrDefault(one => nameOf(one) == name) is { } found && list.Remove(found) ? found : null;

    private ApiError? Edit(CapacityResource resource, ScalingEdit one)
    {
        ApiError Missing(string what, string name = "")
            => ApiErrors.ScalingObjectMissing(what, resource.Path, resource.Dimension(one.IsWrite), name);
        switch (one.EditCase, resource.Target(one.IsWrite))
        {
            case (ScalingEdit.EditOneofCase.Register, _):
                return Register(resource, one.IsWrite, one.Register);
            case (ScalingEdit.EditOneofCase.Replace, _):
                return Replace(resource, one);
            case (_, null):
                return Missing("scalable target registered for");
            case (ScalingEdit.EditOneofCase.Deregister, _):
                SetTarget(resource, one.IsWrite, null);
                return null;
            case (ScalingEdit.EditOneofCase.PutPolicy, { } target):
                TrackingPolicy policy = one.PutPolicy.Clone();
                policy.CreatedAtMs = Put(target.Policies, policy, static own => own.Name)?.CreatedAtMs ?? _nowMs;
                return target.Policies.Count > ScalingPoliciesMax
                    ? ApiErrors.ScalingLimit($"A scalable target can have {ScalingPoliciesMax} policies.")
                    : null;
            case (ScalingEdit.EditOneofCase.DeletePolicy, { } target):
                return Remove(target.Policies, one.DeletePolicy, static own => own.Name) is null
                    ? Missing("scaling policy found for", $", policy name: {one.DeletePolicy}")
                    : null;
            case (ScalingEdit.EditOneofCase.PutSchedule, { } target):
                ScalingSchedule schedule = one.PutSchedule.Clone();
                schedule.CreatedAtMs = Put(target.Schedules, schedule, static own => own.Name)?.CreatedAtMs ?? _nowMs;
                return target.Schedules.Count > ScalingSchedulesMax
                    ? ApiErrors.ScalingLimit(
                        $"A scalable target can have {ScalingSchedulesMax} scheduled actions.")
                    : null;
            case (ScalingEdit.EditOneofCase.DeleteSchedule, { } target):
                return Remove(target.Schedules, one.DeleteSchedule, static own => own.Name) is null
                    ? Missing("scheduled action found for", $", scheduled action name: {one.DeleteSchedule}")
                    : null;
            case (ScalingEdit.EditOneofCase.Tag, { } target):
                return Tag(target, one.Tag.Tags, one.Tag.Removed);
            default:
                throw new InvariantBrokenException("an edit of a target is one of the known ones");
        }
    }

    private ApiError? Register(CapacityResource resource, bool isWrite, TargetRegistration asked)
    {
        ScalingTarget? known = resource.Target(isWrite);
        ScalingTarget target = known ?? NewTarget();
        target.MinUnits = asked.HasMinUnits ? asked.MinUnits : target.MinUnits;
        target.MaxUnits = asked.HasMaxUnits ? asked.MaxUnits : target.MaxUnits;
        target.RoleArn = asked.HasRoleArn ? asked.RoleArn : target.RoleArn;
        target.IsScaleInSuspended = asked.HasIsScaleInSuspended ? asked.IsScaleInSuspended : target.IsScaleInSuspended;
        target.IsScaleOutSuspended =
            asked.HasIsScaleOutSuspended ? asked.IsScaleOutSuspended : target.IsScaleOutSuspended;
        target.IsScheduleSuspended =
            asked.HasIsScheduleSuspended ? asked.IsScheduleSuspended : target.IsScheduleSuspended;
        ApiError? error = resource.IsOnDemand ? ApiErrors.OnDemandNotScalable
            : known is null && !(asked.HasMinUnits && asked.HasMaxUnits) ? ApiErrors.ScalingBoundsMissing
            : target.MinUnits > target.MaxUnits ? ApiErrors.ScalingBoundsCrossed
            : known is not null && asked.Tags.Count > 0 ? ApiErrors.TagsOfExistingTarget
            : Tag(target, asked.Tags, []);
        if (error is null)
        {
            SetTarget(resource, isWrite, target);
        }

        return error;
    }

    private ApiError? Replace(CapacityResource resource, ScalingEdit one)
    {
        bool isHere = one.Region.Length == 0 || one.Region == edit.Region;
        uint region = RegionId.Of(isHere ? edit.Region : one.Region);
        if (!isHere && resource.Table.Global?.Find(region)?.IsDestination() != true)
        {
            return ApiErrors.ReplicaNotFound(one.Region);
        }

        ScalingTarget? target = null;
        if (one.Replace.MaxUnits > 0)
        {
            if (resource.IsOnDemand)
            {
                return ApiErrors.OnDemandNotScalable;
            }

            target = ReplicaScaling.TargetIn(resource, one.IsWrite, region)?.Clone() ?? NewTarget();
            (target.MinUnits, target.MaxUnits) = (one.Replace.MinUnits, one.Replace.MaxUnits);
            target.RoleArn = one.Replace.RoleArn;
            target.Policies.Clear();
            target.Policies.Add(one.Replace.Policies.Select(own => new TrackingPolicy(own) { CreatedAtMs = _nowMs }));
        }

        if (isHere)
        {
            SetTarget(resource, one.IsWrite, target);
        }
        else
        {
            ReplicaScaling.SetIn(resource, region, target, now);
        }

        return null;
    }

    private void SetTarget(CapacityResource resource, bool isWrite, ScalingTarget? target)
    {
        if (target is null)
        {
            ScalingActivities.Remove(edit, resource, isWrite);
        }

        CapacityState state = resource.EditState();
        _ = isWrite ? state.WriteScaling = target : state.ReadScaling = target;
        if (target is not null)
        {
            MoveIntoBounds(resource, isWrite);
        }
    }

    private ScalingTarget NewTarget() => new() { Id = $"0d26{RandomIds.Guid(random):N}", CreatedAtMs = _nowMs };
}
