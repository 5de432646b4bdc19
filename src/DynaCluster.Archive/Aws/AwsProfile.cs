using DynaCluster.Protocol.Security;

namespace DynaCluster.Archive.Aws;

/// <summary>One profile of the AWS CLI's credentials and config files. The credentials file takes precedence.</summary>
public sealed class AwsProfile(string name, CredentialsFile credentials, CredentialsFile config)
{
    public string Name => name;

    public bool Exists => !credentials.IsEmpty || !config.IsEmpty;

    /// <summary>The file that has the profile's access key, or null.</summary>
    public CredentialsFile? KeyFile
        => credentials.Credentials is not null ? credentials : config.Credentials is not null ? config : null;

    public string? Process => credentials.Verbatim("credential_process") ?? config.Verbatim("credential_process");

    /// <summary>The setting through which the AWS CLI would get credentials instead of using an access key of the
    /// profile. Null if there is none.</summary>
    public string? Provider => this["role_arn"] is not null ? "role_arn" : ProviderWithoutRole;

    /// <summary>The same as <see cref="Provider"/>, for a profile that is the source of its own role.</summary>
    public string? ProviderWithoutRole
        => Array.Find(["sso_session", "sso_start_url"], setting => this[setting] is not null)
            ?? (credentials.Credentials is not null ? null
                : Array.Find(["login_session", "credential_process"], setting => this[setting] is not null));

    /// <summary>Null if the profile has no such setting.</summary>
    public string? this[string setting] => credentials[setting] ?? config[setting];
}
