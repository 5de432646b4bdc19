using DynaCluster.Model.Items;
using DynaCluster.Router.Json;
using DynaCluster.Router.Parameters;

namespace DynaCluster.Router.Ranges;

/// <summary>A Query or Scan request as parsed from the body.</summary>
internal struct RangeReadInput
{
    public ReadOnlyMemory<byte>? TableName;
    public string? IndexName;
    public ReadOnlyMemory<byte>? Select;
    public ReadOnlyMemory<byte>? ReturnConsumedCapacity;
    public EncodedMember StartKey;
    public ExpressionMembers Expressions;
    public LegacyMembers Legacy;
    public int? Limit;
    public int? Segment;
    public int? TotalSegments;
    public bool Consistent;
    public bool Backward;

    /// <summary>The filter is a whole WHERE clause: it may name key attributes, and what an index does not hold.
    /// </summary>
    public bool IsStatement;

    /// <inheritdoc cref="RangeReadCall.ContinuesPage"/>
    public bool ContinuesPage;

    /// <inheritdoc cref="RangeReadCall.IsFreeIfEmpty"/>
    public bool IsFreeIfEmpty;

    public readonly bool Projects => Expressions.Projection is not null || Legacy.Projects;

    /// <summary>Takes the member that the reader stands on, if both operations have it.</summary>
    public bool TryReadShared(ref RequestJson json, ItemWriter scratch, ExpressionKinds expressions)
    {
        if (json.Is("TableName"u8))
        {
            TableName = json.ReadUtf8();
        }
        else if (json.Is("IndexName"u8))
        {
            IndexName = json.ReadString();
        }
        else if (json.Is("Limit"u8))
        {
            Limit = json.ReadInteger();
        }
        else if (json.Is("ConsistentRead"u8))
        {
            Consistent = json.ReadBoolean();
        }
        else if (json.Is("ExclusiveStartKey"u8))
        {
            StartKey.Read(ref json, scratch);
        }
        else if (json.Is("Select"u8))
        {
            Select = json.ReadUtf8();
        }
        else if (json.Is("ReturnConsumedCapacity"u8))
        {
            ReturnConsumedCapacity = json.ReadUtf8();
        }
        else
        {
            return Expressions.TryRead(ref json, scratch, expressions);
        }

        return true;
    }
}
