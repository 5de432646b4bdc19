using DynaCluster.Policies.Vocabulary;

namespace DynaCluster.Placement.Identity;

/// <summary>The values of condition keys that a request states explicitly, such as its tags.</summary>
public sealed class GivenValues : ConditionContext
{
    private readonly List<(ConditionName Name, string Tag, string Value)> _values = [];

    /// <summary>The values of aws:RequestTag and aws:TagKeys.</summary>
    public static GivenValues OfTags(IEnumerable<KeyValuePair<string, string>> tags)
    {
        GivenValues values = new();
        foreach ((string key, string value) in tags)
        {
            values.With(ConditionName.TagKeys, key).With(ConditionName.RequestTag, value, key);
        }

        return values;
    }

    /// <param name="value">Null adds nothing.</param>
    public GivenValues With(ConditionName name, string? value, string tag = "")
    {
        _values.AddRange(value is null ? [] : [(name, tag, value)]);
        return this;
    }

    public override IReadOnlyList<string> ValuesOf(ConditionKey key) =>
    [
        .. _values.Where(one => one.Name == key.Name && one.Tag.Equals(key.Tag, StringComparison.OrdinalIgnoreCase))
            .Select(static one => one.Value),
    ];
}
