using System.Collections.Frozen;
using DynaCluster.Protocol;
using static DynaCluster.Protocol.AccessKind;

namespace DynaCluster.Router.Iam;

/// <summary>The actions of the IAM API. Users, groups, roles, policies and providers share their handlers.</summary>
internal static class IamActions
{
    private const string Paged = "Marker MaxItems ";

    private static readonly FrozenDictionary<string, IamAction> s_all = ((IEnumerable<IamAction>)
    [
        .. OfRecord(User, "Path PermissionsBoundary Tags[]"),
        .. OfRecord(Group, "Path"),
        .. OfRecord(Role, "Path AssumeRolePolicyDocument Description MaxSessionDuration PermissionsBoundary Tags[]"),
        .. OfRecord(Policy, "Path PolicyDocument Description Tags[]"),
        .. OfRecord(Provider, "ClientIDList[] ThumbprintList[] Tags[]"),
        .. ((AccessKind[])[User, Role, Policy, Provider]).SelectMany(OfTags),
        .. ((AccessKind[])[User, Group, Role]).SelectMany(OfPolicyHolder),
        .. OfRolesAndGroups(), .. OfPolicies(), .. OfProviders(), .. OfKeys(), .. OfAbsentThings(),
    ]).ToFrozenDictionary(static action => action.Name, StringComparer.Ordinal);

    public static IReadOnlyCollection<IamAction> All => s_all.Values;

    public static IamAction? Find(string name) => s_all.GetValueOrDefault(name);

    private static string NounOf(AccessKind kind) => kind == Provider ? "OpenIDConnectProvider" : $"{kind}";

    private static IamAction Query(string name, AccessKind kind, string others, Func<IamRequest, string> read)
        => new(name, kind, others, request => Task.FromResult(read(request)));

    private static IamAction[] OfRecord(AccessKind kind, string settings) =>
    [
        new($"Create{NounOf(kind)}", kind, settings, IamChanges.CreateAsync) { Subject = IamSubject.New },
        new($"Delete{NounOf(kind)}", kind, "", IamChanges.DeleteAsync),
        Query($"Get{NounOf(kind)}", kind, kind == Group ? Paged : "", IamQueries.Get) with
        {
            Subject = kind == User ? IamSubject.NamedOrCaller : IamSubject.Named,
        },
        (kind == Policy
            ? Query(
                "ListPolicies", kind, Paged + "PathPrefix Scope OnlyAttached PolicyUsageFilter",
                IamQueries.ListPolicies)
            : Query($"List{NounOf(kind)}s", kind, kind == Provider ? "" : Paged + "PathPrefix", IamQueries.List)) with
        {
            Subject = IamSubject.All,
        },
    ];

    private static IamAction[] OfTags(AccessKind kind) =>
    [
        new($"Tag{NounOf(kind)}", kind, "Tags[]", IamChanges.TagAsync),
        new($"Untag{NounOf(kind)}", kind, "TagKeys[]", IamChanges.UntagAsync),
        Query($"List{NounOf(kind)}Tags", kind, Paged, IamQueries.ListTags),
    ];

    private static IamAction[] OfPolicyHolder(AccessKind kind) =>
    [
        new($"Put{kind}Policy", kind, "PolicyName PolicyDocument", IamChanges.PutInlineAsync),
        new($"Delete{kind}Policy", kind, "PolicyName", IamChanges.DeleteInlineAsync),
        Query($"Get{kind}Policy", kind, "PolicyName", IamQueries.GetInline),
        Query($"List{kind}Policies", kind, Paged, IamQueries.ListInline),
        new($"Attach{kind}Policy", kind, "PolicyArn", IamChanges.AttachAsync),
        new($"Detach{kind}Policy", kind, "PolicyArn", IamChanges.DetachAsync),
        Query($"ListAttached{kind}Policies", kind, Paged + "PathPrefix", IamQueries.ListAttached),
        .. kind == Group ? [] : (IamAction[])
        [
            new($"Put{kind}PermissionsBoundary", kind, "PermissionsBoundary", IamChanges.PutBoundaryAsync),
            new($"Delete{kind}PermissionsBoundary", kind, "", IamChanges.DeleteBoundaryAsync),
        ],
    ];

