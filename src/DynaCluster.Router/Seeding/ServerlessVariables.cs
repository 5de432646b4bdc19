using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace DynaCluster.Router.Seeding;

/// <summary>Resolves the variables of a serverless.yml, such as ${self:custom.table, 'orders'}. It runs no code and
/// calls no service; --seed-parameters supplies what those would.</summary>
internal sealed partial class ServerlessVariables(SeedNode root, SeedSettings settings)
{
    private const int DepthMax = 200;
    private const int StepsMax = 1_000_000;
    private const int TextLengthMax = 64 * 1024;

    private readonly Dictionary<string, SeedNode> _files = [];
    private int _depth;
    private int _steps;
    private bool _isFindingStage;

    /// <summary>SOURCE:ADDRESS, SOURCE(ARGUMENT) or both. ${AWS::Region} and ${Name} belong to Fn::Sub.</summary>
    [GeneratedRegex(@"\A([a-z][A-Za-z0-9]*)(?=[:(])(?:\((.*)\))?(?::(?!:)(.*))?\z", RegexOptions.Singleline)]
    private static partial Regex Reference { get; }

    [GeneratedRegex(@"\G\$\{\s*[a-z][A-Za-z0-9]*(\(|:(?!:))")]
    private static partial Regex VariableStart { get; }

    /// <summary>Resolves a whole tree. A value that cannot be resolved becomes a <see cref="SeedNode.Failure"/>.
    /// </summary>
    public SeedNode Resolve(SeedNode node)
    {
        try
        {
            return Step(node, () => Expand(node) switch
            {
                { Members: { } members } found
                    => found.NewObject(members.Select(one => (one.Key, (SeedNode?)Resolve(one.Value)))),
                { Elements: { } elements } found => found.NewList(elements.Select(Resolve)),
                var found => found,
            });
        }
        catch (SeedException failure) when (_steps < StepsMax)
        {
            return new SeedNode(node.At) { Failure = failure };
        }
    }

    /// <summary>Splits at the commas, or finds the closing brace, outside nested variables and quotes.</summary>
    private static int FindOutside(string text, int from, char wanted)
    {
        (int depth, char quote) = (0, '\0');
        for (int at = from; at < text.Length; at++)
        {
            char c = text[at];
            if (quote != '\0' || c is '\'' or '"')
            {
                quote = quote == '\0' ? c : quote == c ? '\0' : quote;
            }
            else if (c == wanted && depth == 0)
            {
                return at;
            }
            else
            {
                depth += c is '{' or '(' ? 1 : c is '}' or ')' ? -1 : 0;
            }
        }

        return -1;
    }

    private T Step<T>(SeedNode at, Func<T> resolve)
    {
        try
        {
            return ++_depth > DepthMax || ++_steps > StepsMax
                ? throw at.At.Error("This value depends on itself or is too complex. Simplify it.")
                : resolve();
        }
        finally
        {
            _depth--;
        }
    }

    /// <summary>Replaces the variables in a text. A text that is one variable becomes its value, of any type.</summary>
    private SeedNode Expand(SeedNode node)
    {
        if (node.Scalar is not { } text || !text.Contains("${", StringComparison.Ordinal))
        {
            return node;
        }

        StringBuilder result = new();
        for (int at = 0; at < text.Length; at++)
        {
            if (text[at] != '$' || !VariableStart.IsMatch(text, at))
            {
                result.Append(text[at]);
                continue;
            }

            int end = FindOutside(text, at + 2, '}') is >= 0 and var found
                ? found
                : throw node.At.Error("A variable has no closing brace. Add one.");
            SeedNode value = Step(node, () => Choose(text[(at + 2)..end], node));
            if (at == 0 && end == text.Length - 1)
            {
                return value.Scalar is null ? value : value with { At = node.At };
            }

            result.Append(value.Scalar ?? throw node.At.Error($"{text[at..(end + 1)]} is not a text or a number."));
            at = result.Length <= TextLengthMax ? end : throw node.At.Error("This text is too long.");
        }

        return node.NewText(result.ToString());
    }

