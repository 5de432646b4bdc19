using System.Text;

namespace DynaCluster.Model.Tables;

public enum VectorDistance
{
    Cosine = 1,
    Euclidean = 2,
    DotProduct = 3,
}

/// <summary>What makes a global index a vector index.</summary>
public sealed record VectorSchema(string Attribute, int Dimensions, VectorDistance Distance)
{
    public ReadOnlyMemory<byte> AttributeUtf8 { get; } = Encoding.UTF8.GetBytes(Attribute);

    /// <summary>Whether the index's partition key is a HASH attribute of its search schema, so that a search reads
    /// one of its values. Otherwise it is the table's partition key, and a search reads the whole index.</summary>
    public bool HasHash { get; init; }

    /// <summary>The INLINE_FILTER attributes.</summary>
    public IReadOnlyList<KeyAttributeSchema> Filters { get; init; } = [];
}
