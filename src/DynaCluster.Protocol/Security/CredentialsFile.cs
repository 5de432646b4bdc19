namespace DynaCluster.Protocol.Security;

/// <summary>
/// One profile of a file in the format of  /.aws/credentials. Lines before the first profile header, as in an
/// environment file (AWS_ACCESS_KEY_ID=…), belong to the profile "default".
/// </summary>
public sealed class CredentialsFile
{
    public const string DefaultProfile = "default";

    private const string KeyIdName = "aws_access_key_id";
    private const string SecretName = "aws_secret_access_key";
    private const int CharactersMax = 1024 * 1024;

    private readonly Dictionary<string, string> _values;
    private readonly string _source;

    private CredentialsFile(Dictionary<string, string> values, string source) => (_values, _source) = (values, source);

    /// <summary>Null: the profile has no such value.</summary>
    public string? this[string name] => Verbatim(name)?.Trim('"', '\'') is { Length: > 0 } value ? value : null;

    /// <summary>The file has no such profile, or the profile has no settings.</summary>
    public bool IsEmpty => _values.Count == 0;

    /// <summary>Null: the profile has none.</summary>
    public AccessCredentials? Credentials
        => this[KeyIdName] is { } id && this[SecretName] is { } secret
            ? new AccessCredentials(id, secret).WithSession(this["aws_session_token"])
            : null;

    /// <param name="profile">Null: the only one, else "default".</param>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static CredentialsFile Read(string path, string? profile = null)
    {
        using StreamReader text = new(path); // follows a byte-order mark
        return Read(text, path, profile);
    }

    /// <param name="source">Its name in messages.</param>
    /// <param name="needsPrefix">Ignore [NAME] and accept only [profile NAME], as in the AWS CLI's config file.</param>
    public static CredentialsFile Read(TextReader text, string source, string? profile, bool needsPrefix = false)
    {
        char[] all = new char[CharactersMax];
        Dictionary<string, Dictionary<string, string>> profiles = [];
        string current = DefaultProfile;

        // Without its zeros, ASCII in UTF-16 that has no mark is ASCII again.
        foreach (string line in new string(all, 0, text.ReadBlock(all)).Replace("\0", "", StringComparison.Ordinal)
            .Split(['\r', '\n', '\uFEFF'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (line[0] == '[' && line.IndexOf(']', StringComparison.Ordinal) is > 0 and var end)
            {
                string section = line[1..end].Trim(), bare = Without("profile ", section);
                current = needsPrefix && bare == section && bare != DefaultProfile ? "" : bare.Trim('"', '\'');
            }
            else if (line[0] is not ('#' or ';')
                && line.Split(['=', ':'], 2, StringSplitOptions.TrimEntries) is [var name, var value])
            {
                profiles.TryAdd(current, new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase));
                profiles[current][Without("export ", name)] = value;
            }
        }

        profile ??= profiles.Count == 1 ? profiles.Keys.Single() : DefaultProfile;
        return new CredentialsFile(profiles.GetValueOrDefault(profile) ?? [], $"The profile [{profile}] of {source}");
    }

    /// <summary>A file that AWS SDKs read.</summary>
    public static string Format(AccessCredentials credentials, string region)
        => $"[{DefaultProfile}]\n{KeyIdName} = {credentials.KeyId}\n{SecretName} = {credentials.Secret}\n"
            + $"region = {region}\n";

    /// <summary>A value with its quotes, which a command line needs. Null if the profile has no such value.</summary>
    public string? Verbatim(string name) => _values.GetValueOrDefault(name) is { Length: > 0 } value ? value : null;

    /// <exception cref="InvalidDataException">The profile has none.</exception>
    public AccessCredentials RequireCredentials() => Credentials ?? throw new InvalidDataException(
        $"{_source} has no access key: it needs the lines {KeyIdName} = ID and {SecretName} = SECRET.");

    private static string Without(string prefix, string text)
        => text.StartsWith(prefix, StringComparison.Ordinal) ? text[prefix.Length..].Trim() : text;
}
