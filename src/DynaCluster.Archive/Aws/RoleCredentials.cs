using Amazon.Runtime;
using Amazon.SecurityToken;
using Amazon.SecurityToken.Model;

namespace DynaCluster.Archive.Aws;

/// <summary>Temporary credentials of an IAM role, renewed before they expire. The SDK's own providers for roles load
/// the STS client by reflection, which the native build cannot do.</summary>
internal sealed class RoleCredentials : RefreshingAWSCredentials
{
    private readonly AWSCredentials _source;
    private readonly AmazonSecurityTokenServiceConfig _config;
    private readonly Func<AmazonSecurityTokenServiceClient, Task<Credentials>> _assume;

    private RoleCredentials(
        AWSCredentials source, AmazonSecurityTokenServiceConfig sts,
        Func<AmazonSecurityTokenServiceClient, Task<Credentials>> assume)
    {
        (_source, _config, _assume) = (source, sts, assume);
        PreemptExpiryTime = TimeSpan.FromMinutes(5); // a session lasts at least 15 minutes
    }

    public static RoleCredentials Of(
        AWSCredentials source, AssumeRoleRequest request, AmazonSecurityTokenServiceConfig sts)
        => new(source, sts, async client => (await client.AssumeRoleAsync(request)).Credentials);

    /// <param name="tokenFile">Is read for each renewal, because its issuer replaces it.</param>
    public static RoleCredentials OfWebIdentity(
        string role, string session, string tokenFile, AmazonSecurityTokenServiceConfig sts)
        => new(new AnonymousAWSCredentials(), sts, async client => (await client.AssumeRoleWithWebIdentityAsync(new()
        {
            RoleArn = role,
            RoleSessionName = session,
            WebIdentityToken = (await File.ReadAllTextAsync(tokenFile)).Trim(),
        })).Credentials);

    protected override CredentialsRefreshState GenerateNewCredentials()
        => GenerateNewCredentialsAsync().GetAwaiter().GetResult();

    protected override async Task<CredentialsRefreshState> GenerateNewCredentialsAsync()
    {
        using AmazonSecurityTokenServiceClient client = new(_source, _config);
        Credentials session = await _assume(client);
        return new CredentialsRefreshState(
            new ImmutableCredentials(session.AccessKeyId, session.SecretAccessKey, session.SessionToken),
            session.Expiration ?? throw new AmazonClientException("STS returned credentials without an expiration."));
    }
}
