using System.Globalization;
using Amazon;
using Amazon.Runtime;
using Amazon.SecurityToken;
using Amazon.SecurityToken.Model;
using DynaCluster.Model;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Archive.Aws;

/// <summary>
/// Selects the AWS credentials of the server and of dyna: a key in variables, a web identity, a profile, the
/// container's role, then the EC2 instance's role. The SDK's own chain is not used: after a profile fails it continues
/// with another identity, it contacts the instance metadata service unasked, and it loads the STS client by reflection,
/// which the native build cannot do.
/// </summary>
public sealed class AwsCredentialChain(AwsSettings settings, CredentialUse use)
{
    private const string KeyIdVariable = "AWS_ACCESS_KEY_ID";
    private const string SecretVariable = "AWS_SECRET_ACCESS_KEY";
    private const string TokenFileVariable = "AWS_WEB_IDENTITY_TOKEN_FILE";
    private const string RoleVariable = "AWS_ROLE_ARN";

    private bool FollowsSdk => settings.Dialect == AwsDialect.Sdk;

    /// <summary>Reads local files only. Temporary credentials are fetched when the first request is signed.</summary>
    /// <exception cref="AwsCredentialsException">No credentials are configured, or the first configured source is
    /// incomplete or unsupported.</exception>
    public AwsIdentity Resolve()
    {
        if (!settings.IgnoresVariables && FromEnvironment() is { } identity)
        {
            return identity;
        }

        AwsProfile profile = settings.Profile;
        bool isNamed = settings.NamedProfile is not null;
        if (profile.ConfiguresCredentials)
        {
            try
            {
                string role = profile["role_arn"] is { } arn ? $" (role {arn})" : "";
                return FromProfile(profile, []) with { Description = $"the profile {profile.Name}{role}" };
            }
            catch (AwsCredentialsException) when (use.AcceptsPlaceholder && !isNamed)
            {
                // An emulator needs no identity, so a default profile that is meant for AWS must not be an obstacle.
                return Placeholder($"{use.Program} cannot use the default profile");
            }
        }

        // For the AWS CLI, a profile that has only other settings leaves the choice to the sources below.
        if (isNamed && (FollowsSdk || !profile.Exists || (settings.IgnoresVariables && use.AcceptsPlaceholder)))
        {
            throw NoCredentials(profile);
        }

        return use.AcceptsPlaceholder
            ? Placeholder("no credentials are configured")
            : FromContainer() ?? FromInstance() ?? throw NoCredentials(profile);
    }

    private static AwsIdentity Placeholder(string reason)
        => FromKey($"a placeholder key, because {reason}", new AccessCredentials("local", "local"), null);

    private static AwsIdentity FromKey(string description, AccessCredentials key, string? session) => new(
        description,
        () => session is null
            ? new BasicAWSCredentials(key.KeyId, key.Secret)
            : new SessionAWSCredentials(key.KeyId, key.Secret, session));

    private static AwsCredentialsException OnlyOneOf(string first, string second)
        => new($"Only one of {first} and {second} is set. Set both.");

    private AwsCredentialsException NoCredentials(AwsProfile profile) => new(
        $"There are no credentials for {use.Service}. The AWS profile {profile.Name} "
        + $"{(profile.Exists ? "has no complete access key" : "does not exist")}. {use.Remedy}");

    private AwsCredentialsException Unsupported(AwsProfile profile, string setting, string selected) => new(
        $"The AWS profile {profile.Name} uses {setting}, which {use.Program} does not support. Let the AWS CLI supply "
        + "the credentials: add a profile with the line `credential_process = aws configure export-credentials "
        + $"--profile {ShellWord.Of(selected)} --format process` to ~/.aws/config, and name that profile in "
        + $"{use.ProfileOption}.");

    private AwsIdentity? FromEnvironment()
    {
        if (settings.Variables(KeyIdVariable) is not null
            || (FollowsSdk && settings.Variables(SecretVariable) is not null))
        {
            return FromKeyVariables();
        }

        // The AWS CLI assumes a profile's role from its source before it considers a web identity.
        if (settings.Variables(TokenFileVariable) is not { } file
            || (!FollowsSdk && settings.Profile is var profile && profile["role_arn"] is not null
                && profile["web_identity_token_file"] is null))
        {
            return null;
        }

        string role = settings.Variables(RoleVariable) ?? throw OnlyOneOf(TokenFileVariable, RoleVariable);
        return FromWebIdentity(role, settings.Variables("AWS_ROLE_SESSION_NAME"), file);
    }

