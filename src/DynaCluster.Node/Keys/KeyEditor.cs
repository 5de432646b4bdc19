using DynaCluster.Consensus.Ports;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Node.Cluster;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Channels;
using DynaCluster.Protocol.Security;
using DynaCluster.Routing;
using Google.Protobuf;

namespace DynaCluster.Node.Keys;

/// <summary>
/// Changes access keys from this node: encrypts secrets, shares the keyring, and finds out which nodes have seen a
/// change. Thread-safe.
/// </summary>
/// <param name="catalog">Channel to the catalog's leader.</param>
/// <param name="tls">TLS for connections to other nodes; null for plaintext.</param>
public sealed class KeyEditor(NodeIdentity identity, AccessState state, PartitionClient catalog, ChannelTls? tls)
{
    public AccessState State => state;

    /// <summary>The operator's gRPC service, for the listeners that accept operators.</summary>
    public NodePortService ForOperators => NodePortService.Of<AccessService>(this);

    /// <summary>The same service, for the HTTP API.</summary>
    public Access.AccessBase ForConsole => new AccessService(this);

    /// <summary>The service that other nodes call on the node port.</summary>
    public NodePortService ForNodes => NodePortService.Of<NodeAccessService>(this);

    internal Identities Identities => state.Catalog.Current.Identities;

    internal ByteString Cluster => ClusterClient.NameOf(identity.Cluster);

    private IEnumerable<NodeDefinition> Others => state.Catalog.Current.Nodes.Values
        .Where(node => node.State == NodeState.Active && node.Id != identity.Node);

