using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.CredentialManagement;
using Amazon.SecurityToken;
using Amazon.SecurityToken.Model;

namespace DynaCluster.Archive.Aws;

/// <summary>
/// Selects AWS credentials in the order of the AWS CLI. The SDK's own chain is not used: it contacts the
/// instance metadata service, and it loads the STS client by reflection, which the native build cannot do.
/// </summary>
/// <param name="variables">Returns an environment variable, or null if it is empty or not set.</param>
/// <param name="service">S3 or Kinesis.</param>
public sealed class AwsCredentialChain(
    string service, string region, TimeSpan callDuration, Func<string, string?> variables)
{
    /// <summary>Keeps a client from contacting addresses that the operator has not chosen.</summary>
    public static void Configure(ClientConfig config)
    {
        config.IgnoreConfiguredEndpointUrls = true; // AWS_ENDPOINT_URL often points at the database itself
        config.DefaultConfigurationMode = DefaultConfigurationMode.Standard; // "auto" reads instance metadata
        config.RetryMode = RequestRetryMode.Standard;
        config.MaxErrorRetry = 2; // the job driver retries for as long as it takes
    }

    /// <summary>Reads local files only. Temporary credentials are fetched when the first request is signed.</summary>
    /// <exception cref="IOException">No credentials are configured, or their configuration is incomplete.</exception>
    public AWSCredentials Resolve(bool usesInstance)
    {
        try
        {
            return usesInstance
                ? new InstanceCredentials()
                : FromVariables() ?? FromWebIdentity() ?? FromProfile() ?? FromContainer() ?? throw new IOException(
                    $"There are no credentials for {service}. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, name a "
                    + $"profile in AWS_PROFILE, or on EC2 add --{service.ToLowerInvariant()}-credentials instance.");
        }
        catch (Exception failure) when (failure is not (IOException or OutOfMemoryException))
        {
            // The SDK has no exception type for bad settings. Its message may quote a line with a secret.
            throw new IOException(
                $"Cannot read the credentials for {service} ({failure.GetType().Name}). Check the AWS_… environment "
                + "variables, and the AWS credentials and config files.");
        }
    }

    private static AWSCredentials FromKey(string id, string secret, string? session) => string.IsNullOrEmpty(session)
        ? new BasicAWSCredentials(id, secret)
        : new SessionAWSCredentials(id, secret, session);

    private AWSCredentials? FromVariables() => FindPair("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY") is { } key
        ? FromKey(key.First, key.Second, variables("AWS_SESSION_TOKEN"))
        : null;

    private WebIdentityCredentials? FromWebIdentity()
        => variables("AWS_WEB_IDENTITY_TOKEN_FILE") is not null
            && FindPair("AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_ROLE_ARN") is { } identity
                ? AssumeRole(identity.Second, identity.First, variables("AWS_ROLE_SESSION_NAME"))
                : null;

    private AWSCredentials? FromProfile()
    {
        string? named = variables("AWS_PROFILE");
        SharedCredentialsFile file = new(variables("AWS_SHARED_CREDENTIALS_FILE"));
        file.TryGetProfile(named ?? "default", out CredentialProfile? profile);
        return profile?.Options switch
        {
            { RoleArn: { } role, WebIdentityTokenFile: { } token } options
                => AssumeRole(role, token, options.RoleSessionName),
            { RoleArn: not null } or { SsoAccountId: not null } or { LoginSession: not null } => throw new IOException(
                $"The AWS profile {profile.Name} assumes a role or needs a login, which the server does not support. "
                + "Use a profile with an access key, web_identity_token_file or credential_process."),
            { AccessKey: { } id, SecretKey: { } secret } options => FromKey(id, secret, options.Token),
            { CredentialProcess: { } command } => new ProcessAWSCredentials(command),
            _ => named is null ? null : throw new IOException(
                $"The AWS profile {named} does not exist or has no credentials. Correct or unset AWS_PROFILE."),
        };
    }

    private GenericContainerCredentials? FromContainer()
        => (variables("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI") ?? variables("AWS_CONTAINER_CREDENTIALS_FULL_URI"))
            is null ? null : new();

    private (string First, string Second)? FindPair(string first, string second)
        => (variables(first), variables(second)) switch
        {
            (null, null) => null,
            ({ } one, { } other) => (one, other),
            _ => throw new IOException($"Only one of {first} and {second} is set. Set both."),
        };

    private WebIdentityCredentials AssumeRole(string role, string tokenFile, string? session)
    {
        AmazonSecurityTokenServiceConfig config = variables("AWS_ENDPOINT_URL_STS") is { } url
            ? new() { ServiceURL = url, AuthenticationRegion = region }
            : new() { RegionEndpoint = RegionEndpoint.GetBySystemName(region) };
        Configure(config);
        config.Timeout = callDuration;
        return new WebIdentityCredentials(config, role, session ?? "dynacluster", tokenFile);
    }

    /// <summary>The token file is read for each renewal, because its issuer replaces it.</summary>
    private sealed class WebIdentityCredentials : RefreshingAWSCredentials
    {
        private readonly AmazonSecurityTokenServiceConfig _config;
        private readonly (string Role, string Session, string TokenFile) _identity;

        public WebIdentityCredentials(
            AmazonSecurityTokenServiceConfig config, string role, string session, string tokenFile)
        {
            (_config, _identity) = (config, (role, session, tokenFile));
            PreemptExpiryTime = TimeSpan.FromMinutes(5); // a session lasts at least 15 minutes
        }

        protected override CredentialsRefreshState GenerateNewCredentials()
            => GenerateNewCredentialsAsync().GetAwaiter().GetResult();

        protected override async Task<CredentialsRefreshState> GenerateNewCredentialsAsync()
        {
            using AmazonSecurityTokenServiceClient client = new(new AnonymousAWSCredentials(), _config);
            Credentials session = (await client.AssumeRoleWithWebIdentityAsync(new()
            {
                RoleArn = _identity.Role,
                RoleSessionName = _identity.Session,
                WebIdentityToken = (await File.ReadAllTextAsync(_identity.TokenFile)).Trim(),
            })).Credentials;
            return new CredentialsRefreshState(
                new ImmutableCredentials(session.AccessKeyId, session.SecretAccessKey, session.SessionToken),
                session.Expiration ?? throw new AmazonClientException("STS returned no expiration time."));
        }
    }

    /// <summary>Contacts the instance metadata service only when a request is signed, and again after a failure.
    /// </summary>
    private sealed class InstanceCredentials : AWSCredentials
    {
        private readonly Lazy<InstanceProfileAWSCredentials> _provider
            = new(static () => new(), LazyThreadSafetyMode.PublicationOnly);

        public override ImmutableCredentials GetCredentials() => _provider.Value.GetCredentials();
    }
}
