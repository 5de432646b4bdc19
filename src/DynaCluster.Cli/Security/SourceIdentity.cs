using System.Globalization;
using Amazon.Runtime;
using Amazon.SecurityToken.Model;
using DynaCluster.Archive.Aws;
using DynaCluster.Model;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Cli.Security;

/// <summary>Selects the credentials for the source of a copy in the order of the AWS CLI. The AWS SDK's providers fetch
/// and renew them. The SDK's own chain is not used: it ignores AWS_DEFAULT_PROFILE, and when a profile fails it
/// continues with the next provider, which is another identity.</summary>
/// <param name="isAws">The source is DynamoDB itself. Other sources get a placeholder key if nothing is configured.
/// </param>
internal sealed class SourceIdentity(AwsSettings settings, string region, bool isAws)
{
    private const string SessionName = "dyna-copy";

    private StsEndpoint Sts => new(region, settings.Variables("AWS_ENDPOINT_URL_STS"));

    /// <returns>The provider, and a description of it for the user.</returns>
    /// <exception cref="CliException">The configured way to get credentials is incomplete or unsupported.</exception>
    public (AWSCredentials Provider, string Description) Resolve()
    {
        if (!settings.IgnoresVariables && settings.Variables("AWS_ACCESS_KEY_ID") is not null)
        {
            return (FromVariables(), "the key in AWS_ACCESS_KEY_ID");
        }

        AwsProfile profile = settings.Profile;
        if (!settings.IgnoresVariables
            && (profile["role_arn"] is null || profile["web_identity_token_file"] is not null)
            && settings.Variables("AWS_WEB_IDENTITY_TOKEN_FILE") is { } file)
        {
            string role = settings.Variables("AWS_ROLE_ARN")
                ?? throw new CliException("AWS_WEB_IDENTITY_TOKEN_FILE is set without AWS_ROLE_ARN. Set both.");
            string session = settings.Variables("AWS_ROLE_SESSION_NAME") ?? SessionName;
            return (RoleCredentials.OfWebIdentity(role, session, file, Sts), $"the role {role}");
        }

        if (profile.Provider is not null
            || (profile["aws_access_key_id"] ?? profile["aws_secret_access_key"]) is not null)
        {
            try
            {
                return (FromProfile(profile, []),
                    $"the profile {profile.Name}" + (profile["role_arn"] is { } arn ? $" (role {arn})" : ""));
            }
            catch (CliException) when (!isAws && settings.NamedProfile is null)
            {
                // An emulator needs no identity, so a default profile that is meant for AWS must not stop the copy.
                return (Placeholder(), "a placeholder key, because dyna cannot use the default profile");
            }
        }

        return settings.NamedProfile is not null && (!profile.Exists || (settings.IgnoresVariables && !isAws))
                ? throw NoCredentials(profile)
            : !isAws ? (Placeholder(), "a placeholder key, because no credentials are configured")
            : FromContainer() is { } container ? (container, "the role of this container")
            : (FromInstance() ?? throw NoCredentials(profile), "the role of this EC2 instance");
    }

    private static BasicAWSCredentials Placeholder() => new("local", "local");

    private static AWSCredentials FromKey(AccessCredentials key, string? session) => session is null
        ? new BasicAWSCredentials(key.KeyId, key.Secret)
        : new SessionAWSCredentials(key.KeyId, key.Secret, session);

    private static CliException NoCredentials(AwsProfile profile) => new(
        $"There are no credentials for the source: the AWS profile {profile.Name} "
        + $"{(profile.Exists ? "has no complete access key" : "does not exist")}. Specify a profile with "
        + "--from-profile, or leave that option out and set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.");

    private static CliException Unsupported(AwsProfile profile, string setting, string selected) => new(
        $"The AWS profile {profile.Name} uses {setting}, which dyna does not support. Let the AWS CLI supply the "
        + "credentials: add a profile with the line `credential_process = aws configure export-credentials --profile "
        + $"{ShellWord.Of(selected)} --format process` to ~/.aws/config, and name that profile in --from-profile.");

    private AWSCredentials FromVariables() => FromKey(
        settings.KeyInVariables
            ?? throw new CliException("AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY must both be set, or neither."),
        settings.Variables("AWS_SESSION_TOKEN"));

    private GenericContainerCredentials? FromContainer()
        => (settings.Variables("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")
            ?? settings.Variables("AWS_CONTAINER_CREDENTIALS_FULL_URI")) is null ? null : new();

    private InstanceCredentials? FromInstance()
        => "true".Equals(settings.Variables("AWS_EC2_METADATA_DISABLED"), StringComparison.OrdinalIgnoreCase)
            ? null
            : new InstanceCredentials();

    /// <param name="chain">The profiles whose roles are assumed with this profile's credentials.</param>
    private AWSCredentials FromProfile(AwsProfile profile, string[] chain)
    {
        // As in the AWS CLI, a source profile that has an access key is used for that key, not for its role.
        bool usesRole = profile["role_arn"] is not null && (chain.Length == 0 || profile.KeyFile is null);
        if (usesRole)
        {
            return chain.Contains(profile.Name)
                ? throw new CliException($"The source_profile settings of {string.Join(", ", chain)} form a loop. "
                    + "End the chain at a profile that has credentials.")
                : FromRole(profile, [.. chain, profile.Name]);
        }

        return profile.ProviderWithoutRole switch
        {
            "credential_process" => new ProcessAWSCredentials(profile.Process),
            { } setting => throw Unsupported(profile, setting, chain.FirstOrDefault(profile.Name)),
            null => profile.KeyFile is { Credentials: { } key } file
                ? FromKey(key, file["aws_session_token"])
                : throw NoCredentials(profile),
        };
    }

    private RoleCredentials FromRole(AwsProfile profile, string[] chain)
    {
        string role = profile["role_arn"]!; // the caller checked it
        string session = profile["role_session_name"] ?? SessionName;
        if (profile["web_identity_token_file"] is { } file)
        {
            return RoleCredentials.OfWebIdentity(role, session, file, Sts);
        }

        AWSCredentials? source = profile["mfa_serial"] is not null
            ? throw Unsupported(profile, "mfa_serial", chain[0])
            : (profile["source_profile"], profile["credential_source"]) switch
            {
                ({ } name, null) => FromProfile(settings.ReadProfile(name), chain),
                (null, "Environment") => FromVariables(),
                (null, "EcsContainer") => FromContainer(),
                (null, "Ec2InstanceMetadata") => FromInstance(),
                _ => null,
            };
        AssumeRoleRequest request = new()
        {
            RoleArn = role,
            RoleSessionName = session,
            ExternalId = profile["external_id"],
            DurationSeconds = profile["duration_seconds"] is not { } text ? null
                : int.TryParse(text, CultureInfo.InvariantCulture, out int seconds) ? seconds
                : throw new CliException($"duration_seconds of the AWS profile {profile.Name} must be a number."),
        };
        return RoleCredentials.Of(
            source ?? throw new CliException($"The AWS profile {profile.Name} has role_arn, so it needs either "
                + "source_profile or a credential_source that is available on this machine."),
            request, Sts);
    }

    /// <summary>Contacts the instance metadata service only when the first request is signed.</summary>
    private sealed class InstanceCredentials : AWSCredentials
    {
        private readonly Lazy<InstanceProfileAWSCredentials> _provider = new(static () => new());

        public override ImmutableCredentials GetCredentials() => _provider.Value.GetCredentials();
    }
}