    public static bool IsWellFormed(AccessCredentials key)
        => key.KeyId.Length is > 0 and <= Limits.KeyTextLengthMax
            && key.KeyId.All(static c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-')
            && key.Secret.Length is >= Limits.SecretLengthMin and <= Limits.KeyTextLengthMax
            && key.Secret.All(static c => c is > ' ' and <= '~');

    /// <summary>All identities with the secrets of their keys, as this node's copy of the catalog has them.</summary>
    public IdentityExport Export() => IdentityTransfer.Export(state.Catalog.Current, state.Keyring.Open);

    /// <inheritdoc cref="IdentityTransfer.ImportAsync"/>
    public Task<Outcome<AccessChangeResponse>> ImportAsync(
        IdentityExport export, RequestOrigin? origin, CancellationToken token)
        => new IdentityTransfer(this).ImportAsync(export, origin, token);

    /// <summary>
    /// Adds an access key. Adding an existing key again is allowed, and restores its secret if that was lost.
    /// </summary>
    /// <param name="change">The change, whose key this method fills in.</param>
    /// <param name="needsUser">The user must exist already.</param>
    /// <returns>Null on success.</returns>
    internal async Task<ApiError?> AddAsync(
        AccessCredentials key, AddKeyChange change, RequestOrigin? origin, CancellationToken token,
        bool needsUser = false)
    {
        Outcome<ulong> sealing = CheckKey(key) is { } error ? error : await SealingKeyAsync(token);
        if (sealing.Error is not null)
        {
            return sealing.Error;
        }

        change.Key = state.Keyring.Seal(key, sealing.Value);
        return await ChangeAsync(new() { AddKey = change, Owner = needsUser ? change.User : "" }, origin, token);
    }

    /// <returns>Why the key cannot be added; null if it can.</returns>
    internal ApiError? CheckKey(AccessCredentials key) => !IsWellFormed(key) ? ApiErrors.KeyMalformed
        : AccessRules.FindKey(Identities, key.KeyId) is var (_, known)
            && state.Keyring.Open(known) is { } secret && secret != key.Secret ? ApiErrors.KeyExists(key.KeyId)
        : null;

    /// <summary>
    /// Returns the id of the key that encrypts new secrets. If this node lacks that key, it first shares another one
    /// with all nodes.
    /// </summary>
    internal async Task<Outcome<ulong>> SealingKeyAsync(CancellationToken token)
        => Identities.SealingKey is var sealing && state.Keyring.Has(sealing)
            ? sealing
            : await ShareAsync(state.Keyring.AnyKey(Identities.RetiredKeys), token);

    /// <summary>Encrypts all secrets with a new sealing key, which also ends all sessions.</summary>
    internal async Task<ApiError?> RotateAsync(RequestOrigin? origin, CancellationToken token)
    {
        Outcome<ulong> sealing = await ShareAsync(state.Keyring.AddNew(), token);
        if (sealing.Error is not null || !await catalog.ConfirmCatalogAsync(token))
        {
            return sealing.Error ?? ApiErrors.CatalogUnconfirmed;
        }

        Identities all = Identities;
        ResealChange change = new() { SealingKey = sealing.Value, Revision = all.Revision };
        foreach (AccessKeyDefinition key in all.Users.SelectMany(static user => user.Keys))
        {
            change.Keys.Add(state.Keyring.Open(key) is { } secret
                ? [state.Keyring.Seal(new AccessCredentials(key.Id, secret), sealing.Value)]
                : []);
        }

        return await ChangeAsync(new IdentityChange { Reseal = change }, origin, token);
    }

    /// <returns>Null on success; this node's copy of the catalog then shows the change.</returns>
    internal async Task<ApiError?> ChangeAsync(IdentityChange change, RequestOrigin? origin, CancellationToken token)
        => await PrepareSessionsAsync(change.Access, token)
            ?? (await catalog.ChangeCatalogAsync(new CatalogRequest { Identity = change, Origin = origin }, token))
                .Error;

    /// <summary>Sends this node's sealing keys to every other node, and adds theirs to its keyring.</summary>
    /// <returns>The reason for each node with which the exchange failed.</returns>
    internal async Task<string[]> ExchangeKeyringsAsync(CancellationToken token)
        => [.. (await Task.WhenAll(Others.Select(node => ExchangeAsync(node, token)))).OfType<string>()];

    /// <summary>Collects each node's report, once its copy of the catalog is as new as this node's.</summary>
    internal async Task<NodeAuthReport[]> AskAllAsync(CancellationToken token)
    {
        NodeAuthRequest request = new() { ClusterId = Cluster, Revision = state.Catalog.Current.Revision };
        NodeAuthReport[] others = await Task.WhenAll(Others.Select(async node =>
        {
            using ClusterClient client = new(node.NodeAddress, state.Time, tls);
            try
            {
                return await client.ReportAccessAsync(request, token);
            }
            catch (IOException e)
            {
                return new NodeAuthReport { Node = node.Id, Silence = e.Message, Tls = node.Tls };
            }
        }));
        return [.. others.Append(Report()).OrderBy(static report => report.Node)];
    }

    internal NodeAuthReport Report() => new()
    {
        Node = identity.Node,
        Mode = state.Mode,
        Tls = tls is not null,
        Callers = { state.Refusals.Read() },
    };

    /// <summary>The sessions of a provider need a sealing key, which otherwise comes with the first access key.
    /// </summary>
    private async Task<ApiError?> PrepareSessionsAsync(AccessChanges? changes, CancellationToken token)
    {
        if (Identities.SealingKey != 0 || changes?.Changes.Any(static one
            => one is { Action: AccessAction.Create or AccessAction.Import, Record.Kind: AccessKind.Provider }) != true)
        {
            return null;
        }

        Outcome<ulong> sealing = await SealingKeyAsync(token);
        changes.SealingKey = sealing.Error is null ? sealing.Value : 0;
        return sealing.Error;
    }

    private async Task<Outcome<ulong>> ShareAsync(ulong key, CancellationToken token)
        => await ExchangeKeyringsAsync(token) is { Length: > 0 } failures ? ApiErrors.KeyringNotShared(failures) : key;

    private async Task<string?> ExchangeAsync(NodeDefinition node, CancellationToken token)
    {
        bool isLoopback = Loopback.Is(node.NodeAddress);
        if (!isLoopback && (tls is null || !node.Tls))
        {
            return $"node {node.Id}: the connection does not use TLS";
        }

        using ClusterClient client = new(
            node.NodeAddress, state.Time, isLoopback ? tls : tls! with { FallsBack = false });
        try
        {
            SealingKeys own = new() { ClusterId = Cluster, Keys = { state.Keyring.Keys } };
            state.Keyring.Add((await client.ExchangeKeyringAsync(own, token)).Keys);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"node {node.Id}: {e.Message}";
        }
    }
}
