using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Placement.Rules;
using DynaCluster.Policies.Documents;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.Requests;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Router.Iam;

/// <summary>One attempt at an IAM request: the record that it names, and the way to change that. Errors are thrown as
/// <see cref="ApiException"/>.</summary>
internal sealed partial class IamRequest(
    IamAction action, IamParameters parameters, RequestAccess access, AccessState state)
{
    public required Access.AccessBase Service { get; init; }
    public required ILogger Log { get; init; }
    public required CancellationToken Token { get; init; }
    public required bool AcceptsAnyAwsPolicy { get; init; }
    public IamParameters Parameters => parameters;
    public AccessKind Kind => action.Kind;

    /// <summary>The snapshot that the request is authorized with, or after a change the one that shows it.</summary>
    public CatalogSnapshot Catalog { get; private set; } = state.Catalog.Current;

    public AccessDirectory Directory => state.DirectoryOf(Catalog);
    public IamShapes Shapes => new(Directory);

    /// <summary>Of the record that the request names; empty for a listing.</summary>
    public string Name => field ??= (action.Subject, Kind) switch
    {
        (IamSubject.All, _) => "",
        (IamSubject.KeyOwner, _) => AccessRules.FindKey(Catalog.Identities, parameters.Required("AccessKeyId"))
            ?.User.Name ?? "",
        (IamSubject.NamedOrCaller, _) when parameters.Optional("UserName") is null
            => access.Caller?.Principal is { Kind: PrincipalKind.User } caller
                ? caller.Name
                : throw IamParameters.Invalid("Must specify userName when calling with non-User credentials."),
        (IamSubject.New, AccessKind.Provider)
            => parameters.Required("Url") is { Length: <= Limits.ClaimLengthMax } url
            && url.Split("://", 2) is ["https", not "" and var issuer]
            ? issuer
            : throw IamParameters.Invalid(
                $"Url must begin with https://, and have at most {Limits.ClaimLengthMax} characters."),
        (_, AccessKind.Provider) => ProviderName(),
        (IamSubject.Named, AccessKind.Policy) => PolicyName("PolicyArn"),
        _ => parameters.Name($"{Kind}Name"),
    };

    /// <summary>What a Deny is matched against. For a listing, it ends with the slash after the type, as in IAM.
    /// </summary>
    public string Arn => Name.Length == 0 ? new AccessRecord { Kind = Kind }.ArnIn(Directory.Account)
        : Directory.Find(Kind, Name) is { } known ? Shapes.ArnOf(known)
        : Directory.IdentityArn(Kind, Name, Kind == AccessKind.Provider ? "" : parameters.Path());

    /// <summary>The record that the request names.</summary>
    public AccessRecord Subject => action is { Subject: IamSubject.Named, Kind: AccessKind.Policy }
        ? FindPolicy("PolicyArn")
        : Find(Kind, Name);

    public static ApiException Missing(string message) => new(ApiErrors.OfIam(ErrorCode.NoSuchEntity, message));

    public AccessRecord Find(AccessKind kind, string name) => Directory.Find(kind, name)
        ?? throw Missing($"The {AccessRecords.WordOf(kind)} with name {name} cannot be found.");

    /// <summary>The policy whose exact ARN is in a parameter.</summary>
    public AccessRecord FindPolicy(string parameter)
        => ((AccessRecord?[])[Directory.Find(AccessKind.Policy, PolicyName(parameter)), FindPlaceholder(parameter)])
            .FirstOrDefault(policy => policy is not null && Shapes.ArnOf(policy) == parameters.Required(parameter))
            ?? throw Missing(
                $"Policy {parameters.Required(parameter)} does not exist or is not attachable. ListPolicies shows the "
                + "stored and the built-in policies.");

    /// <summary>The stored name of a policy that is about to be attached. Stores its placeholder if it needs one.
    /// </summary>
    public async Task<string> PrepareAttachmentAsync(string parameter)
    {
        AccessRecord policy = FindPolicy(parameter);
        if (PlaceholderPolicies.Is(policy) && Directory.Find(policy.Kind, policy.Name) is null)
        {
            try
            {
                await ChangeAsync(new AccessChange { Action = AccessAction.Create, Record = policy }, policy);
                IamChangeWarning(
                    Log, access.Permit.Operation, parameters.Required(parameter),
                    "This AWS managed policy is not built in, so it allows nothing.");
            }
            catch (ApiException e) when (e.Error.Code == ErrorCode.EntityAlreadyExists)
            {
                // A concurrent request has stored it.
            }
        }

        return policy.Name;
    }

    /// <summary>Changes the record that the request names, unless it has been replaced since it was authorized.
    /// </summary>
    /// <param name="target">Another record to change in its place, or null.</param>
    /// <returns>An empty result.</returns>
    public async Task<string> ChangeAsync(AccessChange change, AccessRecord? target = null)
    {
        target ??= change.Action == AccessAction.Create ? new AccessRecord { Kind = Kind, Name = Name } : Subject;
        if (change.Action != AccessAction.Create && PlaceholderPolicies.Is(target))
        {
            throw IamParameters.Invalid("An AWS managed policy cannot be changed. Create a policy of your own.");
        }

        change.Record ??= new AccessRecord();
        (change.Record.Kind, change.Record.Name, change.Record.Id) = (target.Kind, target.Name, target.Id);
        change.Strict = true;
        await CallAsync(call => Service.ChangeAccess(change, call));
        return "";
    }

    /// <inheritdoc cref="ChangeAsync"/>
    public Task<string> UpdateAsync(AccessRecord? added, AccessRecord? removed = null, AccessRecord? target = null)
        => ChangeAsync(new AccessChange { Action = AccessAction.Update, Record = added, Removed = removed }, target);

    /// <summary>Calls a method of <see cref="Service"/>. IAM's responses have no warnings, so those are logged.
    /// </summary>
    public async Task<AccessChangeResponse> CallAsync(Func<ServerCallContext, Task<AccessChangeResponse>> method)
    {
        BridgedCall call = new(access.Permit.Operation, Token);
        call.SetOrigin(access.Origin);
        string arn = Arn;
        AccessChangeResponse response = await method(call);
        if (response.Refusal.Length > 0)
        {
            throw new ApiException(ApiErrors.OfIam((ErrorCode)response.RefusalCode, response.Refusal));
        }

        foreach (string warning in response.Warnings.Concat(response.UnawareNodes.Select(static node
            => $"Node {node} has not confirmed it, and uses the previous settings until it reconnects.")))
        {
            IamChangeWarning(Log, access.Permit.Operation, arn, warning);
        }

        Catalog = state.Catalog.Current;
        return response;
    }

    [LoggerMessage(EventName = "IamChangeWarning", Level = LogLevel.Warning,
        Message = "{Operation} on {Resource} may not do what is intended. {Warning}")]
    private static partial void IamChangeWarning(ILogger log, string operation, string resource, string warning);

    private AccessRecord? FindPlaceholder(string parameter)
    {
        const string Start = "arn:aws:iam::aws:policy";
        (string arn, string name) = (parameters.Required(parameter), PolicyName(parameter));
        if (!AcceptsAnyAwsPolicy || !arn.StartsWith(Start + "/", StringComparison.Ordinal)
            || ManagedPolicies.Documents.ContainsKey(name))
        {
            return null;
        }

        AccessRecord placeholder = PlaceholderPolicies.Create(name, arn[Start.Length..^name.Length]);
        return Directory.Find(placeholder.Kind, placeholder.Name) ?? placeholder;
    }

    private string PolicyName(string parameter)
        => parameters.Required(parameter) is { Length: <= 2 * Limits.AccessPathLengthMax } arn
            && arn.Split(':', 6) is ["arn", "aws", "iam", "", _, var path]
            && path.Split('/') is ["policy", .., var name]
            && AccessRecordChecks.IsName(name, Limits.AccessNameLengthMax)
            ? name
            : throw IamParameters.Invalid($"{parameter} must have the form arn:aws:iam::ACCOUNT:policy/NAME.");

    private string ProviderName()
        => PrincipalName.ParseFederated(parameters.Required("OpenIDConnectProviderArn"))
            is { Name.Length: <= Limits.ClaimLengthMax } provider && provider.Account == Directory.Account
            ? provider.Name
            : throw IamParameters.Invalid(
                $"OpenIDConnectProviderArn must have the form arn:aws:iam::{Directory.Account}:oidc-provider/ISSUER.");
}
