namespace DynaCluster.Storage.Engines;

/// <summary>
/// What a mutation does. The values are part of the on-disk and wire formats, so only append new ones.
/// </summary>
public enum MutationKind : byte
{
    Put = 1,
    Delete = 2,
    DeleteRange = 3,

    /// <summary>
    /// A change record. Its key is only the table id; its offset in the change log is derived from the entry's index
    /// when the entry is applied.
    /// </summary>
    PutChange = 4,
}
