using System.Text.Json;
using DynaCluster.Protocol;
using DynaCluster.Router.Providers;

namespace DynaCluster.Server.Browser;

/// <summary>Publishes what the console needs to sign in through a provider. None of it is secret.</summary>
internal sealed class ConsoleSignIn(ProviderDirectory providers)
{
    /// <summary>Some providers put a claim into the ID token only for its scope, and others reject unknown scopes.
    /// </summary>
    private static readonly string[] s_scopes = ["email", "profile", "groups"];

    public void WriteChoices(Utf8JsonWriter json)
    {
        json.WriteStartArray("providers");
        foreach (AccessRecord provider in providers.OfConsole)
        {
            json.WriteStartObject();
            json.WriteString("issuer", AccessRecord.IssuerScheme + provider.Name);
            json.WriteString("clientId", provider.ConsoleClient);
            json.WriteStartArray("roles");
            provider.ConsoleRoles.ToList().ForEach(role => json.WriteStringValue(providers.ArnOf(role)));
            json.WriteEndArray();
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    /// <summary>Responds with the endpoints of the provider in the parameter issuer, or with a message.</summary>
    public async Task WriteEndpointsAsync(HttpContext context)
    {
        AccessRecord? provider = providers.OfConsole
            .FirstOrDefault(one => AccessRecord.IssuerScheme + one.Name == context.Request.Query["issuer"]);
        ProviderMetadata? metadata = provider is null ? null : await providers.DiscoverAsync(provider);
        context.Response.ContentType = "application/json";
        await using Utf8JsonWriter json = new(context.Response.Body);
        json.WriteStartObject();
        if (metadata is { AuthorizationEndpoint: { } authorization, TokenEndpoint: { } token })
        {
            json.WriteString("authorizationEndpoint", authorization.AbsoluteUri);
            json.WriteString("tokenEndpoint", token.AbsoluteUri);
            json.WriteString("scope", string.Join(' ', ["openid", .. s_scopes.Intersect(metadata.Scopes)]));
        }
        else
        {
            json.WriteString("problem", provider is null ? "The provider is no longer offered. Reload the page."
                : metadata is null
                    ? "The server cannot reach the provider. The event ProviderFetchFailed in its log has the reason."
                : "The provider publishes no HTTPS endpoints for signing in. Use an access key.");
        }

        json.WriteEndObject();
    }

    public async Task<IEnumerable<string>> TokenOriginsAsync()
        => from metadata in await Task.WhenAll(providers.OfConsole.Select(one => providers.DiscoverAsync(one).AsTask()))
           where metadata?.TokenEndpoint is not null
           select $"https://{metadata.TokenEndpoint!.Authority}"; // it is not null
}
