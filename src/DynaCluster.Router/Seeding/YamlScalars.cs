using System.Buffers.Text;
using System.Globalization;
using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace DynaCluster.Router.Seeding;

/// <summary>Gives YAML scalars their types, by the core schema of YAML 1.2 and the tag !!binary. Digits with a leading
/// zero stay text unless they have a tag, because a postal code must not lose that zero.</summary>
internal static partial class YamlScalars
{
    private const string Standard = "tag:yaml.org,2002:";

    [GeneratedRegex(@"\A(?:(-)|\+)?(?=\.?[0-9])([0-9]*)(?:\.([0-9]*))?([eE][-+]?[0-9]+)?\z")]
    private static partial Regex Decimal { get; }

    [GeneratedRegex(@"\A0(x[0-9a-fA-F]{1,16}|o[0-7]{1,21})\z")]
    private static partial Regex OtherBase { get; }

    public static SeedNode Read(Scalar scalar, SeedPosition at)
    {
        (string text, SeedNode node) = (scalar.Value, new SeedNode(at) { Scalar = scalar.Value });
        SeedException Invalid(string what) => at.Error($"The value is not {what}. Correct it, or remove its tag.");
        return (scalar.Tag.IsEmpty ? null : scalar.Tag.Value) switch
        {
            null when scalar.Style != ScalarStyle.Plain => node,
            null when text is "" or "~" or "null" or "Null" or "NULL" => new(at),
            null => BooleanOf(node)
                ?? (text.TrimStart('-', '+') is ['0', >= '0' and <= '9', ..] ? null : NumberOf(node)) ?? node,
            Standard + "null" => new(at),
            Standard + "bool" => BooleanOf(node) ?? throw Invalid("true or false"),
            Standard + "int" or Standard + "float" => NumberOf(node) ?? throw Invalid("a finite number"),
            Standard + "binary" => Base64.IsValid(text)
                ? node with { Scalar = string.Concat(text.Where(static c => !char.IsWhiteSpace(c))), IsBinary = true }
                : throw Invalid("Base64"),
            _ => node,
        };
    }

    private static SeedNode? BooleanOf(SeedNode node) => node.Scalar switch
    {
        "true" or "True" or "TRUE" => node with { Scalar = "true", Literal = "true" },
        "false" or "False" or "FALSE" => node with { Scalar = "false", Literal = "false" },
        _ => null,
    };

    private static SeedNode? NumberOf(SeedNode node)
    {
        string text = node.AsText();
        if (OtherBase.IsMatch(text))
        {
            ulong value = Convert.ToUInt64(text[2..], text[1] == 'x' ? 16 : 8);
            return node with { Literal = value.ToString(CultureInfo.InvariantCulture) };
        }

        if (Decimal.Match(text) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        string fraction = parts[3].Length > 0 ? "." + parts[3].Value : "";
        return node with { Literal = $"{parts[1]}{parts[2].Value.TrimStart('0').PadLeft(1, '0')}{fraction}{parts[4]}" };
    }
}
