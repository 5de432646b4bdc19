using DynaCluster.Model.Errors;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Identity;

/// <summary>Reports whether the caller would be denied an action, so that the console can disable its button. The
/// response reveals no more than an attempt would.</summary>
internal sealed class CheckPermissionOperation()
    : MessageOperation<CheckPermissionInput, CheckPermissionOutput>(Rights.OperatorPrefix + "CheckPermission")
{
    protected override IEnumerable<Demand> DemandsOf(CheckPermissionInput request) => [];

    protected override ValueTask<Outcome<CheckPermissionOutput>> ActAsync(
        CheckPermissionInput request, RequestAccess access, CancellationToken token)
    {
        if (PolicyAction.Find(request.Action) is not { } action)
        {
            return new(ApiErrors.Validation("The action is unknown. Name it with its service, as in dynamodb:Scan."));
        }

        return new(access.Predict(action, request.Resource) is { } denial
            ? new CheckPermissionOutput { Denial = denial.Message }
            : new CheckPermissionOutput());
    }
}
