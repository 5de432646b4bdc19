namespace DynaCluster.Protocol;

/// <summary>A GSI or a vector index. Both are stored and maintained alike, but the API keeps them apart.</summary>
public sealed partial class GlobalIndexDefinition
{
    /// <summary>The attributes that the index needs in AttributeDefinitions.</summary>
    public IEnumerable<KeyAttribute> DefinedAttributes => PartitionKey.Concat(SortKey).Concat(Vector?.Filters ?? []);
}

public sealed partial class TableDefinition
{
    /// <summary>The global indexes that the API calls global secondary indexes (hazard V4).</summary>
    public IEnumerable<GlobalIndexDefinition> Gsis => GlobalIndexes.Where(static index => index.Vector is null);

    public IEnumerable<GlobalIndexDefinition> VectorIndexes
        => GlobalIndexes.Where(static index => index.Vector is not null);
}
