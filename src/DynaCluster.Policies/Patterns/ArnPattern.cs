using DynaCluster.Policies.Vocabulary;

namespace DynaCluster.Policies.Patterns;

/// <summary>
/// A pattern for ARNs. Each of the six fields is matched separately, and the last one may contain colons. Fields that
/// the pattern leaves out at its end match anything.
/// </summary>
internal sealed class ArnPattern(Template template)
{
    public const int FieldCount = 6;

    public Template[] Fields { get; } = template.SplitFields(FieldCount);

    /// <summary>The spelling in the policy, if the pattern is a resource.</summary>
    public string Text { get; init; } = "";

    public bool HasVariables => template.HasVariables;

    public bool Matches(ReadOnlySpan<char> arn, ConditionContext context)
    {
        if (Fields.Length == 1)
        {
            return template.Matches(arn, context); // a star, or a variable that holds a whole ARN
        }

        Span<Range> parts = stackalloc Range[FieldCount];
        int count = arn.Split(parts, ':');
        for (int i = 0; i < Fields.Length; i++)
        {
            if (i >= count || !Fields[i].Matches(arn[parts[i]], context))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Whether the pattern names resources of a service, in the region and account of an ARN.</summary>
    public bool IsOf(string service, string arn)
        => arn.Split(':') is [var start, var aws, _, var region, var account, ..]
        && Fields.Length > 2 && Fields[2].Outline.Prefix == service
        && Fields.Zip([start, aws, service, region, account]).All(static one => one.First.Outline.Matches(one.Second));

    /// <param name="shape">An ARN or *, in the notation of <see cref="Glob.MayMatch"/>.</param>
    public bool MayMatch(string shape) => Fields.Length == 1 || (shape != "*"
        && Fields.Zip(shape.Split(':', FieldCount)).All(static field => field.First.Outline.MayMatch(field.Second)));

    /// <summary>Whether the pattern can match a resource, or one below it such as an index of a table.</summary>
    public bool MayCover(string arn)
    {
        string[] parts = arn.Split(':', FieldCount);
        if (Fields.Length == 1 || !Fields.Take(FieldCount - 1).Zip(parts).All(
            static field => field.First.Outline.Matches(field.Second)))
        {
            return Fields.Length == 1;
        }

        Glob? last = Fields.ElementAtOrDefault(FieldCount - 1)?.Outline;
        return last is null || last.Matches(parts[^1])
            || last.Prefix.StartsWith(parts[^1] + "/", StringComparison.Ordinal)
            || (last.HasWildcard && parts[^1].StartsWith(last.Prefix, StringComparison.Ordinal));
    }
}
