using System.Text.RegularExpressions;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Archive.Aws;

/// <summary>The AWS settings of this process: environment variables first, then a profile.</summary>
/// <param name="profile">A profile that an option names. It takes precedence over the variables.</param>
public sealed partial class AwsSettings(string? profile = null)
{
    /// <summary>Reads an environment variable. Tests replace it.</summary>
    public Func<string, string?> Variables { get; init; } = Variable;

    public AwsDialect Dialect { get; init; }

    /// <summary>Whether an option names the profile, so that credentials in variables do not apply.</summary>
    public bool IgnoresVariables => profile is not null;

    /// <summary>The profile that an option or a variable names. Null if the default profile applies.</summary>
    public string? NamedProfile
        => profile ?? Variables("AWS_PROFILE") ?? (Dialect == AwsDialect.Cli ? Variables("AWS_DEFAULT_PROFILE") : null);

    public AwsProfile Profile => ReadProfile(NamedProfile ?? CredentialsFile.DefaultProfile);

    /// <summary>The access key in the environment, or null.</summary>
    public AccessCredentials? KeyInVariables
        => Variables("AWS_ACCESS_KEY_ID") is { } id && Variables("AWS_SECRET_ACCESS_KEY") is { } secret
            ? new AccessCredentials(id, secret).WithSession(Variables("AWS_SESSION_TOKEN"))
            : null;

    /// <summary>The access key for a DynaCluster cluster. Null if there is none, or if the AWS CLI would sign as
    /// another identity (see <see cref="WhyNoCredentials"/>).</summary>
    public AccessCredentials? Credentials => (IgnoresVariables ? null : KeyInVariables)
        ?? (Profile is { Provider: null } plain ? plain.Key : null);

    /// <summary>Null if there are <see cref="Credentials"/>.</summary>
    public string? WhyNoCredentials => Credentials is not null ? null
        : Profile is { Provider: { } setting } other
            ? $"The AWS profile {other.Name} uses {setting}, which dyna does not resolve for a cluster. Set its "
                + "credentials in the environment with `aws configure export-credentials --format env`."
        : $"The AWS profile {Profile.Name} has no access key.";

    /// <summary>Null: none is set.</summary>
    public string? Region => Variables("AWS_REGION") ?? Variables("AWS_DEFAULT_REGION") ?? Profile["region"];

    [GeneratedRegex(@"\$(?<name>\w+)|\$\{(?<name>\w+)\}")]
    private static partial Regex VariableReference { get; }

    /// <summary>Null: it is not set, or empty.</summary>
    public static string? Variable(string name)
        => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;

    /// <exception cref="AwsCredentialsException">In the SDK's dialect, a file is malformed or unreadable.</exception>
    public AwsProfile ReadProfile(string name)
    {
        if (Dialect == AwsDialect.Sdk)
        {
            string folder = Path.Combine(Variables("HOME") ?? Variables("USERPROFILE") ?? "", ".aws");
            string keyFile = Variables("AWS_SHARED_CREDENTIALS_FILE") ?? Path.Combine(folder, "credentials");
            string configFile = Variables("AWS_CONFIG_FILE") is { } named && File.Exists(named)
                ? named
                : Path.Combine(folder, "config");
            return new AwsProfile(
                name, ReadAsSdk(keyFile, name, needsPrefix: false), ReadAsSdk(configFile, name, needsPrefix: true),
                Dialect);
        }

        CredentialsFile keys = ReadAsCli("AWS_SHARED_CREDENTIALS_FILE", "credentials", name, needsPrefix: false);

        // The AWS CLI ignores [NAME] in the config file. Such a section is used only if it cannot change the identity.
        return new AwsProfile(name, keys, ReadAsCli("AWS_CONFIG_FILE", "config", name, !keys.IsEmpty), Dialect);
    }

    /// <summary>Only a missing file is ignored. Ignoring a damaged one could select another identity.</summary>
    private static CredentialsFile ReadAsSdk(string path, string name, bool needsPrefix)
    {
        try
        {
            using TextReader text = File.Exists(path) ? new StreamReader(path) : TextReader.Null;
            return CredentialsFile.ReadStrictly(text, path, name, needsPrefix);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new AwsCredentialsException($"Cannot read the AWS profiles in {path}: {e.Message}");
        }
    }

    private CredentialsFile ReadAsCli(string variable, string file, string name, bool needsPrefix)
    {
        try
        {
            string home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
            string path = VariableReference.Replace(
                Variables(variable) ?? $"~/.aws/{file}", match => Variables(match.Groups["name"].Value) ?? match.Value);
            using StreamReader text = new(path is ['~', '/', .. var rest] ? Path.Combine(home, rest) : path);
            return CredentialsFile.Read(text, path, name, needsPrefix);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return CredentialsFile.Read(TextReader.Null, file, name); // the AWS CLI ignores such a file too
        }
    }
}
