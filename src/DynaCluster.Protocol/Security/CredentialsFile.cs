namespace DynaCluster.Protocol.Security;

/// <summary>
/// One profile of a file in the format of ~/.aws/credentials. Lines before the first profile header, as in an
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

    /// <summary>Null if the profile has no such value.</summary>
    public string? this[string name] => Verbatim(name)?.Trim('"', '\'') is { Length: > 0 } value ? value : null;

    /// <summary>The file has no such profile, or the profile has no settings.</summary>
    public bool IsEmpty => _values.Count == 0;

    /// <summary>Null if the profile has no access key.</summary>
    public AccessCredentials? Credentials
        => this[KeyIdName] is { } id && this[SecretName] is { } secret
            ? new AccessCredentials(id, secret).WithSession(this["aws_session_token"])
            : null;

    /// <param name="profile">If null, the file's only profile, or else "default".</param>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static CredentialsFile Read(string path, string? profile = null)
    {
        using StreamReader text = new(path); // follows a byte-order mark
        return Read(text, path, profile);
    }

    /// <param name="source">The file's name in error messages.</param>
    /// <param name="needsPrefix">Ignore [NAME] and accept only [profile NAME], as in the AWS CLI's config file.</param>
    public static CredentialsFile Read(TextReader text, string source, string? profile, bool needsPrefix = false)
    {
        Dictionary<string, Dictionary<string, string>> profiles = [];
        foreach (Section section in Parse(text).Where(static one => one.Settings.Count > 0))
        {
            string header = section.Header ?? DefaultProfile, bare = Without("profile ", header);
            string owner = needsPrefix && bare == header && bare != DefaultProfile ? "" : bare.Trim('"', '\'');
            profiles.TryAdd(owner, new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase));
            foreach ((string name, string value, _) in section.Settings)
            {
                profiles[owner][Without("export ", name)] = value;
            }
        }

        profile ??= profiles.Count == 1 ? profiles.Keys.Single() : DefaultProfile;
        return new CredentialsFile(profiles.GetValueOrDefault(profile) ?? [], $"The profile [{profile}] of {source}");
    }

    /// <summary>Reads a profile as the AWS SDK for .NET does. Sections are not merged: the first [NAME] applies, or
    /// else the first [profile NAME]. A section that repeats a setting is ignored, and so are lines before the first
    /// header.</summary>
    /// <inheritdoc cref="Read(TextReader, string, string?, bool)" path="/param"/>
    /// <exception cref="InvalidDataException">A line is neither a header, a setting nor a comment.</exception>
    public static CredentialsFile ReadStrictly(TextReader text, string source, string profile, bool needsPrefix)
    {
        List<Section> sections = Parse(text);
        if (sections.Exists(static one => one.HasInvalidLine))
        {
            throw new InvalidDataException("Each line must be [PROFILE], NAME = VALUE or a comment.");
        }

        Section? bare = needsPrefix && profile != DefaultProfile ? null : sections.Find(one => one.Header == profile);
        Section? prefixed = sections.Find(
            one => one.Header?.Split([' ', '\t'], 2, StringSplitOptions.TrimEntries) is ["profile", var name]
                && name == profile);
        return new CredentialsFile(
            bare?.FindUniqueSettings() ?? prefixed?.FindUniqueSettings() ?? [], $"The profile [{profile}] of {source}");
    }

    /// <summary>Formats a credentials file that AWS SDKs can read.</summary>
    public static string Format(AccessCredentials credentials, string region)
        => $"[{DefaultProfile}]\n{KeyIdName} = {credentials.KeyId}\n{SecretName} = {credentials.Secret}\n"
            + $"region = {region}\n";

    /// <summary>A value with its quotes, which a command line needs. Null if the profile has no such value.</summary>
    public string? Verbatim(string name) => _values.GetValueOrDefault(name) is { Length: > 0 } value ? value : null;

    /// <exception cref="InvalidDataException">The profile has no access key.</exception>
    public AccessCredentials RequireCredentials() => Credentials ?? throw new InvalidDataException(
        $"{_source} has no access key: it needs the lines {KeyIdName} = ID and {SecretName} = SECRET.");

    private static List<Section> Parse(TextReader text)
    {
        char[] all = new char[CharactersMax];
        List<Section> sections = [new(null)];
        bool mayNest = false;

        // Removing the zeros turns ASCII text in UTF-16 without a byte-order mark back into ASCII.
        foreach (string raw in new string(all, 0, text.ReadBlock(all)).Replace("\0", "", StringComparison.Ordinal)
            .Split(['\r', '\n', '\uFEFF']))
        {
            string line = raw.Trim();
            if (line is [] or ['#' or ';', ..])
            {
                continue;
            }

            if (line[0] == '[' && line.IndexOf(']', StringComparison.Ordinal) is > 0 and var end)
            {
                sections.Add(new(line[1..end].Trim()));
                mayNest = false;
            }
            else if (line.Split(['=', ':'], 2, StringSplitOptions.TrimEntries) is [var name, var value])
            {
                bool isNested = mayNest && char.IsWhiteSpace(raw[0]); // indented below a line such as "s3 ="
                sections[^1].Settings.Add((name, value, isNested));
                mayNest = isNested || value.Length == 0;
            }
            else
            {
                sections[^1].HasInvalidLine = true;
            }
        }

        return sections;
    }

    private static string Without(string prefix, string text)
        => text.StartsWith(prefix, StringComparison.Ordinal) ? text[prefix.Length..].Trim() : text;

    /// <param name="Header">The text between the brackets, or null for the lines before the first header.</param>
    private sealed record Section(string? Header)
    {
        public List<(string Name, string Value, bool IsNested)> Settings { get; } = [];

        public bool HasInvalidLine { get; set; }

        /// <returns>The settings that are not nested, or null if one of them is repeated.</returns>
        public Dictionary<string, string>? FindUniqueSettings()
        {
            Dictionary<string, string> values = new(StringComparer.OrdinalIgnoreCase);
            return Settings.TrueForAll(one => one.IsNested || values.TryAdd(one.Name, one.Value)) ? values : null;
        }
    }
}
