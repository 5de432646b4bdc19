using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Placement.Identity;

/// <summary>
/// One node's access control state. Its endpoints check requests against it, and operators can inspect it.
/// </summary>
/// <param name="Asked">The authentication mode set by the node's options.</param>
public sealed record AccessState(CatalogView Catalog, Keyring Keyring, AuthMode Asked, TimeProvider Time)
{
    private volatile AccessDirectory? _directory;

    /// <summary>The stricter of option and catalog.</summary>
    public AuthMode Mode => Catalog.Current.Identities.CredentialsRequired ? AuthMode.On : Asked;

    /// <summary>The key of the account's root, at this node and until it stops.</summary>
    public AccessCredentials Operator { get; } = AccessCredentials.Create();

    /// <summary>The operator's key is in plaintext in the data directory. On an encrypted node, a snapshot of the
    /// volume must not give access, so only this machine may use that key.</summary>
    public bool IsOperatorLocal { get; init; }

    public RefusalTally Refusals { get; } = new(Time);

    /// <summary>The identities and policies of a snapshot. A table must be authorized with the directory of the
    /// snapshot that it was found in, because it may have been created together with its policy.</summary>
    public AccessDirectory DirectoryOf(CatalogSnapshot catalog)
    {
        AccessDirectory? known = _directory;
        return known is not null && known.IsOf(catalog) ? known
            : known?.Revision > catalog.Revision ? new AccessDirectory(catalog)
            : _directory = new AccessDirectory(catalog);
    }
}
