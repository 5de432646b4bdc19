namespace DynaCluster.Storage.Entries;

/// <summary>
/// What an entry does in a group's state machine. The values are part of the on-disk and wire formats, so only append
/// new ones.
/// </summary>
public enum EntryKind : byte
{
    /// <summary>
    /// Begins a leader epoch. The barrier's log index is the epoch, and is the predecessor of the epoch's first effects
    /// entry.
    /// </summary>
    Barrier = 1,

    /// <summary>
    /// Evaluated writes. These entries form a chain: each names its predecessor, and is accepted only in the order in
    /// which it was evaluated (the chain guard).
    /// </summary>
    Effects = 2,

    /// <summary>Adds a table to the group, or updates its schema to a newer version. Not part of the chain.</summary>
    SchemaChange = 3,

    /// <summary>
    /// Drops a table permanently: its keys are deleted and its id is rejected from then on. Not part of the chain.
    /// </summary>
    DropTable = 4,

    /// <summary>
    /// Narrows the group's range. It is accepted only at the log index that it names, so neither effects nor a change
    /// of voters can come between the state from which it was computed and the entry.
    /// </summary>
    Split = 5,
}

/// <summary>The schema version under which effects on a table were evaluated.</summary>
public readonly record struct TableVersion(uint Table, uint Version);

/// <summary>The header fields of every entry, other than its kind and format numbers.</summary>
/// <param name="Epoch">The leader epoch in which the entry was created; 0 for a barrier, whose epoch is its own
/// index.</param>
/// <param name="Previous">Log index of the effects entry (or barrier) that this entry was evaluated against; 0 for
/// entries outside that chain.</param>
/// <param name="CommittedAt">The leader's hybrid logical clock time for the entry, strictly increasing along the log
/// except at a reset; 0 if none.</param>
/// <param name="HighestStamp">The entry's highest version timestamp that may advance the group's clock; 0 if
/// none.</param>
public readonly record struct EntryHeader(long Epoch, long Previous, ulong CommittedAt, ulong HighestStamp)
{
    /// <summary>The entry's time is below that of its predecessor, and replaces the group's highest.</summary>
    public bool ResetsClock { get; init; }
}
