using DynaCluster.Expressions;
using DynaCluster.Expressions.Legacy;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Router.Json;
using Google.Protobuf;

namespace DynaCluster.Router.Parameters;

/// <summary>
/// The legacy parameters that expressions replaced: Expected, AttributeUpdates, KeyConditions and so on. They compile
/// to the same plans. Empty ones are treated as absent, except AttributesToGet. Values are stored in the request's
/// scratch writer.
/// </summary>
internal struct LegacyMembers
{
    private LegacyConditions? _expected;
    private LegacyConditions? _keyConditions;
    private LegacyConditions? _filter;
    private LegacyUpdates? _updates;
    private List<ReadOnlyMemory<byte>>? _attributesToGet;
    private string? _conditionalOperator;

    public readonly bool HasKeyConditions => _keyConditions is not null;

    /// <summary>Whether the request lists the attributes to return.</summary>
    public readonly bool Projects => _attributesToGet is not null;

    /// <summary>Whether AttributesToGet is present but empty, which DynamoDB rejects.</summary>
    public bool GetsNothing { get; private set; }

    /// <summary>The error of a value that nests far too deep, if there is one.</summary>
    public readonly ApiError? DepthError => _expected?.DepthError ?? _updates?.DepthError;

    public readonly bool HasUpdates => _updates is not null;

    /// <summary>The name of a member that the request has, but without content; null if there is none.</summary>
    public string? EmptyMember { get; private set; }

    /// <summary>The length of the longest attribute name, in bytes.</summary>
    public readonly int LongestName => new[]
    {
        _expected?.LongestName, _keyConditions?.LongestName, _filter?.LongestName, _updates?.LongestName,
        _attributesToGet?.Max(static name => name.Length),
    }.Max() ?? 0;

    private readonly bool IsAny => _conditionalOperator == "OR";

    private readonly bool IsGiven => _expected is not null || _keyConditions is not null || _filter is not null
        || _updates is not null || Projects || _conditionalOperator is not null;

    /// <summary>Reads the current JSON member if it is a legacy parameter.</summary>
    public bool TryRead(ref RequestJson json, ItemWriter scratch)
    {
        if (json.Is("Expected"u8))
        {
            _expected = LegacyConditions.Read(ref json, scratch, "Expected");
            EmptyMember ??= _expected is null ? "Expected" : null;
        }
        else if (json.Is("KeyConditions"u8))
        {
            _keyConditions = LegacyConditions.Read(ref json, scratch, "KeyConditions");
        }
        else if (json.Is("QueryFilter"u8))
        {
            _filter = LegacyConditions.Read(ref json, scratch, "QueryFilter");
            EmptyMember ??= _filter is null ? "QueryFilter" : null;
        }
        else if (json.Is("ScanFilter"u8))
        {
            _filter = LegacyConditions.Read(ref json, scratch, "ScanFilter");
            EmptyMember ??= _filter is null ? "ScanFilter" : null;
        }
        else if (json.Is("AttributeUpdates"u8))
        {
            _updates = LegacyUpdates.Read(ref json, scratch);
            EmptyMember ??= _updates is null ? "AttributeUpdates" : null;
        }
        else if (json.Is("AttributesToGet"u8))
        {
            _attributesToGet = ReadNames(ref json);
            GetsNothing = _attributesToGet is null;
        }
        else if (json.Is("ConditionalOperator"u8))
        {
            _conditionalOperator = json.ReadString() is { Length: > 0 } word ? word : null;
        }
        else
        {
            return false;
        }

        return true;
    }

    /// <summary>Adds a violation if AttributesToGet is empty.</summary>
    public readonly void ConstrainNames(ref Constraints constraints)
    {
        const string constraint = "Member must have length greater than or equal to 1";
        if (GetsNothing)
        {
            constraints.Violated(
                "[]", "attributesToGet", constraint,
                $"Value at 'AttributesToGet' failed to satisfy constraint: {constraint}");
        }
    }

