using DynaCluster.Expressions;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Json;
using DynaCluster.Router.Messages;
using Google.Protobuf.Collections;

namespace DynaCluster.Router.Parameters;

/// <summary>The expressions that an operation takes.</summary>
[Flags]
internal enum ExpressionKinds
{
    None = 0,
    Update = 1,
    Condition = 2,
    Filter = 4,
    KeyCondition = 8,
    Projection = 16,

    /// <summary>SearchConditionExpression, which is stored as the filter.</summary>
    SearchCondition = 32,
}

/// <summary>A request's expressions and their substitutions, as received.</summary>
internal struct ExpressionMembers
{
    private EncodedSlice _names;
    private EncodedSlice _values;
    private ApiError? _namesError;
    private ApiError? _valuesError;
    private bool _namesGiven;
    private bool _valuesGiven;

    /// <summary>The expression in UTF-8; null if it is absent.</summary>
    public ReadOnlyMemory<byte>? Update { get; set; }

    public ReadOnlyMemory<byte>? Condition { get; set; }

    public ReadOnlyMemory<byte>? Filter { get; set; }

    public ReadOnlyMemory<byte>? KeyCondition { get; set; }

    public ReadOnlyMemory<byte>? Projection { get; set; }

    /// <inheritdoc cref="LegacyMembers.DepthError"/>
    public readonly ApiError? DepthError => _valuesError is { IsOfDepth: true } ? _valuesError : null;

    private readonly bool Any => UsesValues || Projection is not null;

    private readonly bool UsesValues
        => Update is not null || Condition is not null || Filter is not null || KeyCondition is not null;

    /// <summary>The names of the request's expressions, separated by ", ".</summary>
    public readonly string Present
    {
        get
        {
            string all = (Update is null ? "" : "UpdateExpression, ")
                + (Condition is null ? "" : "ConditionExpression, ")
                + (Projection is null ? "" : "ProjectionExpression, ")
                + (Filter is null ? "" : "FilterExpression, ")
                + (KeyCondition is null ? "" : "KeyConditionExpression, ");
            return all.TrimEnd(',', ' ');
        }
    }

    /// <summary>
    /// Reads the current JSON member if it belongs to an operation with these kinds of expressions.
    /// </summary>
    public bool TryRead(ref RequestJson json, ItemWriter scratch, ExpressionKinds kinds)
    {
        if (json.Is("ExpressionAttributeNames"u8))
        {
            ReadNames(ref json, scratch);
        }
        else if (json.Is("ExpressionAttributeValues"u8) && (kinds & ~ExpressionKinds.Projection) != 0)
        {
            ReadValues(ref json, scratch);
        }
        else if (json.Is("ConditionExpression"u8) && kinds.HasFlag(ExpressionKinds.Condition))
        {
            Condition = json.ReadUtf8();
        }
        else if (json.Is("UpdateExpression"u8) && kinds.HasFlag(ExpressionKinds.Update))
        {
            Update = json.ReadUtf8();
        }
        else if (json.Is("FilterExpression"u8) && kinds.HasFlag(ExpressionKinds.Filter))
        {
            Filter = json.ReadUtf8();
        }
        else if (json.Is("SearchConditionExpression"u8) && kinds.HasFlag(ExpressionKinds.SearchCondition))
        {
            Filter = json.ReadUtf8();
        }
        else if (json.Is("KeyConditionExpression"u8) && kinds.HasFlag(ExpressionKinds.KeyCondition))
        {
            KeyCondition = json.ReadUtf8();
        }
        else if (json.Is("ProjectionExpression"u8) && kinds.HasFlag(ExpressionKinds.Projection))
        {
            Projection = json.ReadUtf8();
        }
        else
        {
            return false;
        }

        return true;
    }

    /// <summary>The length of the longest attribute name in ExpressionAttributeNames, in bytes.</summary>
    public readonly int LongestName(ItemWriter scratch)
    {
        int longest = 0;
        if (_names.Exists)
        {
            foreach (MapEntry name in new MapView(_names.MemoryIn(scratch).Span))
            {
                longest = Math.Max(longest, name.Value.Bytes.Length);
            }
        }

        return longest;
    }

