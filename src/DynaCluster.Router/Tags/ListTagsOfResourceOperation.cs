using DynaCluster.Model.Errors;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Tags;

internal sealed class ListTagsOfResourceOperation(RouterContext context)
    : MessageOperation<ListTagsOfResourceRequest, ListTagsOfResourceResponse>("ListTagsOfResource")
{
    protected override IEnumerable<Demand> DemandsOf(ListTagsOfResourceRequest request)
        => [new(Name, request.ResourceArn)];

    protected override ValueTask<Outcome<ListTagsOfResourceResponse>> ActAsync(
        ListTagsOfResourceRequest request, RequestAccess access, CancellationToken token)
    {
        Outcome<TaggedResource> resource =
            TaggedResource.Find(request.HasResourceArn ? request.ResourceArn : null, context, access);
        if (resource.Error is { } refusal)
        {
            return new(refusal);
        }

        IEnumerable<Tag> tags = resource.Value.Tags
            .Select(static tag => new Tag { Key = tag.Key, Value = tag.Value });
        return new(new ListTagsOfResourceResponse { Tags = { tags } });
    }
}
