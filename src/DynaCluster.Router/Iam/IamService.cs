using DynaCluster.Model.Errors;
using DynaCluster.Placement.Identity;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;
using DynaCluster.Router.Requests;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Router.Iam;

/// <summary>The IAM API. The gatekeeper has required the dynacluster: permission of each request. Thread-safe.
/// </summary>
/// <param name="identities">Null if this node keeps operator calls off the HTTP port.</param>
internal sealed class IamService(RouterContext context, Access.AccessBase? identities)
{
    private readonly CatalogRefresh _refresh = new(context);

    /// <returns>The elements of the result, as XML.</returns>
    /// <exception cref="ApiException">The request was rejected.</exception>
    public async Task<string> RunAsync(
        string name, IamParameters parameters, RequestAccess access, CancellationToken token)
    {
        IamAction action = IamActions.Find(name) ?? throw new ApiException(ApiErrors.IamActionUnknown);
        if (identities is null || access.State is null)
        {
            throw new ApiException(ApiErrors.IamTurnedOff);
        }

        access.FormParameters = parameters.Accept(action.Parameters);

        // Terraform forgets a resource that it does not find (hazard I15), and a Deny needs the current path.
        if (!await _refresh.RefreshAsync())
        {
            throw new ApiException(ApiErrors.CatalogUnconfirmed);
        }

        IamRequest request = new(action, parameters, access, access.State)
        {
            Service = identities,
            Log = context.Log,
            AcceptsAnyAwsPolicy = context.Options.IsEphemeral,
            Token = token,
        };
        return access.Authorize(DemandsOf(action, request)) is { } denial
            ? throw new ApiException(denial)
            : await action.RunAsync(request);
    }

    /// <summary>A statement about IAM can only deny (hazards I11 and I12). As with the operator methods, a Deny of any
    /// write rejects every change of its resources. Otherwise a caller could detach the policy that has the Deny.
    /// </summary>
    private static IEnumerable<Demand> DemandsOf(IamAction action, IamRequest request)
    {
        GivenValues details = GivenValues.OfTags(request.Parameters.Tags());
        Array.ForEach(request.Parameters.List("TagKeys"), key => details.With(ConditionName.TagKeys, key));
        PolicyAction own = PolicyAction.Of("iam:" + action.Name);
        string[] resources = action.Kind == AccessKind.Group && action.Parameters.Contains("UserName")
            ? [request.Arn, request.Directory.IdentityArn(AccessKind.User, request.Parameters.Name("UserName"))]
            : [request.Arn];
        IEnumerable<Demand> denials =
            from resource in resources
            from denied in PolicyAction.IamWrites.Contains(own) ? PolicyAction.IamWrites.Prepend(own) : [own]
            select new Demand(denied, resource) { NeedsNoAllow = true, Details = details };
        return action.Name == "UpdateAccessKey"
            ? denials.Prepend(new(IamKeys.Enables(request) ? "dynacluster:EnableKey" : "dynacluster:DisableKey", "*"))
            : denials;
    }
}

/// <summary>One request on its way through the pipeline.</summary>
internal sealed class IamCall(IamService service, string operation, IQueryCollection fields) : IOperationCall
{
    public string Operation => operation;

    /// <summary>The elements of the result, as XML.</summary>
    public string Result { get; private set; } = "";

    public async ValueTask<ApiError?> ExecuteAsync(RequestAccess access, CancellationToken token)
    {
        Result = await service.RunAsync(operation, new IamParameters(fields), access, token);
        return null;
    }
}
