using DynaCluster.Protocol;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Providers;

/// <summary>The registered providers, with the keys that this node has of each. Thread-safe.</summary>
public sealed class ProviderDirectory(RouterContext context)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, ProviderKeys> _keys = new(StringComparer.Ordinal);
    private readonly ProviderDiscovery _discovery = new(context.ProviderNetwork, context.Time);

    /// <summary>The providers through which people sign in to the console.</summary>
    public IEnumerable<AccessRecord> OfConsole
        => context.Catalog.Current.Access.Of(AccessKind.Provider).Where(static one => one.ConsoleClient.Length > 0);

    /// <summary>The ARN of a role, with its path.</summary>
    public string ArnOf(string role) => (context.Catalog.Current.Access.Find(AccessKind.Role, role)
        ?? new AccessRecord { Kind = AccessKind.Role, Name = role }).ArnIn(context.Options.Account);

    /// <returns>Null if the provider cannot be reached.</returns>
    public ValueTask<ProviderMetadata?> DiscoverAsync(AccessRecord provider) => KeysOf(provider).GetAsync();

    /// <param name="issuer">The claim iss, which is compared exactly. Only Google may leave its scheme out.</param>
    internal AccessRecord? Find(string issuer)
    {
        string? name = issuer.StartsWith(AccessRecord.IssuerScheme, StringComparison.Ordinal)
            ? issuer[AccessRecord.IssuerScheme.Length..]
            : issuer == "accounts.google.com" ? issuer : null;
        return name is null ? null : context.Catalog.Current.Access.Find(AccessKind.Provider, name);
    }

    internal ProviderKeys KeysOf(AccessRecord provider)
    {
        lock (_gate)
        {
            if (_keys.TryGetValue(provider.Name, out ProviderKeys? known) && known.IsOf(provider))
            {
                return known;
            }

            _keys.Keys.Where(name => context.Catalog.Current.Access.Find(AccessKind.Provider, name) is null).ToList()
                .ForEach(deleted => _keys.Remove(deleted));
            return _keys[provider.Name] = new ProviderKeys(provider, _discovery, context.Time, context.Log);
        }
    }
}
