namespace DynaCluster.Storage.Rows;

internal enum RowKind
{
    /// <summary>The stored value of one item, or nothing if the store has no such item.</summary>
    Item,

    /// <summary>All items of a range within one partition key, as <see cref="RangeRows"/>.</summary>
    ItemRange,

    /// <summary>The same for the entries of an LSI or a GSI.</summary>
    IndexRange,
}

/// <summary>What a block of the <see cref="RowCache"/> is found by. Several ranges can have the same name.</summary>
/// <param name="owner">Identifies a group's state since it was opened, or since it last deleted a range.</param>
/// <param name="key">An item's key, or the prefix that all keys of a partition key's ranges have.</param>
internal readonly ref struct RowName(long owner, RowKind kind, ReadOnlySpan<byte> key, ulong hash)
{
    public long Owner { get; } = owner;

    public RowKind Kind { get; } = kind;

    public ReadOnlySpan<byte> Key { get; } = key;

    public ulong Hash { get; } = hash;
}
