using Amazon.Runtime;

namespace DynaCluster.Archive.Aws;

/// <summary>The role of the EC2 instance. Contacts the instance metadata service only when a request is signed, and
/// again after a failure.</summary>
internal sealed class InstanceCredentials : AWSCredentials
{
    private readonly Lazy<InstanceProfileAWSCredentials> _provider
        = new(static () => new(), LazyThreadSafetyMode.PublicationOnly);

    public static AwsIdentity Identity => new("the role of this EC2 instance", static () => new InstanceCredentials());

    public override ImmutableCredentials GetCredentials() => _provider.Value.GetCredentials();
}
