using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using Grpc.Core;

namespace DynaCluster.Client.Admin;

// Access keys and invitations, by TLS or on the node's own machine. Each of these ends with an AdminException when the
// node does not answer, or the cluster refuses.
public sealed partial class AdminClient
{
    private static readonly TimeSpan s_accessDuration = TimeSpan.FromSeconds(30);

    private Access.AccessClient Keys => new(Confidential);

    private ChannelBase Confidential => _isConfidential ? _channel : throw new AdminException(
        $"{Endpoint}: secrets are sent only over TLS or loopback. Connect with TLS, or connect from the node's own "
        + "machine.");

    /// <summary>Creates an access key. Its secret is returned only in this response.</summary>
    /// <param name="user">The user who owns the key. A user is created with their first key.</param>
    /// <param name="policy">The user's policy. If null, an existing user keeps their policy and a new user gets
    /// AmazonDynamoDBFullAccess.</param>
    public Task<AccessChangeResponse> CreateKeyAsync(string user, string? policy, CancellationToken token)
        => ChangeAsync(Keys.CreateKeyAsync, new CreateKeyRequest { User = user, Policy = policy ?? "" }, token);

    /// <summary>
    /// Imports an access key that was created elsewhere, so that it is also valid in this cluster. Idempotent.
    /// </summary>
    public Task<AccessChangeResponse> ImportKeyAsync(
        string user, string? policy, AccessCredentials key, CancellationToken token) => ChangeAsync(
            Keys.CreateKeyAsync,
            new CreateKeyRequest { User = user, Policy = policy ?? "", KeyId = key.KeyId, Secret = key.Secret },
            token);

    /// <summary>Disables an access key without deleting it.</summary>
    public Task<AccessChangeResponse> DisableKeyAsync(string keyId, CancellationToken token)
        => ChangeAsync(Keys.DisableKeyAsync, new KeyRequest { KeyId = keyId }, token);

    /// <summary>Enables a disabled access key.</summary>
    public Task<AccessChangeResponse> EnableKeyAsync(string keyId, CancellationToken token)
        => ChangeAsync(Keys.EnableKeyAsync, new KeyRequest { KeyId = keyId }, token);

    /// <summary>Deletes an access key. A user that has only ever been given keys is deleted with its last one.
    /// </summary>
    public Task<AccessChangeResponse> DeleteKeyAsync(string keyId, CancellationToken token)
        => ChangeAsync(Keys.DeleteKeyAsync, new KeyRequest { KeyId = keyId }, token);

    /// <summary>Lists the cluster's access keys.</summary>
    public Task<ListKeysResponse> ListKeysAsync(CancellationToken token)
        => AskAsync(Keys.ListKeysAsync, new ListKeysRequest(), s_answerDuration, token);

    /// <summary>Permanently requires authentication on every node, regardless of the node's options.</summary>
    public Task<AccessChangeResponse> RequireCredentialsAsync(CancellationToken token)
        => ChangeAsync(Keys.RequireCredentialsAsync, new RequireCredentialsRequest(), token);

    /// <summary>
    /// Reports each node's authentication mode and the callers that it rejected or would have rejected.
    /// </summary>
    public Task<AuthReportResponse> AuthReportAsync(CancellationToken token)
        => AskAsync(Keys.AuthReportAsync, new AuthReportRequest(), s_accessDuration, token);

    /// <summary>
    /// Creates an invitation: a secret that one other region can use, within an hour, to connect to this region.
    /// </summary>
    public async Task<string> InviteRegionAsync(CancellationToken token)
    {
        InviteRegionResponse response = await AskAsync(
            new RegionAdmin.RegionAdminClient(Confidential).InviteRegionAsync, new InviteRegionRequest(),
            s_regionsDuration, token);
        return response.Refusal.Length == 0 ? response.Invitation : throw new AdminException(response.Refusal);
    }

    /// <summary>Connects this cluster's region to the region that issued the invitation, in both directions.</summary>
    /// <param name="endpoints">The other region's gRPC endpoints. If empty, those in the invitation are used.</param>
    public async Task<AddRegionResponse> AcceptInvitationAsync(
        string name, string invitation, IEnumerable<string> endpoints, CancellationToken token)
    {
        AcceptInvitationRequest request = new()
        {
            Region = new AddRegionRequest { Name = name, Endpoints = { endpoints } },
            Invitation = invitation,
        };
        AddRegionResponse response = await AskAsync(
            new RegionAdmin.RegionAdminClient(Confidential).AcceptInvitationAsync, request, s_regionsDuration, token);
        return response.Refusal.Length == 0 ? response : throw new AdminException(response.Refusal);
    }

    private async Task<AccessChangeResponse> ChangeAsync<TRequest>(
        Func<TRequest, CallOptions, AsyncUnaryCall<AccessChangeResponse>> call, TRequest request,
        CancellationToken token)
    {
        AccessChangeResponse response = await AskAsync(call, request, s_accessDuration, token);
        return response.Refusal.Length == 0 ? response : throw new AdminException(response.Refusal);
    }
}
