using DynaCluster.Model;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using static DynaCluster.Router.Identity.QueryProtocol;

namespace DynaCluster.Router.Iam;

/// <summary>The actions of the IAM API that change users, groups, roles, policies and providers. Each returns the
/// elements of its result, as XML.</summary>
internal static class IamChanges
{
    /// <summary>In the record of removed values, any text clears its field.</summary>
    private const string Cleared = "*";

    public static async Task<string> CreateAsync(IamRequest request)
    {
        IamParameters given = request.Parameters;
        AccessRecord record = new()
        {
            Path = request.Kind == AccessKind.Provider ? "" : given.Path(),
            Description = given.Optional("Description") ?? "",
            Document = request.Kind switch
            {
                AccessKind.Role => given.Required("AssumeRolePolicyDocument"),
                AccessKind.Policy => given.Required("PolicyDocument"),
                _ => "",
            },
            Boundary = given.Optional("PermissionsBoundary") is null ? "" : await BoundaryOfAsync(request),
            MaxSessionSeconds = SessionSecondsOf(given),
            Tags = { given.Tags() },
            Audiences = { given.List("ClientIDList") },
            Thumbprints = { given.List("ThumbprintList") },
        };
        await request.ChangeAsync(new AccessChange { Action = AccessAction.Create, Record = record });
        return request.Kind == AccessKind.Provider
            ? Element("OpenIDConnectProviderArn", request.Arn) + IamShapes.Tags(request.Subject)
            : IamQueries.Entity(request);
    }

    public static Task<string> DeleteAsync(IamRequest request)
        => request.ChangeAsync(new AccessChange { Action = AccessAction.Delete });

    /// <summary>The keys are removed first, so that a key replaces one that differs only in case.</summary>
    public static Task<string> TagAsync(IamRequest request) => request.UpdateAsync(
        new() { Tags = { request.Parameters.Tags() } }, new() { Tags = { request.Parameters.Tags() } });

    public static Task<string> UntagAsync(IamRequest request) => request.UpdateAsync(null, new()
    {
        Tags = { request.Parameters.List("TagKeys").Distinct().ToDictionary(static key => key, static _ => "") },
    });

    public static Task<string> PutInlineAsync(IamRequest request) => request.UpdateAsync(new()
    {
        InlinePolicies = { [request.Parameters.Name("PolicyName")] = request.Parameters.Required("PolicyDocument") },
    });

    public static Task<string> DeleteInlineAsync(IamRequest request)
        => request.UpdateAsync(null, new() { InlinePolicies = { [request.Parameters.Name("PolicyName")] = "" } });

    public static async Task<string> AttachAsync(IamRequest request)
        => await request.UpdateAsync(new() { Policies = { await request.PrepareAttachmentAsync("PolicyArn") } });

    public static Task<string> DetachAsync(IamRequest request)
        => request.UpdateAsync(null, new() { Policies = { request.FindPolicy("PolicyArn").Name } });

    public static async Task<string> PutBoundaryAsync(IamRequest request)
        => await request.UpdateAsync(new() { Boundary = await BoundaryOfAsync(request) });

    public static Task<string> DeleteBoundaryAsync(IamRequest request)
        => request.UpdateAsync(null, new() { Boundary = Cleared });

    public static Task<string> UpdateRoleAsync(IamRequest request)
    {
        string? description = request.Parameters.Optional("Description");
        return request.UpdateAsync(
            new() { Description = description ?? "", MaxSessionSeconds = SessionSecondsOf(request.Parameters) },
            new() { Description = description is null ? "" : Cleared });
    }

    public static async Task<string> UpdateRoleDescriptionAsync(IamRequest request)
        => await UpdateRoleAsync(request) + IamQueries.Entity(request);

    public static Task<string> UpdateTrustAsync(IamRequest request)
        => request.UpdateAsync(new() { Document = request.Parameters.Required("PolicyDocument") });

    public static Task<string> AddUserAsync(IamRequest request)
        => request.UpdateAsync(new() { Groups = { request.Subject.Name } }, null, MemberOf(request));

    public static Task<string> RemoveUserAsync(IamRequest request)
        => request.UpdateAsync(null, new() { Groups = { request.Subject.Name } }, MemberOf(request));

    public static async Task<string> CreateVersionAsync(IamRequest request)
    {
        string document = request.Parameters.Required("PolicyDocument");
        await request.ChangeAsync(new AccessChange
        {
            Action = AccessAction.AddVersion,
            Record = new AccessRecord { Document = document },
            AsDefault = request.Parameters.Flag("SetAsDefault"),
        });

        // Another request may have added a later version meanwhile.
        return PolicyVersions.Of(request.Subject).FindLast(version => version.Document == document) is { } added
            ? Nested("PolicyVersion", IamShapes.Version(request.Subject, added))
            : throw IamRequest.Missing("The version was created, but another request has already removed it.");
    }

    public static Task<string> ChangeVersionAsync(IamRequest request, AccessAction action)
        => request.ChangeAsync(new AccessChange { Action = action, Version = request.Parameters.Version() });

    public static Task<string> UpdateThumbprintsAsync(IamRequest request) => request.UpdateAsync(
        new() { Thumbprints = { request.Parameters.List("ThumbprintList") } }, new() { Thumbprints = { Cleared } });

    public static Task<string> AddAudienceAsync(IamRequest request)
        => request.UpdateAsync(new() { Audiences = { request.Parameters.Required("ClientID") } });

    public static Task<string> RemoveAudienceAsync(IamRequest request)
        => request.UpdateAsync(null, new() { Audiences = { request.Parameters.Required("ClientID") } });

    private static Task<string> BoundaryOfAsync(IamRequest request)
        => request.PrepareAttachmentAsync("PermissionsBoundary");

    private static int SessionSecondsOf(IamParameters given)
        => given.Number("MaxSessionDuration", Limits.SessionSecondsDefault, Limits.SessionSecondsMax) ?? 0;

    private static AccessRecord MemberOf(IamRequest request)
        => request.Find(AccessKind.User, request.Parameters.Name("UserName"));
}
