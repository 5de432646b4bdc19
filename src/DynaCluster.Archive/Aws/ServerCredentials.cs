using Amazon.Runtime;

namespace DynaCluster.Archive.Aws;

/// <summary>The server's use of <see cref="AwsCredentialChain"/>. The instance metadata service is not part of its
/// chain, because the server contacts only addresses that the operator has chosen.</summary>
/// <param name="service">S3 or Kinesis.</param>
/// <param name="variables">Returns an environment variable, or null if it is empty or not set.</param>
public sealed class ServerCredentials(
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

    /// <param name="usesInstance">Use the role of the EC2 instance instead of the chain.</param>
    /// <exception cref="IOException">No credentials are configured, or their configuration is incomplete.</exception>
    public AWSCredentials CreateProvider(bool usesInstance)
    {
        try
        {
            return (usesInstance ? InstanceCredentials.Identity : Resolve()).CreateProvider();
        }
        catch (AwsCredentialsException failure)
        {
            throw new IOException(failure.Message, failure);
        }
        catch (Exception failure) when (failure is not (IOException or OutOfMemoryException))
        {
            // The SDK has no exception type for bad settings. Its message may quote a line with a secret.
            throw new IOException(
                $"Cannot read the credentials for {service} ({failure.GetType().Name}). Check the AWS_… environment "
                + "variables, and the AWS credentials and config files.");
        }
    }

    /// <inheritdoc cref="AwsCredentialChain.Resolve"/>
    internal AwsIdentity Resolve()
    {
        CredentialUse use = new()
        {
            Program = "the server",
            Service = service,
            Remedy = "Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, name a profile with credentials in AWS_PROFILE, "
                + $"or on EC2 add --{service.ToLowerInvariant()}-credentials instance.",
            ProfileOption = "AWS_PROFILE",
            Region = region,
            SessionName = "dynacluster",
            ConfigureSts = config =>
            {
                Configure(config);
                config.Timeout = callDuration;
            },
        };
        return new AwsCredentialChain(new() { Variables = variables, Dialect = AwsDialect.Sdk }, use).Resolve();
    }
}
