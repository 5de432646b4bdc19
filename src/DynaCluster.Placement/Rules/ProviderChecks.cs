using System.Security.Cryptography;
using DynaCluster.Model;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Placement.Rules;

/// <summary>Validates an OpenID Connect provider. Each method returns what is wrong, or null.</summary>
internal static class ProviderChecks
{
    private const int AudiencesMax = 100;
    private const int ConsoleRolesMax = 20;
    private const int ThumbprintsMax = 5;
    private const int ThumbprintLength = 40;

    public static string? CheckIssuer(string name)
    {
        string url = AccessRecord.IssuerScheme + name;
        return url.Length > Limits.ClaimLengthMax || name.Contains("//", StringComparison.Ordinal)
                || !name.All(static c => char.IsAsciiLetterOrDigit(c) || "._~:/-[]%".Contains(c))
                || !Uri.TryCreate(url, UriKind.Absolute, out _)
                ? $"A provider's URL must begin with https://, have at most {Limits.ClaimLengthMax} characters, and "
                    + "have no query. Use the value of the claim iss in its tokens."
            : !WebClaims.StartsWithIssuer(name)
                ? $"In a policy, {name} would look like an AWS service. Give the issuer a domain, a port or a path."
            : null;
    }

    public static string? Check(AccessRecord provider)
        => provider.Audiences.Count > AudiencesMax || provider.Audiences.Any(static audience
                => audience.Length is 0 or > Limits.ClaimLengthMax || audience.Any(char.IsControl))
                ? $"A provider can have {AudiencesMax} audiences of 1 to {Limits.ClaimLengthMax} characters."
            : provider.Thumbprints.Count > ThumbprintsMax || provider.Thumbprints.Any(static thumbprint
                => thumbprint.Length != ThumbprintLength || !thumbprint.All(char.IsAsciiHexDigit))
                ? $"A provider can have {ThumbprintsMax} thumbprints, each of {ThumbprintLength} hexadecimal digits."
            : provider.SigningKeys.Length > 0 && provider.Authority.Length + provider.ConsoleClient.Length > 0
                ? "A provider with stored keys is never contacted, so it can have neither a CA nor a console client. "
                    + "Add --remove-jwks to fetch its keys, or --remove-issuer-ca and --remove-console to store them."
            : CheckConsole(provider) ?? CheckFiles(provider);

    private static string? CheckConsole(AccessRecord provider)
        => provider.ConsoleClient.Length > 0 != provider.ConsoleRoles.Count > 0
                ? "Sign-in to the console needs both a client id and a role. Specify both, or remove both."
            : provider.ConsoleClient.Length > 0 && !provider.Audiences.Contains(provider.ConsoleClient)
                ? "The console's client id must be one of the provider's audiences."
            : provider.ConsoleRoles.Count > ConsoleRolesMax
                || !provider.ConsoleRoles.All(static role => AccessRecordChecks.IsName(role, Limits.UserNameLengthMax))
                ? $"The console can offer {ConsoleRolesMax} roles, each given by its name."
            : null;

    private static string? CheckFiles(AccessRecord provider)
    {
        try
        {
            _ = provider.SigningKeys.Length > 0 ? PublicKeys.Parse(provider.SigningKeys) : null;
            _ = provider.Authority.Length > 0 ? Authorities.FromPem(provider.Authority, "The CA file") : null;
            return provider.Authority.Contains("PRIVATE KEY", StringComparison.Ordinal)
                ? "The CA file contains a private key. Specify a file with only certificates."
                : null;
        }
        catch (Exception e) when (e is FormatException or CryptographicException)
        {
            return $"{e.Message.TrimEnd('.')}. Specify another file.";
        }
    }
}
