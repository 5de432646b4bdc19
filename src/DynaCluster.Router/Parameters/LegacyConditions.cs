using System.Text;
using DynaCluster.Expressions;
using DynaCluster.Expressions.Legacy;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Router.Json;

namespace DynaCluster.Router.Parameters;

/// <summary>Expected, KeyConditions, QueryFilter or ScanFilter: a map from attribute name to condition.</summary>
internal sealed class LegacyConditions
{
    /// <summary>In the order in which DynamoDB's error message lists them.</summary>
    private static readonly (string Word, AttributeComparison Comparison)[] s_comparisons =
    [
        ("IN", AttributeComparison.In), ("NULL", AttributeComparison.Null), ("BETWEEN", AttributeComparison.Between),
        ("LT", AttributeComparison.Lt), ("NOT_CONTAINS", AttributeComparison.NotContains),
        ("EQ", AttributeComparison.Eq), ("GT", AttributeComparison.Gt), ("NOT_NULL", AttributeComparison.NotNull),
        ("NE", AttributeComparison.Ne), ("LE", AttributeComparison.Le),
        ("BEGINS_WITH", AttributeComparison.BeginsWith), ("GE", AttributeComparison.Ge),
        ("CONTAINS", AttributeComparison.Contains),
    ];

    private static readonly string[] s_words = [.. s_comparisons.Select(static one => one.Word)];

    /// <summary>By attribute. Of two with one name, the last one wins.</summary>
    private readonly OrderedDictionary<string, Entry> _byName = [];

    private LegacyConditions(string member) => Member = member;

    /// <summary>Name of the request's member.</summary>
    public string Member { get; }

    public int Count => Entries.Count;

    /// <inheritdoc cref="LegacyMembers.LongestName"/>
    public int LongestName => Entries.Max(static entry => entry.Name.Length);

    /// <inheritdoc cref="LegacyMembers.DepthError"/>
    public ApiError? DepthError
        => Entries.Select(static entry => entry.FindFault())
            .FirstOrDefault(static error => error is { IsOfDepth: true });

    private OrderedDictionary<string, Entry>.ValueCollection Entries => _byName.Values;

    private bool IsExpected => Member == "Expected";

    /// <returns>Null if the map is empty.</returns>
    public static LegacyConditions? Read(ref RequestJson json, ItemWriter scratch, string member)
    {
        LegacyConditions conditions = new(member);
        json.BeginObject();
        while (json.NextMember())
        {
            Entry entry = new(json.Name.ToArray());
            json.BeginStructure(conditions.IsExpected ? "ExpectedAttributeValue" : "Condition");
            while (json.NextMember())
            {
                conditions.ReadMember(ref json, scratch, entry);
            }

            conditions._byName[entry.Attribute] = entry;
        }

        return conditions.Count == 0 ? null : conditions;
    }

    public void Constrain(ref Constraints constraints)
    {
        foreach (Entry entry in Entries)
        {
            string member = char.ToLowerInvariant(Member[0]) + Member[1..];
            string path = $"{member}.{entry.Attribute}.member.comparisonOperator";
            if (!IsExpected)
            {
                constraints.Required(entry.Comparison is not null, path);
            }

            constraints.OneOf(entry.Comparison, path, s_words);
        }
    }

    public Outcome<byte[]> Compile(ItemWriter scratch, bool any) => CompileFilter(scratch, any, [], names: null);

    public Outcome<byte[]> CompileFilter(
        ItemWriter scratch, bool any, IReadOnlyList<KeyAttributeSchema> keys, List<string>? names)
    {
        Outcome<List<AttributeCondition>> conditions = Resolve(scratch);
        names?.AddRange(Entries.Select(static entry => entry.Attribute));
        return conditions.Error is { } error ? error : LegacyPlans.QueryFilter(conditions.Value, any, keys);
    }

    public Outcome<KeySelection> CompileKeys(
        ItemWriter scratch, IReadOnlyList<KeyAttributeSchema> partitionKey, IReadOnlyList<KeyAttributeSchema> sortKey)
    {
        Outcome<List<AttributeCondition>> conditions = Resolve(scratch);
        return conditions.Error is { } error
            ? error
            : LegacyPlans.KeyConditions(conditions.Value, partitionKey, sortKey);
    }

    private void ReadMember(ref RequestJson json, ItemWriter scratch, Entry entry)
    {
        if (json.Is("ComparisonOperator"u8))
        {
            entry.Comparison = json.ReadString();
        }
        else if (json.Is("AttributeValueList"u8))
        {
            entry.Values = [];
            json.BeginList();
            while (json.NextElement())
            {
                entry.Values.Add(LegacyValue.Read(ref json, scratch));
            }
        }
        else if (IsExpected && json.Is("Value"u8))
        {
            entry.Value = LegacyValue.Read(ref json, scratch);
        }
        else if (IsExpected && json.Is("Exists"u8))
        {
            entry.Exists = json.ReadBoolean();
        }
        else
        {
            json.Skip();
        }
    }

    private Outcome<List<AttributeCondition>> Resolve(ItemWriter scratch)
    {
        List<AttributeCondition> conditions = [];
        foreach (Entry entry in Entries)
        {
            if ((entry.FindFault() ?? (IsExpected ? entry.CheckExpected() : null)) is { } error)
            {
                return error;
            }

            conditions.Add(new AttributeCondition(
                entry.Name,
                entry.Comparison is { } word
                    ? Array.Find(s_comparisons, one => one.Word == word).Comparison // already validated
                    : entry.Exists == false ? AttributeComparison.Null : AttributeComparison.Eq,
                [.. entry.AllValues.Select(value => value.In(scratch))]));
        }

        return conditions;
    }

    private sealed class Entry(ReadOnlyMemory<byte> name)
    {
        public ReadOnlyMemory<byte> Name { get; } = name;

        public string Attribute { get; } = Encoding.UTF8.GetString(name.Span);

        public string? Comparison { get; set; }

        public List<LegacyValue>? Values { get; set; }

        public LegacyValue? Value { get; set; }

        public bool? Exists { get; set; }

        public IEnumerable<LegacyValue> AllValues => Values ?? (Value is { } one ? [one] : []);

        /// <summary>The error for the first invalid value, or null.</summary>
        public ApiError? FindFault() => AllValues.FirstOrDefault(static value => value.Error is not null).Error;

        /// <summary>Checks the members that exclude or require each other.</summary>
        public ApiError? CheckExpected()
        {
            if (Values is not null && Value is not null)
            {
                return ApiErrors.ExpectedTogether("Value and AttributeValueList", Attribute);
            }

            if (Comparison is not null)
            {
                bool needsValues = Comparison is not ("NULL" or "NOT_NULL") && Values is null && Value is null;
                return Exists is not null ? ApiErrors.ExpectedTogether("Exists and ComparisonOperator", Attribute)
                    : needsValues ? ApiErrors.ExpectedWithoutValues(Comparison, Attribute)
                    : null;
            }

            if (Values is not null)
            {
                return ApiErrors.ExpectedListAlone(Attribute);
            }

            return (Exists ?? true, Value is null) switch
            {
                (true, true) => ApiErrors.ExpectedWithoutValue(Exists is null ? "null" : "true", Attribute),
                (false, false) => ApiErrors.ExpectedValueOfNothing(Attribute),
                _ => null,
            };
        }
    }
}
