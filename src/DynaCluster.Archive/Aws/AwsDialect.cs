namespace DynaCluster.Archive.Aws;

/// <summary>Whose rules apply where the AWS CLI and the AWS SDK for .NET select different identities from the same
/// settings. docs/internals/archive.md lists the differences.</summary>
public enum AwsDialect
{
    /// <summary>For dyna, which must act as the same user as the AWS CLI in the same shell.</summary>
    Cli,

    /// <summary>For the server, whose identity must not change when it is upgraded.</summary>
    Sdk,
}
