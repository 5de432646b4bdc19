using System.CommandLine;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>The options that describe a user, group or role.</summary>
internal sealed class RecordOptions(AccessKind kind)
{
    /// <summary>More than any policy, which the server limits further.</summary>
    private const int DocumentLengthMax = 256 * 1024;

    private readonly Option<string[]> _policies = Many("--policy", "NAME", "Attach a stored or built-in policy.");
    private readonly Option<string[]> _inline = Many("--inline", "NAME=FILE", "Add or replace an inline policy.");
    private readonly Option<string[]> _groups = Many("--group", "NAME", "Add the user to a group.");
    private readonly Option<string[]> _tags = Many("--tag", "KEY=VALUE", "Set a tag, for aws:PrincipalTag.");
    private readonly Option<string[]> _noPolicies = Many("--remove-policy", "NAME", "Detach a policy.");
    private readonly Option<string[]> _noInline = Many("--remove-inline", "NAME", "Delete an inline policy.");
    private readonly Option<string[]> _noGroups = Many("--remove-group", "NAME", "Remove the user from a group.");
    private readonly Option<string[]> _noTags = Many("--remove-tag", "KEY", "Remove a tag.");
    private readonly Option<bool> _noBoundary = Arguments.Flag("--remove-boundary", "Remove the permissions boundary.");

    private readonly Option<string?> _boundary = Arguments.Text(
        "--boundary", "NAME", "Policy that limits what all other policies can allow (the permissions boundary).");

    private readonly Option<string?> _trust = Arguments.Text(
        "--trust", "FILE", "Trust policy, which says who may assume the role. Default for a new role: every identity "
        + "whose own policies allow sts:AssumeRole on it.");

    private readonly Option<TimeSpan?> _maxSession = Arguments.Time(
        "--max-session", "h", "Maximum duration of a session, from 1h to 12h. Default for a new role: 1h.",
        TimeSpan.FromHours(1), TimeSpan.FromHours(12));

    public static Option<string[]> Many(string name, string form, string description)
        => new(name) { Description = $"{description} Repeatable.", HelpName = form };

    /// <summary>Accepts a policy's ARN in place of its name.</summary>
    public static string PolicyName(string text)
        => text.StartsWith("arn:", StringComparison.Ordinal) ? text[(text.LastIndexOf('/') + 1)..] : text;

    /// <param name="path">A file, or - for standard input.</param>
    /// <param name="wanted">What the file should contain.</param>
    public static string ReadDocument(string path, string wanted = "a JSON policy")
    {
        using TextReader reader = path == "-" ? Console.In : new StreamReader(path);
        char[] text = new char[DocumentLengthMax];
        int length = reader.ReadBlock(text);
        return length is 0 or DocumentLengthMax
            ? throw new CliException($"{path} is {(length == 0 ? "empty" : "too large")}. Specify {wanted}.")
            : new string(text, 0, length);
    }

    public static KeyValuePair<string, string> Pair(string text, Option option)
        => text.Split('=', 2) is [{ Length: > 0 } name, var value]
            ? KeyValuePair.Create(name, value)
            : throw new CliException($"{option.Name} {text} is not valid. Specify {option.HelpName}.");

    public void AddTo(Command command, bool isUpdate)
    {
        bool isPrincipal = kind != AccessKind.Group;
        (Option Setting, Option? Removal, bool Applies)[] all =
        [
            (_policies, _noPolicies, true), (_inline, _noInline, true), (_groups, _noGroups, kind == AccessKind.User),
            (_boundary, _noBoundary, isPrincipal), (_tags, _noTags, isPrincipal),
            (_trust, null, kind == AccessKind.Role), (_maxSession, null, kind == AccessKind.Role),
        ];
        foreach ((Option setting, Option? removal, _) in all.Where(static one => one.Applies))
        {
            command.Options.Add(setting);
            if (isUpdate && removal is not null)
            {
                command.Options.Add(removal);
            }
        }
    }

    /// <summary>The values to set or add.</summary>
    public AccessRecord Added(ParseResult parsed) => new()
    {
        Policies = { Values(parsed, _policies).Select(PolicyName) },
        InlinePolicies =
        {
            Pairs(parsed, _inline).ToDictionary(static one => one.Key, static one => ReadDocument(one.Value)),
        },
        Groups = { Values(parsed, _groups) },
        Tags = { Pairs(parsed, _tags) },
        Boundary = PolicyName(parsed.GetValue(_boundary) ?? ""),
        Document = parsed.GetValue(_trust) is { } file ? ReadDocument(file) : "",
        MaxSessionSeconds = (int)(parsed.GetValue(_maxSession)?.TotalSeconds ?? 0),
    };

    public AccessRecord Removed(ParseResult parsed) => new()
    {
        Policies = { Values(parsed, _noPolicies).Select(PolicyName) },
        InlinePolicies = { Values(parsed, _noInline).ToDictionary(static name => name, static _ => "") },
        Groups = { Values(parsed, _noGroups) },
        Tags = { Values(parsed, _noTags).ToDictionary(static key => key, static _ => "") },
        Boundary = parsed.GetValue(_noBoundary) ? "*" : "",
    };

    private static IEnumerable<string> Values(ParseResult parsed, Option<string[]> option)
        => (parsed.GetValue(option) ?? []).Distinct();

    private static Dictionary<string, string> Pairs(ParseResult parsed, Option<string[]> option)
    {
        Dictionary<string, string> pairs = [];
        foreach ((string name, string value) in Values(parsed, option).Select(text => Pair(text, option)))
        {
            if (!pairs.TryAdd(name, value))
            {
                throw new CliException($"{option.Name} gives {name} two values. Specify one.");
            }
        }

        return pairs;
    }
}
