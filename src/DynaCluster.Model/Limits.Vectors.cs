namespace DynaCluster.Model;

/// <summary>Bounds of vector indexes and their searches.</summary>
public static partial class Limits
{
    public const int VectorIndexesMax = 5;

    public const int VectorDimensionsMax = 4096;

    /// <summary>The INLINE_FILTER attributes of one index.</summary>
    public const int VectorFiltersMax = 18;

    public const int SearchResultsMax = 100;

    /// <summary>The comparisons and function calls of a SearchConditionExpression.</summary>
    public const int SearchConditionsMax = 50;

    /// <summary>The items of a search's response, as DynamoDB counts them.</summary>
    public const int SearchResponseBytesMax = 16 * 1024 * 1024;

    /// <summary>The least that a search, or a write to one vector index, is billed for.</summary>
    public const int VectorRequestBytesMin = 1024;

    /// <summary>How long a vector index that UpdateTable has added shows Backfilling as false. Applications wait for
    /// DynamoDB's phases, which last minutes, and their tests must be able to see each one.</summary>
    public static readonly TimeSpan VectorAllocationTime = TimeSpan.FromSeconds(1);

    /// <summary>How long such an index is CREATING at least.</summary>
    public static readonly TimeSpan VectorCreationTime = TimeSpan.FromSeconds(7);
}
