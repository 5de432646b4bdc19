using DynaCluster.Placement.Rules;
using Microsoft.IdentityModel.Tokens;

namespace DynaCluster.Router.Providers;

/// <summary>What a provider publishes about itself.</summary>
public sealed class ProviderMetadata
{
    /// <exception cref="FormatException">The JWK set has no usable key.</exception>
    internal ProviderMetadata(string keySet) => Keys = Array.ConvertAll(PublicKeys.Parse(keySet), JsonWebKey.Create);

    /// <summary>Null unless the provider has one with HTTPS, and so is the token endpoint.</summary>
    public Uri? AuthorizationEndpoint { get; init; }

    public Uri? TokenEndpoint { get; init; }
    public IReadOnlyList<string> Scopes { get; init; } = [];
    internal JsonWebKey[] Keys { get; }
}
