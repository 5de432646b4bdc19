using System.Text;
using DynaCluster.Expressions;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Numbers;
using DynaCluster.Model.Tables;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;
using DynaCluster.Router.Metering;
using Google.Protobuf;

namespace DynaCluster.Router.Requests;

/// <summary>
/// What a validated request does with the items of one table or index: its action, keys and attributes. It is derived
/// from the messages that will be sent to the groups, so it cannot differ from what is executed.
/// </summary>
/// <param name="collect">Adds the attribute names. It runs only if a policy condition needs them.</param>
internal sealed class ItemUse(PolicyAction action, TableSchema table, Action<List<string>> collect) : ConditionContext
{
    private List<string>? _attributes;

    /// <summary>The action of the item operation, even if a PartiQL statement runs it.</summary>
    public PolicyAction Action => action;

    public TableSchema Table => table;

    public string? Index { get; init; }

    public IReadOnlyList<string> LeadingKeys { get; init; } = [];

    /// <summary>The values of the other attributes of an index's partition key.</summary>
    public IReadOnlyList<string> FurtherKeys { get; init; } = [];

    /// <summary>Unspecified for a write.</summary>
    public RangeSelect Select { get; init; }

    /// <summary>Null for a read.</summary>
    public ReturnedImage? Returned { get; set; }

    public bool ReturnsOldItemOnFailure { get; init; }

    public CapacityMode Capacity { get; init; }

    public bool IsOfStatement { get; set; }

    public static ItemUse OfReads(
        PolicyAction action, TableSchema table, IEnumerable<ReadOnlyMemory<byte>> keys, ByteString projection,
        CapacityMode capacity)
        => new(action, table, names => AddKeyNames(table, names, projection))
        {
            LeadingKeys = [.. keys.Select(key => LeadingKeyOf(table, key.Span))],
            Select = projection.IsEmpty ? RangeSelect.All : RangeSelect.Specific,
            Capacity = capacity,
        };

    /// <param name="writes">One write, or the writes of a batch, which return nothing.</param>
    public static ItemUse OfWrites(
        PolicyAction action, TableSchema table, IReadOnlyList<WriteRequest> writes, CapacityMode capacity)
        => new(action, table, names => AddWrittenNames(writes, names))
        {
            LeadingKeys = [.. writes.Select(write => LeadingKeyOf(table, write.Key.Span))],
            Returned = writes is [var only] ? only.Returned : ReturnedImage.None,
            ReturnsOldItemOnFailure = writes is [{ OldItemOnFailedCondition: true }],
            Capacity = capacity,
        };

    /// <summary>A key's value as policies see it: a number in its canonical form, and binary data in Base64.</summary>
    public static string TextOf(AttributeType type, ReadOnlySpan<byte> value)
    {
        if (type != AttributeType.Number)
        {
            return type == AttributeType.String ? Encoding.UTF8.GetString(value) : Convert.ToBase64String(value);
        }

        Span<byte> text = stackalloc byte[NumberCodec.TextLengthMax];
        return Encoding.ASCII.GetString(text[..NumberCodec.Format(value, text)]);
    }

    public override IReadOnlyList<string> ValuesOf(ConditionKey key) => key.Name switch
    {
        ConditionName.LeadingKeys => LeadingKeys,
        <= ConditionName.FourthPartitionKeyValues
            => [.. FurtherKeys.Skip(key.Name - ConditionName.SecondPartitionKeyValues).Take(1)],
        ConditionName.Attributes => _attributes ??= Collect(),
        ConditionName.Select => Select switch
        {
            RangeSelect.All => ["ALL_ATTRIBUTES"],
            RangeSelect.Projected => ["ALL_PROJECTED_ATTRIBUTES"],
            RangeSelect.Specific => ["SPECIFIC_ATTRIBUTES"],
            RangeSelect.Count => ["COUNT"],
            _ => [],
        },
        ConditionName.ReturnValues => Returned switch
        {
            null => [],
            ReturnedImage.AllOld => ["ALL_OLD"],
            ReturnedImage.AllNew => ["ALL_NEW"],
            ReturnedImage.UpdatedOld => ["UPDATED_OLD"],
            ReturnedImage.UpdatedNew => ["UPDATED_NEW"],
            _ => ["NONE"],
        },
        ConditionName.ReturnConsumedCapacity => [Capacity.ToString().ToUpperInvariant()],
        ConditionName.FullTableScan when IsOfStatement => [action == ItemActions.Scan ? "true" : "false"],
        ConditionName.ConditionCheck when IsOfStatement && action == ItemActions.ConditionCheckItem => ["true"],
        _ => [],
    };

    public static string LeadingKeyOf(TableSchema table, ReadOnlySpan<byte> storageKey)
        => TextOf(table.PartitionKey.Type, KeyCodec.PartitionValueOf(storageKey));

    private static void AddKeyNames(TableSchema table, List<string> names, ByteString projection)
    {
        names.Add(table.PartitionKey.Name);
        if (table.SortKey is { } sortKey)
        {
            names.Add(sortKey.Name);
        }

        PlanAttributes.Collect(projection.Span, names);
    }

    private static void AddWrittenNames(IReadOnlyList<WriteRequest> writes, List<string> names)
    {
        foreach (WriteRequest write in writes)
        {
            foreach (MapEntry attribute in new MapView(write.Item.Span)) // the item of a put, otherwise the key
            {
                names.Add(Encoding.UTF8.GetString(attribute.Name));
            }

            PlanAttributes.Collect(write.Update.Span, names);
            PlanAttributes.Collect(write.Condition.Span, names);
        }
    }

    private List<string> Collect()
    {
        List<string> names = [];
        collect(names);
        return names;
    }
}
