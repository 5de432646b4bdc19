using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using static DynaCluster.Router.Identity.QueryProtocol;

namespace DynaCluster.Router.Iam;

/// <summary>The actions of the IAM API that read users, groups, roles, policies and providers. Each returns the
/// elements of its result, as XML.</summary>
internal static class IamQueries
{
    private const int PageLengthDefault = 100;
    private const int PageLengthMax = 1_000;

    /// <summary>One page of a list, in the order of its keys. The marker is the last key of the previous page.
    /// </summary>
    /// <param name="write">Writes the page's list or lists.</param>
    public static string Page<T>(
        IamRequest request, IEnumerable<T> all, Func<T, string> keyOf, Func<IEnumerable<T>, string> write)
    {
        int length = request.Parameters.Number("MaxItems", 1, PageLengthMax) ?? PageLengthDefault;
        string marker = request.Parameters.Optional("Marker") ?? "";
        T[] rest = [.. all.Where(one => string.CompareOrdinal(keyOf(one), marker) > 0)
            .OrderBy(keyOf, StringComparer.Ordinal).Take(length + 1)];
        return write(rest.Take(length)) + Element("IsTruncated", rest.Length > length)
            + Element("Marker", rest.Length > length ? keyOf(rest[length - 1]) : null);
    }

    public static string Get(IamRequest request) => request.Kind switch
    {
        AccessKind.Provider => IamShapes.Provider(request.Subject),
        AccessKind.Group => Entity(request) + Entities(
            request, "Users", request.Directory.All(AccessKind.User).Where(user => user.Groups.Contains(request.Name))),
        _ => Entity(request),
    };

    public static string Entity(IamRequest request)
        => Nested($"{request.Kind}", request.Shapes.Entity(request.Subject));

    public static string List(IamRequest request) => request.Kind == AccessKind.Provider
        ? Members(
            "OpenIDConnectProviderList",
            request.Directory.All(request.Kind).Select(provider => Element("Arn", request.Shapes.ArnOf(provider))))
        : Entities(request, $"{request.Kind}s", request.Directory.All(request.Kind));

    public static string ListPolicies(IamRequest request)
    {
        string scope = request.Parameters.Choice("Scope", "All", "AWS", "Local") ?? "All";
        (IamShapes shapes, string? usage) = (request.Shapes, UsageOf(request));
        bool mustBeUsed = request.Parameters.Flag("OnlyAttached") || usage is not null;
        return Entities(request, "Policies", request.Directory.All(AccessKind.Policy).Where(policy
            => (scope == "All" || scope == "AWS" == IamShapes.IsBuiltIn(policy))
                && (!mustBeUsed || HoldersOf(policy, shapes, usage).Any())));
    }

    public static string ListEntitiesForPolicy(IamRequest request)
    {
        string? kind = request.Parameters.Choice(
            "EntityFilter", "User", "Role", "Group", "LocalManagedPolicy", "AWSManagedPolicy");
        return Page(
            request,
            UnderPath(request, HoldersOf(request.Subject, request.Shapes, UsageOf(request)))
                .Where(holder => kind is null || kind == $"{holder.Kind}"),
            static holder => $"{holder.Kind}/{holder.Name}",
            static page => string.Concat(((AccessKind[])[AccessKind.Group, AccessKind.User, AccessKind.Role]).Select(
                one => Members($"Policy{one}s", page.Where(holder => holder.Kind == one).Select(holder
                    => Element($"{one}Name", holder.Name) + Element($"{one}Id", IamShapes.IdOf(holder)))))));
    }

    public static string ListGroupsForUser(IamRequest request)
        => Entities(request, "Groups", request.Subject.Groups.Select(name => request.Find(AccessKind.Group, name)));

    public static string ListTags(IamRequest request) => Page(
        request, request.Subject.Tags, static tag => tag.Key,
        static page => Members("Tags", page.Select(IamShapes.Tag)));

    public static string ListAttached(IamRequest request) => Page(
        request, UnderPath(request, request.Subject.Policies.Select(name => request.Find(AccessKind.Policy, name))),
        static policy => policy.Name,
        page => Members("AttachedPolicies", page.Select(policy
            => Element("PolicyName", PlaceholderPolicies.NameOf(policy))
                + Element("PolicyArn", request.Shapes.ArnOf(policy)))));

    public static string ListInline(IamRequest request) => Page(
        request, request.Subject.InlinePolicies.Keys, static name => name,
        static page => Members("PolicyNames", page.Select(Escape)));

    public static string GetInline(IamRequest request)
    {
        string name = request.Parameters.Name("PolicyName");
        return request.Subject.InlinePolicies.TryGetValue(name, out string? document)
            ? Element($"{request.Kind}Name", request.Name) + Element("PolicyName", name)
                + IamShapes.Document("PolicyDocument", document)
            : throw IamRequest.Missing(
                $"The {AccessRecords.WordOf(request.Kind)} policy with name {name} cannot be found.");
    }

    /// <summary>The newest comes first, as in IAM.</summary>
    public static string ListVersions(IamRequest request) => Page(
        request, PolicyVersions.Of(request.Subject), static version => $"{uint.MaxValue - version.Number:D10}",
        page => Members("Versions", page.Select(version => IamShapes.Version(request.Subject, version))));

    public static string GetVersion(IamRequest request)
    {
        uint number = request.Parameters.Version();
        return PolicyVersions.Of(request.Subject).Find(one => one.Number == number) is { } version
            ? Nested(
                "PolicyVersion",
                IamShapes.Document("Document", version.Document) + IamShapes.Version(request.Subject, version))
            : throw IamRequest.Missing($"Policy {request.Arn} version v{number} does not exist.");
    }

    /// <summary>A list of things that do not exist here, which clients read before they delete a user or role.
    /// </summary>
    public static string ListNone(IamRequest request, string list)
    {
        _ = request.Name.Length > 0 ? request.Subject : null; // it must exist
        return Page<string>(request, [], static key => key, page => Members(list, page));
    }

    private static string Entities(IamRequest request, string list, IEnumerable<AccessRecord> all)
        => Page(
            request, UnderPath(request, all), static record => record.Name,
            page => Members(list, page.Select(request.Shapes.Entity)));

    private static IEnumerable<AccessRecord> UnderPath(IamRequest request, IEnumerable<AccessRecord> all)
    {
        string prefix = request.Parameters.Optional("PathPrefix") ?? "/";
        return all.Where(record => IamShapes.PathOf(record).StartsWith(prefix, StringComparison.Ordinal));
    }

    private static string? UsageOf(IamRequest request)
        => request.Parameters.Choice("PolicyUsageFilter", "PermissionsPolicy", "PermissionsBoundary");

    private static IEnumerable<AccessRecord> HoldersOf(AccessRecord policy, IamShapes shapes, string? usage)
        => (usage == "PermissionsBoundary" ? [] : shapes.Attachments[policy.Name])
            .Union(usage == "PermissionsPolicy" ? [] : shapes.Boundaries[policy.Name]);
}
