using DynaCluster.Protocol;

namespace DynaCluster.Client.Admin;

// Encryption at rest.
public sealed partial class AdminClient
{
    /// <summary>The node waits for the catalog's leader and for all other nodes.</summary>
    private static readonly TimeSpan s_encryptionDuration = TimeSpan.FromMinutes(1);

    /// <summary>Returns what is still plain or has old keys, and which master keys are needed.</summary>
    /// <exception cref="AdminException">The node did not respond.</exception>
    public Task<EncryptionStatusResponse> EncryptionStatusAsync(CancellationToken token)
        => AskAsync(_cluster.EncryptionStatusAsync, new EncryptionStatusRequest(), s_encryptionDuration, token);

    /// <summary>Begins to replace all data keys. The nodes rebuild their stores in the background.</summary>
    /// <returns>The generation of the new keys.</returns>
    /// <exception cref="AdminException">The node did not respond, the cluster is not encrypted, or an earlier
    /// conversion has not ended.</exception>
    public async Task<uint> RotateDataKeysAsync(CancellationToken token)
    {
        RotateDataKeysResponse response =
            await AskAsync(_cluster.RotateDataKeysAsync, new RotateDataKeysRequest(), s_encryptionDuration, token);
        return response.Refusal.Length == 0 ? response.Generation : throw new AdminException(response.Refusal);
    }

    /// <summary>Imports the users, access keys, groups, roles, policies and networks from the encrypted archive of a
    /// lost cluster. Users whose names are taken are left out. Idempotent.</summary>
    /// <param name="timeline">As <see cref="ListLostClustersAsync"/> returns it.</param>
    /// <exception cref="AdminException">The node did not respond, or nothing was imported.</exception>
    public async Task<RestoreIdentitiesResponse> RestoreIdentitiesAsync(string timeline, CancellationToken token)
    {
        RestoreIdentitiesResponse response = await AskAsync(
            Archive.RestoreIdentitiesAsync, new RestoreIdentitiesRequest { Timeline = timeline }, s_encryptionDuration,
            token);
        return response.Refusal.Length == 0 ? response : throw new AdminException(response.Refusal);
    }
}
