using System.Globalization;
using DynaCluster.Expressions.PartiQl;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol.Api;
using Google.Protobuf.Collections;
using ValueCase = DynaCluster.Protocol.Api.AttributeValue.ValueOneofCase;

namespace DynaCluster.Router.PartiQl;

/// <summary>
/// Translates a statement's conditions and updates into DynamoDB expressions, so that their semantics are implemented
/// in one place.
/// </summary>
/// <param name="names">Receives the #name placeholders.</param>
/// <param name="values">Receives the :value placeholders.</param>
internal sealed class ExpressionText(MapField<string, string> names, MapField<string, AttributeValue> values)
{
    public string Of(StatementNode node) => node switch
    {
        StatementPath path => Path(path),
        StatementValue value => Value(value.Value),
        StatementPair pair => $"{Of(pair.Left)} {pair.Sign} {Of(pair.Right)}",
        StatementBetween between => $"{Of(between.Operand)} BETWEEN {Of(between.Low)} AND {Of(between.High)}",
        StatementIn within => $"{Of(within.Operand)} IN ({string.Join(", ", within.Candidates.Select(Of))})",
        StatementNot not => $"NOT ({Of(not.Condition)})",
        StatementJunction junction => string.Join(
            junction.All ? " AND " : " OR ", junction.Conditions.Select(one => $"({Of(one)})")),
        StatementCall { Name: "set_add" or "set_delete" } call
            => throw new ApiException(ApiErrors.StatementFunction(call.Name, call.Place)),
        StatementCall call => $"{call.Name}({string.Join(", ", call.Arguments.Select(Of))})",
        _ => throw new InvalidOperationException(node.GetType().Name),
    };

    public string Name(string name)
    {
        if (name.Length == 0)
        {
            throw new ApiException(ApiErrors.StatementPathEmpty);
        }

        if (names.FirstOrDefault(one => one.Value == name) is { Key: { } known })
        {
            return known;
        }

        string placeholder = string.Create(CultureInfo.InvariantCulture, $"#n{names.Count}");
        names.Add(placeholder, name);
        return placeholder;
    }

    public string Value(AttributeValue value)
    {
        string placeholder = string.Create(CultureInfo.InvariantCulture, $":v{values.Count}");
        values.Add(placeholder, value);
        return placeholder;
    }

    public string Path(StatementPath path) => string.Concat(path.Steps.Select((step, at) => step.Name is { } name
        ? (at > 0 ? "." : "") + Name(name)
        : string.Create(CultureInfo.InvariantCulture, $"[{step.Index}]")));

    /// <summary>The sections of an UpdateExpression.</summary>
    public string Update(IEnumerable<(StatementPath Path, StatementNode? Value)> actions)
    {
        Dictionary<string, List<string>> sections = [];
        foreach ((StatementPath path, StatementNode? value) in actions)
        {
            (string section, string text) = value switch
            {
                null => ("REMOVE", Path(path)),
                StatementCall { Name: "set_add" or "set_delete" } call
                    => (call.Name == "set_add" ? "ADD" : "DELETE", $"{Path(path)} {Value(MembersOf(path, call))}"),
                _ => ("SET", $"{Path(path)} = {Of(value)}"),
            };
            if (!sections.TryGetValue(section, out List<string>? texts))
            {
                sections.Add(section, texts = []);
            }

            texts.Add(text);
        }

        return string.Join(' ', sections.Select(static one => $"{one.Key} {string.Join(", ", one.Value)}"));
    }

    private static AttributeValue MembersOf(StatementPath path, StatementCall call)
    {
        string name = call.Name.ToUpperInvariant();
        if (call.Arguments.Count != 2)
        {
            throw Refused($"{name} must have exactly two arguments at {call.Place}");
        }

        if (call.Arguments[0] is not StatementPath own || !own.Steps.SequenceEqual(path.Steps))
        {
            throw Refused($"The first argument to {name} must equal the assignment value at {call.Place}");
        }

        return call.Arguments[1] is StatementValue { Value: var set }
            && set.ValueCase is ValueCase.Ss or ValueCase.Ns or ValueCase.Bs
            ? set
            : throw Refused($"The second argument to {name} must be a value with type SET at {call.ArgumentPlace}");
    }

    private static ApiException Refused(string message) => new(ApiErrors.Validation(message));
}