    private static IamAction[] OfRolesAndGroups() =>
    [
        new("UpdateRole", Role, "Description MaxSessionDuration", IamChanges.UpdateRoleAsync),
        new("UpdateRoleDescription", Role, "Description", IamChanges.UpdateRoleDescriptionAsync),
        new("UpdateAssumeRolePolicy", Role, "PolicyDocument", IamChanges.UpdateTrustAsync),
        new("AddUserToGroup", Group, "UserName", IamChanges.AddUserAsync),
        new("RemoveUserFromGroup", Group, "UserName", IamChanges.RemoveUserAsync),
        Query("ListGroupsForUser", User, Paged, IamQueries.ListGroupsForUser),
    ];

    private static IamAction[] OfPolicies() =>
    [
        new("CreatePolicyVersion", Policy, "PolicyDocument SetAsDefault", IamChanges.CreateVersionAsync),
        new("DeletePolicyVersion", Policy, "VersionId",
            static request => IamChanges.ChangeVersionAsync(request, AccessAction.DeleteVersion)),
        new("SetDefaultPolicyVersion", Policy, "VersionId",
            static request => IamChanges.ChangeVersionAsync(request, AccessAction.SetDefaultVersion)),
        Query("GetPolicyVersion", Policy, "VersionId", IamQueries.GetVersion),
        Query("ListPolicyVersions", Policy, Paged, IamQueries.ListVersions),
        Query(
            "ListEntitiesForPolicy", Policy, Paged + "EntityFilter PathPrefix PolicyUsageFilter",
            IamQueries.ListEntitiesForPolicy),
    ];

    private static IamAction[] OfProviders() =>
    [
        new("UpdateOpenIDConnectProviderThumbprint", Provider, "ThumbprintList[]", IamChanges.UpdateThumbprintsAsync),
        new("AddClientIDToOpenIDConnectProvider", Provider, "ClientID", IamChanges.AddAudienceAsync),
        new("RemoveClientIDFromOpenIDConnectProvider", Provider, "ClientID", IamChanges.RemoveAudienceAsync),
    ];

    private static IEnumerable<IamAction> OfKeys() => ((IamAction[])
    [
        new("CreateAccessKey", User, "", IamKeys.CreateAsync),
        new("UpdateAccessKey", User, "AccessKeyId Status", IamKeys.UpdateAsync),
        new("DeleteAccessKey", User, "AccessKeyId", IamKeys.DeleteAsync),
        Query("ListAccessKeys", User, Paged, IamKeys.List),
    ]).Select(static action => action with { Subject = IamSubject.NamedOrCaller })
        .Append(Query("GetAccessKeyLastUsed", User, "", IamKeys.GetLastUsed) with { Subject = IamSubject.KeyOwner });

    /// <summary>Clients call these before they delete a user or a role.</summary>
    private static IamAction[] OfAbsentThings() =>
    [
        None("ListInstanceProfilesForRole", "InstanceProfiles") with { Kind = Role, Subject = IamSubject.Named },
        None("ListSSHPublicKeys", "SSHPublicKeys"),
        None("ListMFADevices", "MFADevices"),
        None("ListVirtualMFADevices", "VirtualMFADevices", "AssignmentStatus") with { Subject = IamSubject.All },
        None("ListSigningCertificates", "Certificates"),
        None("ListServiceSpecificCredentials", "ServiceSpecificCredentials", "ServiceName"),
        Query("DeleteLoginProfile", User, "", static request
            => throw IamRequest.Missing($"Login Profile for User {request.Subject.Name} cannot be found.")),
    ];

    private static IamAction None(string name, string list, string filter = "")
        => Query(name, User, Paged + filter, request => IamQueries.ListNone(request, list)) with
        {
            Subject = IamSubject.NamedOrCaller,
        };
}
