using DynaCluster.Policies.Vocabulary;

namespace DynaCluster.Policies.Patterns;

/// <summary>A string of a policy, which may contain policy variables. Their values are inserted as literal text.
/// </summary>
internal sealed class Template
{
    private readonly Part[] _parts;
    private readonly Glob? _constant;

    private Template(Part[] parts)
    {
        _parts = parts;
        HasVariables = Array.Exists(parts, static part => part.Variable is not null);
        Outline = Glob.Of(
            parts.Select(static part => part.Variable is null ? (part.Text, part.IsLiteral) : ("*", false)));
        _constant = HasVariables ? null : Outline;
    }

    public bool HasVariables { get; }

    public IEnumerable<ConditionKey> Variables => _parts.Select(static part => part.Variable).OfType<ConditionKey>();

    /// <summary>The pattern with a star in place of each variable.</summary>
    public Glob Outline { get; }

    /// <exception cref="FormatException">A variable is malformed or not supported.</exception>
    public static Template Parse(string text)
    {
        List<Part> parts = [];
        int from = 0;
        while (text.IndexOf("${", from, StringComparison.Ordinal) is >= 0 and var start)
        {
            int end = text.IndexOf('}', start);
            if (end < 0)
            {
                throw new FormatException("A policy variable has no closing brace");
            }

            parts.Add(new Part(text[from..start]));
            parts.Add(VariableOf(text[(start + 2)..end]));
            from = end + 1;
        }

        return new Template([.. parts.Append(new Part(text[from..])).Where(static part => part != new Part(""))]);
    }

    /// <summary>Splits at the first colons, except those in variables.</summary>
    public Template[] SplitFields(int countMax)
    {
        List<List<Part>> fields = [[]];
        foreach (Part part in _parts)
        {
            string[] pieces = part.Variable is null ? part.Text.Split(':', countMax - fields.Count + 1) : [part.Text];
            fields[^1].Add(part with { Text = pieces[0] });
            fields.AddRange(pieces.Skip(1).Select(piece => new List<Part> { part with { Text = piece } }));
        }

        return [.. fields.Select(static field => new Template([.. field]))];
    }

    /// <returns>Null if the request has no value for a variable.</returns>
    public string? Resolve(ConditionContext context)
    {
        string? text = "";
        foreach (Part part in _parts)
        {
            text = text is not null && part.Resolve(context) is { } next ? text + next : null;
        }

        return text;
    }

    /// <summary>Treats the template as a pattern. If a variable has no value, it matches nothing.</summary>
    public bool Matches(ReadOnlySpan<char> text, ConditionContext context)
    {
        if (_constant is not null)
        {
            return _constant.Matches(text);
        }

        (string Text, bool IsLiteral)[] pieces = new (string, bool)[_parts.Length];
        for (int i = 0; i < pieces.Length; i++)
        {
            if (_parts[i].Resolve(context) is not { } piece)
            {
                return false;
            }

            pieces[i] = (piece, _parts[i].IsLiteral);
        }

        return Glob.Of(pieces).Matches(text);
    }

    private static Part VariableOf(string body)
    {
        if (body is "*" or "?" or "$")
        {
            return new Part(body) { IsLiteral = true };
        }

        string[] words = body.Split(',', 2, StringSplitOptions.TrimEntries);
        if (ConditionKey.Find(words[0])
            is not { IsOfItems: false, Name: not (ConditionName.TagKeys or ConditionName.ScalingNamespace) } key)
        {
            throw new FormatException(
                $"The policy variable ${{{words[0]}}} is not supported. Use ${{aws:username}}, ${{aws:userid}} or "
                + "${aws:PrincipalTag/KEY} to identify the caller");
        }

        return words switch
        {
            [_] => new Part("") { IsLiteral = true, Variable = key },
            [_, ['\'', .. var fallback, '\'']] => new Part("") { IsLiteral = true, Variable = key, Default = fallback },
            _ => throw new FormatException("The default value of a policy variable must be in single quotes"),
        };
    }

    private sealed record Part(string Text)
    {
        public bool IsLiteral { get; init; }

        public ConditionKey? Variable { get; init; }

        public string? Default { get; init; }

        public string? Resolve(ConditionContext context)
            => Variable is null ? Text : context.ValuesOf(Variable) is [var value] ? value : Default;
    }
}
