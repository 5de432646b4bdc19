using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using DynaCluster.Model.Quantities;

namespace DynaCluster.Cli.Commands;

/// <summary>Creates command-line arguments and options that reject invalid values with a one-sentence error.</summary>
internal static class Arguments
{
    private const string NoGroup = "is not a group number. `dyna status` lists the groups";

    private delegate bool Parse<T>(string text, out T value);

    /// <summary>A node of a cluster, whose number is its id there.</summary>
    public static Argument<NodeName> OfClusterNode(string description, string name = "NODE") => new(name)
    {
        Description = description + " Specify its id, as shown by `dyna status`, or its lab name, such as n1.",
        CustomParser = static result => Read<NodeName>(
            result, NodeName.TryParse,
            "is not a valid node. Specify a node id, as shown by `dyna status`, or a lab name, such as n1"),
    };

    /// <summary>A node of a lab; it may be left out.</summary>
    public static Argument<int?> OfLabNode(string description) => new("NODE")
    {
        Description = description,
        Arity = ArgumentArity.ZeroOrOne,
        CustomParser = static result => Read<int>(
            result, TryParseNumber, "is not a valid lab node. Specify its number or name, such as 1 or n1"),
    };

    public static Argument<uint> OfGroup(string description) => new("GROUP")
    {
        Description = description,
        CustomParser = static result => Read<uint>(result, TryParseId, NoGroup),
    };

    public static Argument<uint[]> OfGroups(string description) => new("GROUP")
    {
        Description = description,
        Arity = ArgumentArity.ZeroOrMore,
        CustomParser = static result
            => [.. result.Tokens.Select(token => Read<uint>(result, token.Value, TryParseId, NoGroup))],
    };

    public static Argument<uint> OfTask() => new("ID")
    {
        Description = "The task's id, as shown by `dyna task`.",
        CustomParser = static result => Read<uint>(result, TryParseId, "is not a task id. `dyna task` lists the tasks"),
    };

    /// <summary>An option that is a position on the hash ring other than 0.</summary>
    public static Option<ulong?> Hash(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "HASH",
        CustomParser = static result => Read<ulong>(
            result, TryParseHash, "is not a valid hash. Specify 16 hexadecimal digits, such as 8000000000000000"),
    };

    public static Option<string?> Text(string name, string form, string description)
        => new(name) { Description = description, HelpName = form };

    public static Option<bool> Flag(string name, string description) => new(name) { Description = description };

    /// <summary>An option that is a whole number from one bound to the other.</summary>
    public static Option<int?> Number(string name, string form, string description, int lowest, int highest)
    {
        Option<int?> option = new(name) { Description = description, HelpName = form };
        option.Validators.Add(result =>
        {
            if (result.Tokens.Any(one
                => !int.TryParse(one.Value, out int number) || number < lowest || number > highest))
            {
                result.AddError($"{name} must be a whole number from {lowest} to {highest}.");
            }
        });
        return option;
    }

    /// <summary>An option that is a time from one bound to the other.</summary>
    /// <param name="unit">Of a number without one.</param>
    public static Option<TimeSpan?> Time(string name, string unit, string description, TimeSpan least, TimeSpan most)
        => new(name)
        {
            Description = description,
            HelpName = "TIME",
            CustomParser = result =>
            {
                string text = result.Tokens.Single().Value;
                string whole = char.IsAsciiDigit(text.LastOrDefault()) ? text + unit : text;
                if (!Duration.TryParse(whole, out TimeSpan time) || time < least || time > most)
                {
                    string bounds = string.Create(
                        CultureInfo.InvariantCulture, $"from {least.TotalSeconds}s to {most.TotalSeconds}s");
                    string examples = least.TotalMinutes >= 1 ? "6h or 1d" : "500ms or 30s";
                    result.AddError($"{name} must be a time {bounds}, e.g. {examples}.");
                }

                return time;
            },
        };

    /// <summary>Parses the lowercase name of an enum member.</summary>
    /// <param name="name">The argument or option, for the error.</param>
    public static T? Choose<T>(ArgumentResult result, string name)
        where T : struct, Enum
    {
        string text = result.Tokens.Single().Value;
        string[] choices = [.. Enum.GetNames<T>().Select(static one => one.ToLowerInvariant())];
        if (choices.Contains(text))
        {
            return Enum.Parse<T>(text, ignoreCase: true);
        }

        result.AddError($"{name} must be {string.Join(", ", choices[..^1])} or {choices[^1]}, not {text}.");
        return null;
    }

    /// <summary>Rejects a combination of options and arguments.</summary>
    /// <param name="isValid">Receives a function that says whether an option or argument is specified.</param>
    public static void Require(Command command, Func<Func<Symbol, bool>, bool> isValid, string error)
        => command.Validators.Add(result =>
        {
            bool Has(Symbol symbol) => symbol switch
            {
                Option<bool> flag => result.GetValue(flag),
                Option option => result.GetResult(option) is { Implicit: false },
                _ => result.GetResult((Argument)symbol) is { Tokens.Count: > 0 },
            };

            if (!isValid(Has))
            {
                result.AddError(error);
            }
        });

    private static bool TryParseId(string text, out uint id)
        => uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out id);

    /// <summary>All digits are required, because a missing one would misplace a split for good.</summary>
    private static bool TryParseHash(string text, out ulong hash)
    {
        ReadOnlySpan<char> digits = text.AsSpan(text.StartsWith("0x", StringComparison.OrdinalIgnoreCase) ? 2 : 0);
        return ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out hash)
            && hash != 0 && digits.Length == 16;
    }

    private static bool TryParseNumber(string text, out int number)
    {
        bool isName = NodeName.TryParse(text, out NodeName name) && name.Number <= Lab.LabPorts.NodesMax;
        number = isName ? (int)name.Number : 0;
        return isName;
    }

    private static T Read<T>(ArgumentResult result, Parse<T> parse, string refusal)
        => Read(result, result.Tokens.Single().Value, parse, refusal);

    private static T Read<T>(ArgumentResult result, string text, Parse<T> parse, string refusal)
    {
        if (!parse(text, out T value))
        {
            result.AddError($"{text} {refusal}.");
        }

        return value;
    }
}
