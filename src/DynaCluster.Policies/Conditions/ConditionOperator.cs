using System.Globalization;
using System.Net;
using System.Text;
using DynaCluster.Model.Numbers;
using DynaCluster.Policies.Patterns;
using DynaCluster.Policies.Vocabulary;

namespace DynaCluster.Policies.Conditions;

internal enum OperandKind
{
    String,
    Numeric,
    Date,
    Bool,
    Binary,
    IpAddress,
    Arn,
    Null,
}

/// <summary>A condition operator, such as ForAllValues:StringNotLikeIfExists.</summary>
/// <param name="Relation">What follows the type and Not, such as Like or LessThan.</param>
internal sealed record ConditionOperator(string Text, OperandKind Kind, string Relation, bool IsNegated)
{
    private const string IfExistsSuffix = "IfExists";

    private static readonly string[] s_dateFormats =
    [
        "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", "yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd", "yyyy-MM",
    ];

    public Quantifier Quantifier { get; private init; }

    public bool IfExists { get; private init; }

    /// <summary>A request passes only if it has the key with a listed value.</summary>
    public bool RequiresMatch => !IsNegated && !IfExists && Quantifier != Quantifier.ForAllValues
        && Kind != OperandKind.Null;

    /// <returns>Null if there is no such operator.</returns>
    public static ConditionOperator? Find(string text)
    {
        (Quantifier quantifier, string name) = text.Split(':') switch
        {
            [var plain] => (Quantifier.None, plain),
            [nameof(Quantifier.ForAllValues), var rest] => (Quantifier.ForAllValues, rest),
            [nameof(Quantifier.ForAnyValue), var rest] => (Quantifier.ForAnyValue, rest),
            _ => (Quantifier.None, ""),
        };
        bool ifExists = name.EndsWith(IfExistsSuffix, StringComparison.Ordinal);
        name = ifExists ? name[..^IfExistsSuffix.Length] : name;
        OperandKind? kind = name switch
        {
            "StringEquals" or "StringNotEquals" or "StringEqualsIgnoreCase" or "StringNotEqualsIgnoreCase"
                or "StringLike" or "StringNotLike" => OperandKind.String,
            "NumericEquals" or "NumericNotEquals" or "NumericLessThan" or "NumericLessThanEquals"
                or "NumericGreaterThan" or "NumericGreaterThanEquals" => OperandKind.Numeric,
            "DateEquals" or "DateNotEquals" or "DateLessThan" or "DateLessThanEquals" or "DateGreaterThan"
                or "DateGreaterThanEquals" => OperandKind.Date,
            "ArnEquals" or "ArnNotEquals" or "ArnLike" or "ArnNotLike" => OperandKind.Arn,
            "IpAddress" or "NotIpAddress" => OperandKind.IpAddress,
            "BinaryEquals" => OperandKind.Binary,
            "Bool" => OperandKind.Bool,
            "Null" when !ifExists && quantifier == Quantifier.None => OperandKind.Null,
            _ => null,
        };
        string positive = name.Replace("Not", "", StringComparison.Ordinal);
        return kind is { } known
            ? new ConditionOperator(text, known, positive[known.ToString().Length..], positive != name)
            {
                Quantifier = quantifier,
                IfExists = ifExists,
            }
            : null;
    }

    /// <summary>Whether a value of the key can have this operator's type.</summary>
    public bool Fits(ConditionKey key) => key.Name is ConditionName.Foreign or ConditionName.PrincipalTag
        or ConditionName.ResourceTag or ConditionName.RequestTag or ConditionName.Claim || Kind switch
        {
            OperandKind.IpAddress => key.Name is ConditionName.SourceIp or ConditionName.VpcSourceIp,
            OperandKind.Date
                => key.Name is ConditionName.CurrentTime or ConditionName.EpochTime or ConditionName.TokenIssueTime,
            OperandKind.Bool => key.Name is ConditionName.FullTableScan or ConditionName.ConditionCheck
                or ConditionName.SecureTransport or ConditionName.PrincipalIsAwsService or ConditionName.ViaAwsService
                or ConditionName.MultiFactorAuthPresent,
            OperandKind.Numeric => key.Name is <= ConditionName.FourthPartitionKeyValues or ConditionName.EpochTime,
            OperandKind.Binary => key.Name <= ConditionName.FourthPartitionKeyValues,
            _ => true,
        };

    /// <summary>Compiles one value of a condition.</summary>
    /// <param name="parse">Parses a value that may contain variables and wildcards.</param>
    /// <exception cref="FormatException">The value does not have the operator's type.</exception>
    public ValueTest Compile(string text, Func<string, Template> parse) => Kind switch
    {
        OperandKind.String when Relation == "Like" && parse(text) is var pattern
            => (value, context) => pattern.Matches(value, context),
        OperandKind.String => Equal(parse(text), Relation == "Equals"),
        OperandKind.Arn when text == "*" => static (_, _) => false, // as measured at AWS
        OperandKind.Arn when new ArnPattern(parse(text)) is var pattern
            => (value, context) => pattern.Matches(value, context),
        OperandKind.Numeric when NumberOf(text) is { } bound
            => (value, _) => NumberOf(value) is { } number && Accepts(number.AsSpan().SequenceCompareTo(bound)),
        OperandKind.Date when DateOf(text) is { } bound
            => (value, _) => DateOf(value) is { } date && Accepts(date.CompareTo(bound)),
        OperandKind.IpAddress when AddressRange.Parse(text) is { } range
            => (value, _) => IPAddress.TryParse(value, out IPAddress? address) && range.Contains(address),
        OperandKind.Binary when Convert.ToBase64String(Convert.FromBase64String(text)) is var bytes
            => (value, _) => value == bytes,
        OperandKind.Bool or OperandKind.Null when text.ToUpperInvariant() is "TRUE" or "FALSE"
            => (value, _) => value.Equals(text, StringComparison.OrdinalIgnoreCase),
        _ => throw new FormatException($"{Text} needs " + Kind switch
        {
            OperandKind.Numeric => "a number",
            OperandKind.Date => "a date in ISO 8601 format or in seconds since 1970",
            OperandKind.IpAddress => "an IP address or a CIDR range",
            _ => "true or false",
        }),
    };

    private static ValueTest Equal(Template template, bool isExact) => (value, context) => value.Equals(
        template.Resolve(context), isExact ? StringComparison.Ordinal : StringComparison.OrdinalIgnoreCase);

    /// <returns>Bytes that sort like the numbers, with all 38 digits.</returns>
    private static byte[]? NumberOf(string text)
    {
        Span<byte> encoded = stackalloc byte[NumberCodec.EncodedLengthMax];
        return NumberCodec.TryParse(Encoding.UTF8.GetBytes(text), encoded, out int length) == NumberFault.None
            ? encoded[..length].ToArray()
            : null;
    }

    private static DateTimeOffset? DateOf(string text)
        => uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out uint seconds)
                ? DateTimeOffset.FromUnixTimeSeconds(seconds)
            : DateTimeOffset.TryParseExact(
                text, s_dateFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal,
                out DateTimeOffset date) ? date
            : null;

    private bool Accepts(int order) => order switch
    {
        < 0 => Relation.StartsWith("LessThan", StringComparison.Ordinal),
        > 0 => Relation.StartsWith("GreaterThan", StringComparison.Ordinal),
        _ => Relation.EndsWith("Equals", StringComparison.Ordinal),
    };
}
