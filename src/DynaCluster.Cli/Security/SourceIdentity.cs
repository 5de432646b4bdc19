using DynaCluster.Archive.Aws;

namespace DynaCluster.Cli.Security;

/// <summary>The use of <see cref="AwsCredentialChain"/> for the source of a copy.</summary>
/// <param name="isAws">The source is DynamoDB itself. Other sources get a placeholder key if nothing is configured.
/// </param>
internal sealed class SourceIdentity(AwsSettings settings, string region, bool isAws)
{
    /// <exception cref="CliException">The configured way to get credentials is incomplete or unsupported.</exception>
    public AwsIdentity Resolve()
    {
        CredentialUse use = new()
        {
            Program = "dyna",
            Service = "the source",
            Remedy = "Specify a profile with --from-profile, or leave that option out and set AWS_ACCESS_KEY_ID and "
                + "AWS_SECRET_ACCESS_KEY.",
            ProfileOption = "--from-profile",
            Region = region,
            SessionName = "dyna-copy",
            AllowsInstanceMetadata = true,
            AcceptsPlaceholder = !isAws,
        };
        try
        {
            return new AwsCredentialChain(settings, use).Resolve();
        }
        catch (AwsCredentialsException failure)
        {
            throw new CliException(failure.Message, failure);
        }
    }
}
