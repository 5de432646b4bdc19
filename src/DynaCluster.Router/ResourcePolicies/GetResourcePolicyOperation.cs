using System.Globalization;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Identity;
using DynaCluster.Policies.Documents;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.ResourcePolicies;

/// <summary>GetResourcePolicy. As in IAM, a principal that has been deleted is shown by its id.</summary>
internal sealed class GetResourcePolicyOperation(RouterContext context)
    : MessageOperation<GetResourcePolicyRequest, GetResourcePolicyResponse>("GetResourcePolicy")
{
    protected override IEnumerable<Demand> DemandsOf(GetResourcePolicyRequest request)
        => [new(Name, request.ResourceArn)];

    protected override ValueTask<Outcome<GetResourcePolicyResponse>> ActAsync(
        GetResourcePolicyRequest request, RequestAccess access, CancellationToken token)
    {
        Outcome<PolicyTarget> target =
            PolicyTarget.Find(request.HasResourceArn ? request.ResourceArn : null, null, context, access);
        if (target.Error is not null || target.Value.Policy is not { } policy)
        {
            return new(target.Error ?? ApiErrors.ResourcePolicyMissing(request.ResourceArn));
        }

        AccessDirectory directory = new(context.Catalog.Current);
        return new(new GetResourcePolicyResponse
        {
            Policy = PolicyText.Normalize(
                policy.Document, one => directory.Has(one, policy) ? one.Arn : policy.PrincipalIds[one.Arn]),
            RevisionId = policy.ChangedAtMs.ToString(CultureInfo.InvariantCulture),
        });
    }
}
