using DynaCluster.Protocol;
using static DynaCluster.Router.Identity.QueryProtocol;

namespace DynaCluster.Router.Iam;

/// <summary>The actions of the IAM API for access keys. Each returns the elements of its result, as XML.</summary>
internal static class IamKeys
{
    public static bool Enables(IamRequest request) => request.Parameters.Required("Status") switch
    {
        "Active" => true,
        "Inactive" => false,
        _ => throw IamParameters.Invalid("Status must be Active or Inactive."),
    };

    public static async Task<string> CreateAsync(IamRequest request)
    {
        CreateKeyRequest wanted = new() { User = request.Subject.Name, NeedsUser = true };
        AccessChangeResponse made = await request.CallAsync(call => request.Service.CreateKey(wanted, call));
        return Nested(
            "AccessKey",
            Describe(wanted.User, new AccessKeyDefinition { Id = made.Key.KeyId, CreatedAtMs = made.Key.CreatedAtMs })
                + Element("SecretAccessKey", made.Secret));
    }

    public static async Task<string> UpdateAsync(IamRequest request)
    {
        await request.CallAsync(call => Enables(request)
            ? request.Service.EnableKey(KeyOf(request), call)
            : request.Service.DisableKey(KeyOf(request), call));
        return "";
    }

    public static async Task<string> DeleteAsync(IamRequest request)
    {
        await request.CallAsync(call => request.Service.DeleteKey(KeyOf(request), call));
        return "";
    }

    public static string List(IamRequest request)
    {
        string name = request.Subject.Name;
        return IamQueries.Page(
            request, request.Catalog.Identities.Users.FirstOrDefault(user => user.Name == name)?.Keys ?? [],
            static key => key.Id, page => Members("AccessKeyMetadata", page.Select(key => Describe(name, key))));
    }

    /// <summary>Uses are not recorded. IAM's way to say "never" would make a key in use look safe to delete, so the
    /// response has only the user.</summary>
    public static string GetLastUsed(IamRequest request) => request.Name.Length > 0
        ? Element("UserName", request.Name)
        : throw IamRequest.Missing("The access key cannot be found.");

    private static KeyRequest KeyOf(IamRequest request)
        => new() { KeyId = request.Parameters.Required("AccessKeyId"), User = request.Subject.Name };

    private static string Describe(string user, AccessKeyDefinition key)
        => Element("UserName", user) + Element("AccessKeyId", key.Id)
            + Element("Status", key.Disabled ? "Inactive" : "Active") + IamShapes.Date("CreateDate", key.CreatedAtMs);
}
