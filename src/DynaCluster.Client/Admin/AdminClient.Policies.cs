using DynaCluster.Protocol;

namespace DynaCluster.Client.Admin;

// Users, groups, roles, policies and networks. Like the methods for access keys, these need TLS or loopback, and throw
// AdminException if the node does not respond or the cluster rejects the request.
public sealed partial class AdminClient
{
    private static readonly TimeSpan s_importDuration = TimeSpan.FromMinutes(5);

    /// <summary>Creates, updates or deletes a user, group, role, policy or network, or revokes sessions.</summary>
    public Task<AccessChangeResponse> ChangeAccessAsync(AccessChange change, CancellationToken token)
        => ChangeAsync(Keys.ChangeAccessAsync, change, token);

    /// <summary>Lists the users, groups, roles, policies or networks.</summary>
    /// <param name="name">If not null, only the one with this name is listed.</param>
    public Task<ListAccessResponse> ListAccessAsync(AccessKind kind, string? name, CancellationToken token)
        => AskAsync(
            Keys.ListAccessAsync, new ListAccessRequest { Kind = kind, Name = name ?? "" }, s_accessDuration, token);

    /// <summary>Explains how a request would be decided, without executing it.</summary>
    public async Task<CheckAccessResponse> CheckAccessAsync(CheckAccessRequest request, CancellationToken token)
    {
        CheckAccessResponse response = await AskAsync(Keys.CheckAccessAsync, request, s_answerDuration, token);
        return response.Refusal.Length == 0 ? response : throw new AdminException(response.Refusal);
    }

    /// <summary>Returns all identities, policies and networks, and the access keys with their secrets.</summary>
    public Task<IdentityExport> ExportIdentitiesAsync(CancellationToken token)
        => AskAsync(Keys.ExportIdentitiesAsync, new ExportIdentitiesRequest(), s_accessDuration, token);

    /// <summary>Creates the contents of an export with their ids. Idempotent.</summary>
    public async Task<AccessChangeResponse> ImportIdentitiesAsync(IdentityExport export, CancellationToken token)
    {
        AccessChangeResponse response = await AskAsync(Keys.ImportIdentitiesAsync, export, s_importDuration, token);
        return response.Refusal.Length == 0 ? response : throw new AdminException(response.Refusal);
    }

    /// <summary>Replaces the key that encrypts secrets and session tokens. All sessions end.</summary>
    public Task<AccessChangeResponse> RotateKeyringAsync(CancellationToken token)
        => ChangeAsync(Keys.RotateKeyringAsync, new RotateKeyringRequest(), token);
}
