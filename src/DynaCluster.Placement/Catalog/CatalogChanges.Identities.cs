using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Placement.Catalog;

public static partial class CatalogChanges
{
    /// <returns>Why identities cannot be changed yet; null: they can.</returns>
    public static ApiError? CheckCredentialsLevel(IEnumerable<NodeDefinition> nodes)
        => nodes.Where(static node => !node.Reaches(NodeDefinition.CredentialsLevel))
            .Select(static node => node.Id).Order().ToArray() is { Length: > 0 } behind
            ? ApiErrors.NodesCheckNoCredentials(behind)
            : null;

    /// <summary>Null: there is no such key.</summary>
    public static (UserDefinition User, AccessKeyDefinition Key)? FindKey(Identities all, string id)
    {
        foreach (UserDefinition user in all.Users)
        {
            if (user.Keys.FirstOrDefault(key => key.Id == id) is { } key)
            {
                return (user, key);
            }
        }

        return null;
    }

    private static bool TryRedeem(CatalogEdit edit, ByteString hash, DateTimeOffset now)
    {
        Identities all = edit.ReadIdentities();
        if (all.Invitations.FirstOrDefault(one => one.SecretHash == hash) is not { } invitation
            || invitation.EndsAtMs < now.ToUnixTimeMilliseconds())
        {
            return false;
        }

        all.Invitations.Remove(invitation);
        edit.Store(all);
        return true;
    }
}