    /// <summary>ExpressionAttributeValues; default if the request has none, or invalid ones.</summary>
    public readonly MapView Values(ItemWriter scratch)
        => _values.Exists && _valuesError is null ? new MapView(_values.MemoryIn(scratch).Span) : default;

    /// <summary>Rejects substitutions if the request has no expression that could use them.</summary>
    public readonly ApiError? CheckPresence(ExpressionKinds kinds)
    {
        if (_namesGiven && !Any)
        {
            return ApiErrors.NamesWithoutExpression;
        }

        return _valuesGiven && !UsesValues ? ApiErrors.ValuesWithoutExpression(MissingOf(kinds)) : null;
    }

    /// <summary>
    /// Returns the substitutions if they are well formed, or null if the request has no expressions. They are valid
    /// only until the next write to the scratch writer, so compile immediately.
    /// </summary>
    public readonly Outcome<Substitutions?> Substitutions(ItemWriter scratch)
    {
        if ((_namesError ?? _valuesError) is { } error)
        {
            return error;
        }

        if (!Any)
        {
            return (Substitutions?)null;
        }

        var substitutions = new Substitutions(
            _names.Exists ? _names.MemoryIn(scratch) : default,
            _values.Exists ? _values.MemoryIn(scratch) : default);
        return substitutions.CheckKeys() is { } wrong ? wrong : substitutions;
    }

    /// <summary>Reads the substitutions of a gRPC message. Empty maps are treated as absent.</summary>
    public void Read(MapField<string, string> names, MapField<string, AttributeValue>? values, ItemWriter scratch)
    {
        if (names.Count > 0)
        {
            _namesGiven = true;
            int start = scratch.Length;
            ItemMessageReader.ReadExpressionNames(names, scratch);
            _names = new EncodedSlice(start, scratch.Length - start);
        }

        if (values is { Count: > 0 })
        {
            _valuesGiven = true;
            int start = scratch.Length;
            _valuesError = ItemMessageReader.ReadExpressionValues(values, scratch);
            _values = new EncodedSlice(start, scratch.Length - start);
        }
    }

    /// <summary>Sets substitutions that are already encoded and valid.</summary>
    public void Substitute(EncodedSlice names, EncodedSlice values)
        => (_names, _namesGiven, _values, _valuesGiven) = (names, names.Exists, values, values.Exists);

    /// <summary>Adds the expressions to a digest of the request. Names and values are sorted, so their order in the
    /// request does not matter.</summary>
    public readonly void AddTo(RequestDigest digest, ItemWriter scratch)
    {
        digest.Add(Update.GetValueOrDefault().Span);
        digest.Add(Condition.GetValueOrDefault().Span);
        digest.Add(_names.Exists ? _names.MemoryIn(scratch).Span : default);
        digest.Add(_values.Exists ? _values.MemoryIn(scratch).Span : default);
    }

    private static string MissingOf(ExpressionKinds kinds) => (kinds & ~ExpressionKinds.Projection) switch
    {
        ExpressionKinds.Update | ExpressionKinds.Condition => "UpdateExpression and ConditionExpression are null",
        ExpressionKinds.Filter | ExpressionKinds.KeyCondition
            => "FilterExpression and KeyConditionExpression are null",
        ExpressionKinds.Filter => "FilterExpression is null",
        ExpressionKinds.SearchCondition => "SearchConditionExpression is null",
        _ => "ConditionExpression is null",
    };

    private void ReadNames(ref RequestJson json, ItemWriter scratch)
    {
        _namesGiven = true;
        int start = scratch.Length;
        _namesError = ItemJsonReader.ReadExpressionNames(ref json.Reader, scratch);
        _names = new EncodedSlice(start, scratch.Length - start);
    }

    private void ReadValues(ref RequestJson json, ItemWriter scratch)
    {
        _valuesGiven = true;
        int start = scratch.Length;
        _valuesError = ItemJsonReader.ReadExpressionValues(ref json.Reader, scratch);
        _values = new EncodedSlice(start, scratch.Length - start);
    }
}
