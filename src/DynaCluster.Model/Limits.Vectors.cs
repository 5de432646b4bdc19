namespace DynaCluster.Model;

/// <summary>Bounds of vector indexes and their searches.</summary>
public static partial class Limits
{
    public const int VectorIndexesMax = 5;

    public const int VectorDimensionsMax = 4096;

    public const int SearchResultsMax = 100;

    /// <summary>The comparisons and function calls of a SearchConditionExpression.</summary>
    public const int SearchConditionsMax = 50;

    /// <summary>The items of a search's response, as DynamoDB counts them.</summary>
    public const int SearchResponseBytesMax = 16 * 1024 * 1024;

    /// <summary>The least that a search, or a write to one vector index, is billed for.</summary>
    public const int VectorRequestBytesMin = 1024;
}