    /// <summary>Returns the first of the alternatives, which commas separate, that has a value.</summary>
    private SeedNode Choose(string alternatives, SeedNode use)
    {
        SeedException? missing = null;
        for (int from = 0, end; from <= alternatives.Length; from = end + 1)
        {
            end = FindOutside(alternatives, from, ',') is >= 0 and var comma ? comma : alternatives.Length;
            string choice = alternatives[from..end].Trim();
            SeedNode value = Expand(use.NewText(choice is ['\'' or '"', .. var quoted, _] ? quoted : choice));
            if (choice is not [>= 'a' and <= 'z', ..] || Reference.Match(value.AsText()) is not { Success: true } match)
            {
                return choice == "null" ? new SeedNode(use.At) : value;
            }

            (string source, string address) = (match.Groups[1].Value, match.Groups[3].Value.Trim());
            string parameter = source is "opt" or "param" or "env" ? address : match.Value;
            if ((settings.Find(match.Value) ?? settings.Find(parameter)) is { } passed)
            {
                return use.NewText(passed);
            }

            if (Find(source, match.Groups[2].Value.Trim().Trim('\'', '"'), address, use) is { IsNull: false } found)
            {
                return found;
            }

            missing ??= SeedSettings.Missing(parameter, use.At);
        }

        throw missing!; // there is at least one alternative
    }

    private SeedNode? Find(string source, string argument, string address, SeedNode use) => (source, address) switch
    {
        ("self", "provider.stage") or ("sls", "stage") => FindStage(use, isOverridden: source == "sls"),
        ("self", "provider.region") => Walk(root, address) ?? use.NewText(settings.Router.Region),
        ("self", "service" or "service.name") => Walk(root, "service.name") ?? Walk(root, "service"),
        ("self", _) => Walk(root, address),
        ("aws", "region") => use.NewText(settings.Find("region") ?? settings.Router.Region),
        ("aws", "accountId") => use.NewText(settings.Router.Account),
        ("env", _) => settings.Environment(address) is { } text ? use.NewText(text) : null,
        ("param", _) => ((string[])[FindStage(use, isOverridden: true).AsText(), "default"])
            .Select(stage => Walk(root, $"stages.{stage}.params.{address}") ?? Walk(root, $"params.{stage}.{address}"))
            .FirstOrDefault(static value => value is not null),
        ("file", _) => Read(argument) is { } file ? Walk(file, address) : null,
        ("strToBool", "") when argument.ToLower(CultureInfo.InvariantCulture) is var flag
            && flag is "true" or "1" or "false" or "0" => use.NewText(flag is "true" or "1" ? "true" : "false"),
        _ => null,
    };

    /// <summary>provider.stage may itself be ${sls:stage}.</summary>
    private SeedNode FindStage(SeedNode use, bool isOverridden)
    {
        string? passed = settings.Find("stage") ?? settings.Find("opt:stage");
        if (_isFindingStage || (isOverridden && passed is not null))
        {
            return use.NewText(passed ?? "dev");
        }

        _isFindingStage = true;
        try
        {
            return Walk(root, "provider.stage") ?? use.NewText(passed ?? "dev");
        }
        finally
        {
            _isFindingStage = false;
        }
    }

    /// <summary>Follows a path with dots, on which each value may be a variable.</summary>
    private SeedNode? Walk(SeedNode from, string path)
    {
        SeedNode? node = Expand(from);
        foreach (string name in path.Split('.', StringSplitOptions.RemoveEmptyEntries))
        {
            node = node?.Elements is { } list && int.TryParse(name, CultureInfo.InvariantCulture, out int index)
                ? list.ElementAtOrDefault(index)
                : node?.Members?.GetValueOrDefault(name);
            node = node is null ? null : Expand(node);
        }

        return node is { IsNull: false } ? node : null;
    }

    /// <returns>Null if the file is missing, or is a program.</returns>
    private SeedNode? Read(string path)
    {
        string file = Path.Combine(Path.GetDirectoryName(root.At.File) ?? "", path);
        return _files.GetValueOrDefault(file)
            ?? (Path.GetExtension(file) is ".yml" or ".yaml" or ".json" && File.Exists(file)
                ? _files[file] = SeedFiles.Parse(Path.GetFullPath(file))
                : null);
    }
}
