namespace DynaCluster.Storage.Partitions;

/// <summary>The outcome of applying an entry, which is the same on every replica.</summary>
public enum ApplyVerdict
{
    /// <summary>The entry's effects are in the state.</summary>
    Accepted = 1,

    /// <summary>
    /// The entry had no effect, because its epoch or predecessor does not match the state, or because it is a split
    /// that names another index.
    /// </summary>
    SkippedChain = 2,

    /// <summary>
    /// The entry had no effect, because its schema version does not fit the group's, or because its table is dropped.
    /// </summary>
    SkippedSchema = 3,
}
