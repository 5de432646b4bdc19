using DynaCluster.Model.Errors;
using DynaCluster.Placement.Identity;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Tags;

/// <summary>UntagResource. Tag keys that the table does not have are ignored.</summary>
internal sealed class UntagResourceOperation(RouterContext context)
    : MessageOperation<UntagResourceRequest, UntagResourceResponse>("UntagResource")
{
    protected override IEnumerable<Demand> DemandsOf(UntagResourceRequest request)
        => [
            new(Name, request.ResourceArn)
            {
                Details = request.TagKeys.Aggregate(
                    new GivenValues(), static (values, key) => values.With(ConditionName.TagKeys, key)),
            },
            .. Demand.ToChangeTags(request.ResourceArn, request.TagKeys),
        ];

    protected override async ValueTask<Outcome<UntagResourceResponse>> ActAsync(
        UntagResourceRequest request, RequestAccess access, CancellationToken token)
    {
        Outcome<TaggedResource> resource =
            TaggedResource.Find(request.HasResourceArn ? request.ResourceArn : null, context, access);
        if ((request.TagKeys.Count == 0 ? ApiErrors.TagKeysMissing : resource.Error) is { } refusal)
        {
            return refusal;
        }

        Constraints constraints = default;
        TagConstraints.Check(request.TagKeys, ref constraints);
        if (constraints.Error is { } broken)
        {
            return broken;
        }

        TagTableChange change = new() { Removed = { request.TagKeys } };
        return await resource.Value.ChangeAsync(context, change, access, token) is { } error
            ? error
            : new UntagResourceResponse();
    }
}
