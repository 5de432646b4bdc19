using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.AutoScaling;

/// <summary>The operations on the tags of a scalable target.</summary>
internal sealed class TargetTags(RouterContext context, ScalableTargets targets)
{
    private const int ArnLengthMax = 1011;
    private const int KeyLengthMax = 128;
    private const int ValueLengthMax = 256;

    /// <summary>Only the ARN of a target is a resource here, never that of a table.</summary>
    public static IEnumerable<Demand> DemandsOf(string action, ScalingInput input)
        => [new(action,
            input.ResourceArn.Split(':') is ["arn", _, ScalingOperation.Service, ..] ? input.ResourceArn : "*")];

    public static void Check(ScalingInput input, ref Constraints constraints)
    {
        foreach ((string key, string value) in input.Tags)
        {
            constraints.Length(key.Length, 1, KeyLengthMax, key, "tags");
            constraints.Length(value.Length, 0, ValueLengthMax, value, "tags");
        }
    }

    public async Task<Outcome<ListTargetTagsOutput>> ListAsync(
        ScalingInput input, RequestAccess access, CancellationToken token)
    {
        Outcome<RegisteredTarget> found = await FindAsync(input, access, token);
        return found.Error is { } error ? error : new ListTargetTagsOutput { Tags = { found.Value.Target.Tags } };
    }

    public Task<Outcome<EmptyScalingOutput>> TagAsync(ScalingInput input, RequestAccess access, CancellationToken token)
        => ChangeAsync(input, new TargetTagChange { Tags = { input.Tags } }, access, token);

    public Task<Outcome<EmptyScalingOutput>> UntagAsync(
        ScalingInput input, RequestAccess access, CancellationToken token)
        => ChangeAsync(input, new TargetTagChange { Removed = { input.TagKeys } }, access, token);

    private async Task<Outcome<EmptyScalingOutput>> ChangeAsync(
        ScalingInput input, TargetTagChange change, RequestAccess access, CancellationToken token)
    {
        Outcome<RegisteredTarget> found = await FindAsync(input, access, token);
        if (found.Error is not null)
        {
            return found.Error;
        }

        // Tags do not change the table's units, so they need no Allow on the table.
        TableDefinition table = found.Value.Resource.Table;
        ScalingEdit edit =
            new() { Index = found.Value.Resource.IndexName, IsWrite = found.Value.IsWrite, Tag = change };
        CatalogRequest request = new()
        {
            Capacity = new() { Table = table.Name, TableId = table.Id, Scaling = new() { Edits = { edit } } },
            Origin = access.Origin,
        };
        return (await context.Partitions.ChangeCatalogAsync(request, token)).Error is { } error
            ? error
            : new EmptyScalingOutput();
    }

    private async Task<Outcome<RegisteredTarget>> FindAsync(
        ScalingInput input, RequestAccess access, CancellationToken token)
    {
        Constraints constraints = default;
        constraints.Required(input.HasResourceArn, "resourceARN");
        constraints.Length(input.ResourceArn.Length, 0, ArnLengthMax, input.ResourceArn, "resourceARN");
        Check(input, ref constraints);
        if (constraints.Error is { } error)
        {
            return error;
        }

        await context.Partitions.RefreshCatalogAsync(token);
        if (targets.All.FirstOrDefault(one => targets.ArnOf(one.Target) == input.ResourceArn) is not { } found)
        {
            return ApiErrors.TargetArnMissing(input.ResourceArn);
        }

        Demand own = targets.DemandOn(found.Target, access.Permit.Actions[0].Name);
        Demand scaled = Demand.Indirect("UpdateTable", found.Resource.Path["table/".Length..]);
        return access.Authorize(access.Permit.IsReadOnly ? [own] : [own, scaled]) is { } denial ? denial : found;
    }
}
