using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace DynaCluster.Router.Providers;

/// <summary>A token whose signature, audience and lifetime are valid.</summary>
/// <param name="Audience">The first of its audiences that the provider has.</param>
internal sealed record ValidToken(WebToken Token, AccessRecord Provider, string Audience);

/// <summary>Checks web identity tokens against the registered providers. Thread-safe.</summary>
internal sealed class WebTokenValidator(ProviderDirectory providers, TimeProvider time)
{
    private static readonly TimeSpan s_tolerance = TimeSpan.FromMinutes(5);
    private static readonly string[] s_algorithms = ["RS256", "RS384", "RS512", "ES256", "ES384", "ES512"];

    private static readonly ApiError s_wrongSignature = ApiErrors.WebTokenInvalid(
        "The signature of the web identity token is not valid. It must use RS256, RS384, RS512, ES256, ES384 or ES512, "
        + "and a key of its provider. If the provider has stored keys, update them.");

    private static readonly ApiError s_wrongAudience = ApiErrors.WebTokenInvalid(
        "Incorrect token audience. Request a token for an audience that `dyna providers list` shows.");

    private readonly JsonWebTokenHandler _handler = new();

    public async ValueTask<Outcome<ValidToken>> ValidateAsync(WebToken token)
    {
        if (providers.Find(token.Issuer) is not { } provider)
        {
            return ApiErrors.WebTokenInvalid(
                $"No OpenIDConnect provider found in your account for {token.Issuer}. Register exactly this URL with "
                + "`dyna providers create`.");
        }

        if (token.Claims.GetValueOrDefault("aud")?.FirstOrDefault(provider.Audiences.Contains) is not { } audience)
        {
            return s_wrongAudience;
        }

        ValidToken valid = new(token, provider, audience);
        return await CheckAsync(valid, providers.KeysOf(provider)) is { } error ? error : valid;
    }

    private async ValueTask<ApiError?> CheckAsync(ValidToken candidate, ProviderKeys keys)
    {
        ProviderMetadata? known = await keys.GetAsync();
        ApiError? error = known is null ? s_wrongSignature : await CheckAsync(candidate, known);
        if (known is not null && error == s_wrongSignature && await keys.GetAsync(known) is { } newer && newer != known)
        {
            error = await CheckAsync(candidate, newer); // the provider may have rotated its keys
        }

        return error == s_wrongSignature ? keys.Doubt ?? error : error;
    }

    private async Task<ApiError?> CheckAsync(ValidToken candidate, ProviderMetadata metadata)
    {
        WebToken token = candidate.Token;
        JsonWebKey[] keys = Array.FindAll(metadata.Keys, key => token.KeyId is null || key.Kid == token.KeyId);
        if (keys.Length == 0)
        {
            return s_wrongSignature;
        }

        DateTime now = time.GetUtcNow().UtcDateTime;
        TokenValidationResult result = await _handler.ValidateTokenAsync(token.Text, new TokenValidationParameters
        {
            IssuerSigningKeys = keys,
            ValidAlgorithms = s_algorithms,
            ValidIssuer = token.Issuer,
            ValidAudience = candidate.Audience,
            IgnoreTrailingSlashWhenValidatingAudience = false,
            LifetimeValidator = (from, until, _, _) => until >= now - s_tolerance && !(from > now + s_tolerance),
        });
        return result.IsValid ? null : result.Exception switch
        {
            SecurityTokenInvalidLifetimeException { Expires: { } until } when until < now => ApiErrors.WebTokenExpired,
            SecurityTokenInvalidLifetimeException => ApiErrors.WebTokenInvalid(
                "The web identity token is not valid yet, or has no claim exp. Check the clock of its provider."),
            SecurityTokenInvalidAudienceException => s_wrongAudience,
            _ => s_wrongSignature,
        };
    }
}
