using DynaCluster.Router.Parameters;

namespace DynaCluster.Router.Vectors;

/// <summary>A parsed SearchVectors request. Absent members are null.</summary>
internal struct SearchVectorsInput
{
    public const ExpressionKinds Kinds = ExpressionKinds.SearchCondition | ExpressionKinds.Projection;

    public ReadOnlyMemory<byte>? TableName;
    public string? IndexName;

    /// <summary>An element that is not a number is NaN. The elements beyond one more than the limit are left out.
    /// </summary>
    public List<float>? Vector;
    public int? TopK;
    public ReadOnlyMemory<byte>? ReturnConsumedCapacity;
    public ExpressionMembers Expressions;
}