    private AwsIdentity FromKeyVariables() => FromKey(
        $"the key in {KeyIdVariable}", settings.KeyInVariables ?? throw OnlyOneOf(KeyIdVariable, SecretVariable),
        settings.Variables("AWS_SESSION_TOKEN"));

    private AwsIdentity FromWebIdentity(string role, string? session, string tokenFile) => new(
        $"the role {role}",
        () => RoleCredentials.OfWebIdentity(role, session ?? use.SessionName, tokenFile, CreateStsConfig()));

    private AwsIdentity? FromContainer()
        => (settings.Variables("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")
            ?? settings.Variables("AWS_CONTAINER_CREDENTIALS_FULL_URI")) is null
            ? null
            : new("the role of this container", static () => new GenericContainerCredentials());

    private AwsIdentity? FromInstance()
        => use.AllowsInstanceMetadata
            && !"true".Equals(settings.Variables("AWS_EC2_METADATA_DISABLED"), StringComparison.OrdinalIgnoreCase)
            ? InstanceCredentials.Identity
            : null;

    /// <param name="chain">The profiles whose roles are assumed with this profile's credentials.</param>
    private AwsIdentity FromProfile(AwsProfile profile, string[] chain)
    {
        // As in the AWS CLI, a source profile that has an access key is used for that key, not for its role.
        if (profile["role_arn"] is { } role && (chain.Length == 0 || profile.Key is null))
        {
            return chain.Contains(profile.Name)
                ? throw new AwsCredentialsException($"The source_profile settings of {string.Join(", ", chain)} form "
                    + "a loop. End the chain at a profile that has credentials.")
                : FromRole(profile, role, [.. chain, profile.Name]);
        }

        return profile.ProviderWithoutRole switch
        {
            "credential_process" => new("a process", () => new ProcessAWSCredentials(profile.Process)),
            { } setting => throw Unsupported(profile, setting, chain.FirstOrDefault(profile.Name)),
            null => FromKey("a key", profile.Key ?? throw NoCredentials(profile), profile.SessionToken),
        };
    }

    private AwsIdentity FromRole(AwsProfile profile, string role, string[] chain)
    {
        if (profile["web_identity_token_file"] is { } file)
        {
            return FromWebIdentity(role, profile["role_session_name"], file);
        }

        if (profile["mfa_serial"] is not null)
        {
            throw Unsupported(profile, "mfa_serial", chain[0]);
        }

        AwsIdentity source = (profile["source_profile"], profile["credential_source"]) switch
        {
            ({ } name, null) => FromProfile(settings.ReadProfile(name), chain),
            (null, "Environment") => FromKeyVariables(),
            (null, "EcsContainer") => FromContainer(),
            (null, "Ec2InstanceMetadata") => FromInstance(),
            _ => null,
        } ?? throw new AwsCredentialsException($"The AWS profile {profile.Name} has role_arn, so it needs either "
            + $"source_profile or a credential_source that is available to {use.Program} on this machine.");
        AssumeRoleRequest request = new()
        {
            RoleArn = role,
            RoleSessionName = profile["role_session_name"] ?? use.SessionName,
            ExternalId = profile["external_id"],
        };
        if (profile["duration_seconds"] is { } text)
        {
            request.DurationSeconds = int.TryParse(text, CultureInfo.InvariantCulture, out int seconds)
                ? seconds
                : throw new AwsCredentialsException(
                    $"duration_seconds of the AWS profile {profile.Name} must be a number.");
        }

        return new($"the role {role}", () => RoleCredentials.Of(source.CreateProvider(), request, CreateStsConfig()));
    }

    private AmazonSecurityTokenServiceConfig CreateStsConfig()
    {
        AmazonSecurityTokenServiceConfig config = settings.Variables("AWS_ENDPOINT_URL_STS") is { } url
            ? new() { ServiceURL = url, AuthenticationRegion = use.Region }
            : new() { RegionEndpoint = RegionEndpoint.GetBySystemName(use.Region) };
        config.MaxErrorRetry = 2;
        use.ConfigureSts?.Invoke(config);
        return config;
    }
}

/// <summary>The credentials that <see cref="AwsCredentialChain"/> has selected.</summary>
/// <param name="Description">Names their source for the user, as in "the role of this container".</param>
/// <param name="CreateProvider">Creates a provider that fetches and renews them.</param>
public sealed record AwsIdentity(string Description, Func<AWSCredentials> CreateProvider);

/// <summary>The AWS settings select no usable credentials. The message gives the remedy and quotes no secret.</summary>
public sealed class AwsCredentialsException(string message) : Exception(message);
