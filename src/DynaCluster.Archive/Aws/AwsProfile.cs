using DynaCluster.Protocol.Security;

namespace DynaCluster.Archive.Aws;

/// <summary>One profile of the AWS credentials and config files. The credentials file takes precedence.</summary>
public sealed class AwsProfile(string name, CredentialsFile credentials, CredentialsFile config, AwsDialect dialect)
{
    private const string KeyIdName = "aws_access_key_id";
    private const string SecretName = "aws_secret_access_key";

    public string Name => name;

    public bool Exists => !credentials.IsEmpty || !config.IsEmpty;

    /// <summary>The profile's access key, or null.</summary>
    public AccessCredentials? Key => KeySetting(KeyIdName) is { } id && KeySetting(SecretName) is { } secret
        ? new AccessCredentials(id, secret).WithSession(SessionToken)
        : null;

    public string? SessionToken => KeySetting("aws_session_token");

    public string? Process => credentials.Verbatim("credential_process") ?? config.Verbatim("credential_process");

    /// <summary>Whether the profile ends the search for credentials. The AWS CLI also stops at half a key.</summary>
    public bool ConfiguresCredentials => Provider is not null || Key is not null
        || (dialect == AwsDialect.Cli && (this[KeyIdName] ?? this[SecretName]) is not null);

    /// <summary>The setting that supplies the credentials instead of an access key of the profile. Null if there is
    /// none.</summary>
    public string? Provider => this["role_arn"] is not null ? "role_arn" : ProviderWithoutRole;

    /// <summary>The same as <see cref="Provider"/>, for a profile that is the source of its own role.</summary>
    public string? ProviderWithoutRole => dialect == AwsDialect.Cli
        ? FirstOf("sso_session", "sso_start_url")
            ?? (credentials.Credentials is null ? FirstOf("login_session", "credential_process") : null)
        : FirstOf("sso_account_id", "login_session") ?? (Key is null ? FirstOf("credential_process") : null);

    /// <summary>Null if the profile has no such setting.</summary>
    public string? this[string setting] => credentials[setting] ?? config[setting];

    /// <summary>The AWS CLI takes all parts of a key from one file, whereas the SDK merges the files.</summary>
    private string? KeySetting(string setting) => dialect == AwsDialect.Sdk
        ? this[setting]
        : (credentials.Credentials is null ? config : credentials)[setting];

    private string? FirstOf(params string[] settings) => Array.Find(settings, setting => this[setting] is not null);
}
