using System.Collections.Concurrent;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Protocol;

namespace DynaCluster.Router.Identity;

/// <summary>
/// The access keys and sessions that are valid at one revision of the identities and policies. Secrets are decrypted on
/// first use. Thread-safe.
/// </summary>
internal sealed class AccessKeys
{
    /// <summary>Authorization headers that a node caches for each listener.</summary>
    private const int RememberedHeadersMax = 4_096;

    private readonly Dictionary<string, Lazy<AccessKey?>>.AlternateLookup<ReadOnlySpan<char>> _byId;
    private readonly ConcurrentDictionary<string, AccessKey> _sessions = new(StringComparer.Ordinal);
    private readonly CatalogSnapshot _catalog;
    private readonly AccessDirectory _directory;
    private readonly Keyring _keyring;
    private readonly int _sealingKeys;

    public AccessKeys(AccessState state)
    {
        (_catalog, _keyring, _sealingKeys) = (state.Catalog.Current, state.Keyring, state.Keyring.Count);
        _directory = state.DirectoryOf(_catalog);
        _byId = new Dictionary<string, Lazy<AccessKey?>>(StringComparer.Ordinal)
            .GetAlternateLookup<ReadOnlySpan<char>>();
        foreach (UserDefinition user in _catalog.Identities.Users)
        {
            foreach (AccessKeyDefinition key in user.Keys.Where(static key => !key.Disabled))
            {
                _byId[key.Id] = new(() => _keyring.Open(key) is { } secret
                    && _directory.FindUser(user.Name) is { } owner
                    ? new AccessKey(new Caller(key.Id, owner, _directory), secret)
                    : null);
            }
        }

        _byId[state.Operator.KeyId] =
            new(new AccessKey(new Caller(state.Operator.KeyId, _directory.Root, _directory), state.Operator.Secret));
    }

    /// <summary>gRPC calls by their Authorization header: forgotten with the keys that verified them.</summary>
    public ConcurrentDictionary<string, VerifiedCall> Verified { get; } = new(StringComparer.Ordinal);

    /// <summary>By the Authorization header up to its signature.</summary>
    public ConcurrentDictionary<string, Signer>.AlternateLookup<ReadOnlySpan<char>> Signers { get; }
        = new ConcurrentDictionary<string, Signer>(StringComparer.Ordinal).GetAlternateLookup<ReadOnlySpan<char>>();

    /// <param name="header">Empty where the signature is in the query: that is not remembered.</param>
    public static void Remember<T>(ConcurrentDictionary<string, T> known, string header, T value)
    {
        const int headerLengthMax = 512;
        if (known.Count >= RememberedHeadersMax)
        {
            known.Clear();
        }

        if (header.Length is > 0 and <= headerLengthMax)
        {
            known[header] = value;
        }
    }

    public bool AreOf(AccessState state) => _directory.IsOf(state.Catalog.Current) && _sealingKeys == _keyring.Count;

    /// <param name="token">The request's session token; empty if it has none.</param>
    /// <returns>A session that has expired is returned too.</returns>
    public Outcome<AccessKey> Find(ReadOnlySpan<char> id, string token)
    {
        if (_byId.TryGetValue(id, out Lazy<AccessKey?>? stored) && stored.Value is { } key)
        {
            return key;
        }

        if (_sessions.TryGetValue(token, out AccessKey? known) && id.SequenceEqual(known.Caller.KeyId))
        {
            return known;
        }

        if (SessionTokens.Open(token, id, _keyring, _catalog) is not { } session)
        {
            return ApiErrors.UnknownKey;
        }

        Outcome<Principal> principal = _directory.PrincipalOf(session);
        if (_sessions.Count >= RememberedHeadersMax)
        {
            _sessions.Clear();
        }

        return principal.Error is { } error
            ? error
            : _sessions[token] =
                new(new Caller(session.KeyId, principal.Value, _directory, session), session.Secret, token);
    }
}

internal sealed record VerifiedCall(string Path, Caller Caller, string Token, DateTimeOffset Ends);
