using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.ResourcePolicies;

/// <summary>DeleteResourcePolicy. It also succeeds if there is no policy.</summary>
internal sealed class DeleteResourcePolicyOperation(RouterContext context)
    : MessageOperation<DeleteResourcePolicyRequest, DeleteResourcePolicyResponse>("DeleteResourcePolicy")
{
    protected override IEnumerable<Demand> DemandsOf(DeleteResourcePolicyRequest request)
        => [new(Name, request.ResourceArn)];

    protected override async ValueTask<Outcome<DeleteResourcePolicyResponse>> ActAsync(
        DeleteResourcePolicyRequest request, RequestAccess access, CancellationToken token)
    {
        string? expected = request.HasExpectedRevisionId ? request.ExpectedRevisionId : null;
        Outcome<PolicyTarget> target =
            PolicyTarget.Find(request.HasResourceArn ? request.ResourceArn : null, expected, context, access);
        Outcome<string> revision = target.Error is { } invalid
            ? invalid
            : await target.Value.ChangeAsync("", expected, context, access, token);
        return revision.Error is { } error ? error : new DeleteResourcePolicyResponse { RevisionId = revision.Value };
    }
}
