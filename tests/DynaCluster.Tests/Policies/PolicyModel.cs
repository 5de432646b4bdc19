using System.Globalization;
using System.Text.RegularExpressions;

namespace DynaCluster.Tests.Policies;

/// <summary>IAM's documented evaluation rules, written for clarity. It shares no code with the evaluator.</summary>
internal sealed class PolicyModel(PolicyScenario request)
{
    private const char AnyText = '\u0001';
    private const char AnyCharacter = '\u0002';

    /// <returns>Allow, Deny, or the kind of policy that fails to allow the request.</returns>
    public string Decide()
    {
        ModelStatement[] Naming(params string[] arns)
            => [.. request.OfResource.Where(one => one.Principals.Any(arns.Contains))];
        bool Allows(ModelStatement[] policy) => policy.Any(one => !one.IsDenial && Applies(one));
        ModelStatement[] forCaller = Naming("*", request.Caller);
        ModelStatement[] forRole = request.Caller == PolicyScenario.Session ? Naming(PolicyScenario.Role) : [];
        ModelStatement[] all =
        [
            .. request.Identity, .. request.Boundary, .. request.OfSession, .. forCaller, .. forRole,
            .. Naming(PolicyScenario.Root),
        ];
        return all.Any(one => one.IsDenial && Applies(one)) ? "Deny"
            : request.Caller == PolicyScenario.Root || Allows(forCaller) ? "Allow"
            : !Allows(request.Identity) && !Allows(forRole) ? "Identity"
            : request.Boundary.Length > 0 && !Allows(request.Boundary) ? "Boundary"
            : request.OfSession.Length > 0 && !Allows(request.OfSession) ? "Session"
            : "Allow";
    }

    private static bool Like(ReadOnlySpan<char> pattern, ReadOnlySpan<char> text) => pattern switch
    {
        [] => text.IsEmpty,
        [AnyText, .. var rest] => Like(rest, text) || (!text.IsEmpty && Like(pattern, text[1..])),
        [var first, .. var rest]
            => !text.IsEmpty && (first == AnyCharacter || first == text[0]) && Like(rest, text[1..]),
    };

    private static string Wild(string text) => text.Replace('*', AnyText).Replace('?', AnyCharacter);

    private static decimal? Number(string text)
        => decimal.TryParse(text, CultureInfo.InvariantCulture, out decimal number) ? number : null;

    private bool Applies(ModelStatement statement)
        => statement.Actions.Any(one => Like(Wild(one.ToUpperInvariant()), request.Action.ToUpperInvariant()))
                != statement.IsNotAction
            && statement.Resources.Any(one => one == "*" || ArnLike(one, request.Resource)) != statement.IsNotResource
            && statement.Conditions.All(one => Holds(one, statement.IsDenial));

    private bool ArnLike(string pattern, string arn) => Insert(Wild(pattern)) is { } resolved
        && resolved.Split(':', 6).Zip(arn.Split(':', 6)).All(static field => Like(field.First, field.Second));

    /// <returns>Null if a variable has neither a value nor a default.</returns>
    private string? Insert(string text)
    {
        text = Regex.Replace(text.Replace($"${{{AnyText}}}", "${*}"), @"\$\{([^,}]+)(, '(.*?)')?\}", match
            => match.Value == "${*}" ? "*"
                : request.ValuesOf(match.Groups[1].Value) is [var value] ? value
                : match.Groups[3].Success ? match.Groups[3].Value
                : "\0");
        return text.Contains('\0') ? null : text;
    }

    private bool Holds(ModelCondition condition, bool isDenial)
    {
        string[] values = request.ValuesOf(condition.Key);
        bool isNegated = condition.Operator.Contains("Not");
        string positive = condition.Operator.Replace("Not", "");
        bool Passes(string value) => condition.Values.Any(listed => Compare(positive, value, listed)) != isNegated;
        return condition.Operator == "Null" ? condition.Values.Contains(values.Length == 0 ? "true" : "false")
            : values.Length == 0 && condition.Suffix == "IfExists" ? true
            : condition.Prefix == "ForAllValues:" ? values.All(Passes)
            : condition.Prefix == "ForAnyValue:" ? values.Any(Passes)
            : values.Length == 0 ? isNegated
            : isDenial ? values.Any(Passes)
            : values.All(Passes);
    }

    private bool Compare(string name, string value, string listed) => name switch
    {
        "StringEquals" or "Bool" => value == Insert(listed),
        "StringEqualsIgnoreCase" => value.Equals(Insert(listed), StringComparison.OrdinalIgnoreCase),
        "StringLike" => Insert(Wild(listed)) is { } pattern && Like(pattern, value),
        "ArnLike" or "ArnEquals" => ArnLike(listed, value),
        "NumericEquals" => Number(value) == Number(listed),
        "NumericLessThan" => Number(value) < Number(listed),
        "NumericLessThanEquals" => Number(value) <= Number(listed),
        "NumericGreaterThan" => Number(value) > Number(listed),
        "NumericGreaterThanEquals" => Number(value) >= Number(listed),
        _ => throw new ArgumentException($"The model has no operator {name}.", nameof(name)),
    };
}