    /// <summary>Adds the violations for an empty AttributesToGet and for missing or unknown enum values.</summary>
    public readonly void Constrain(ref Constraints constraints, bool isPut = false)
    {
        ConstrainNames(ref constraints);
        _expected?.Constrain(ref constraints);
        _keyConditions?.Constrain(ref constraints);
        _filter?.Constrain(ref constraints);
        _updates?.Constrain(ref constraints);
        if (_conditionalOperator is not (null or "AND" or "OR"))
        {
            constraints.Violated(
                _conditionalOperator, "conditionalOperator", "Member must satisfy enum value set: [OR, AND]",
                isPut
                    ? "Failed to satisfy constraint: Member must satisfy enum value set: [ALL, OR]" // as DynamoDB does
                    : $"Value '{_conditionalOperator}' at 'conditionalOperator' failed to satisfy constraint: "
                        + "Member must satisfy enum value set: [AND, OR]",
                isAlone: true);
        }
    }

    /// <summary>Rejects a mix with expressions, and a ConditionalOperator with fewer than two conditions.</summary>
    public readonly ApiError? Check(in ExpressionMembers expressions)
    {
        if (!IsGiven)
        {
            return null;
        }

        string present = expressions.Present;
        if (present.Length == 0)
        {
            return _conditionalOperator is null ? null : (_expected ?? _filter)?.Count switch
            {
                null => ApiErrors.ConditionalOperatorAlone,
                1 => ApiErrors.ConditionalOperatorForOne,
                _ => null,
            };
        }

        string?[] all =
        [
            Projects ? "AttributesToGet" : null, _updates is null ? null : "AttributeUpdates", _expected?.Member,
            _filter?.Member, _conditionalOperator is null ? null : "ConditionalOperator",
            expressions.KeyCondition is null ? null : _keyConditions?.Member, // allowed with a FilterExpression
        ];
        string given = string.Join(", ", all.OfType<string>());
        return given.Length == 0 ? null : ApiErrors.MixedParameters(given, present);
    }

    /// <returns>The plan for Expected; empty if that is absent.</returns>
    public readonly Outcome<ByteString> Condition(ItemWriter scratch)
        => _expected is null ? ByteString.Empty : PlanOf(_expected.Compile(scratch, IsAny));

    /// <returns>The plan for AttributeUpdates; empty if that is absent.</returns>
    public readonly Outcome<ByteString> Update(ItemWriter scratch, TableSchema schema)
        => _updates is null ? ByteString.Empty : PlanOf(_updates.Compile(scratch, schema));

    /// <returns>The plan for AttributesToGet; empty for the whole item.</returns>
    public readonly Outcome<ByteString> Projection()
        => _attributesToGet is null ? ByteString.Empty : PlanOf(LegacyPlans.Projection(_attributesToGet));

    /// <param name="keys">Attributes that the filter may not name.</param>
    /// <param name="names">Receives the attributes that the filter names.</param>
    /// <returns>The plan for QueryFilter or ScanFilter; empty if both are absent.</returns>
    public readonly Outcome<ByteString> Filter(
        ItemWriter scratch, IReadOnlyList<KeyAttributeSchema> keys, List<string>? names)
        => _filter is null ? ByteString.Empty : PlanOf(_filter.CompileFilter(scratch, IsAny, keys, names));

    public readonly Outcome<KeySelection> KeySelection(
        ItemWriter scratch, IReadOnlyList<KeyAttributeSchema> partitionKey, IReadOnlyList<KeyAttributeSchema> sortKey)
        => _keyConditions!.CompileKeys(scratch, partitionKey, sortKey); // validated: a Query has these or an expression

    private static Outcome<ByteString> PlanOf(Outcome<byte[]> plan)
        => plan.Error is { } error ? error : UnsafeByteOperations.UnsafeWrap(plan.Value);

    private static List<ReadOnlyMemory<byte>>? ReadNames(ref RequestJson json)
    {
        List<ReadOnlyMemory<byte>> names = [];
        json.BeginList();
        while (json.NextElement())
        {
            names.Add(json.ReadUtf8().ToArray());
        }

        return names.Count == 0 ? null : names;
    }
}
