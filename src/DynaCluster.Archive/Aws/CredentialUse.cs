using Amazon.Runtime;

namespace DynaCluster.Archive.Aws;

/// <summary>What a program needs AWS credentials for, and which of the optional sources it accepts.</summary>
public sealed record CredentialUse
{
    /// <summary>The program's name in error messages.</summary>
    public required string Program { get; init; }

    /// <summary>Completes the sentence "There are no credentials for …".</summary>
    public required string Service { get; init; }

    /// <summary>Tells the user how to supply credentials.</summary>
    public required string Remedy { get; init; }

    /// <summary>The option or variable with which the user names a profile.</summary>
    public required string ProfileOption { get; init; }

    /// <summary>The region of the STS endpoint.</summary>
    public required string Region { get; init; }

    /// <summary>The name of a role session, unless the settings have one.</summary>
    public required string SessionName { get; init; }

    /// <summary>Whether the EC2 instance metadata service may be the last source, or a role's credential_source.
    /// </summary>
    public bool AllowsInstanceMetadata { get; init; }

    /// <summary>The service may be an emulator, so it gets a placeholder key instead of the machine's role.</summary>
    public bool AcceptsPlaceholder { get; init; }

    public Action<ClientConfig>? ConfigureSts { get; init; }
}
