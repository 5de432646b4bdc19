namespace DynaCluster.Model.Changes;

/// <summary>Flags that describe a change record. The values are persisted: append only.</summary>
[Flags]
public enum ChangeFlags : ushort
{
    None = 0,

    /// <summary>There was an item before the change.</summary>
    HadItem = 1,

    /// <summary>There is an item after it.</summary>
    HasItem = 2,

    /// <summary>TTL deleted the item.</summary>
    Expired = 4,

    /// <summary>No change: an item that was there before a global index was, for that index alone.</summary>
    Backfill = 8,

    /// <summary>The record's first part is the key attributes only, for neither image is in it.</summary>
    KeysOnly = 16,

    /// <summary>The first part is not the whole old image but the key attributes of the table and its
    /// indexes.</summary>
    OldKeysOnly = 32,

    /// <summary>Of an entry: the new image is the item that the entry puts right before.</summary>
    ItemFollows = 64,

    /// <summary>The write was accepted in another region: no region is sent it.</summary>
    Replicated = 128,

    /// <summary>A write that left the item as it was: for other regions alone, where its stamp counts.</summary>
    Unchanged = 256,

    /// <summary>The record belongs to the journal: it has a commit time and both images.</summary>
    Recorded = 512,

    /// <summary>Only the journal needs the old image.</summary>
    OldImageForJournal = 1024,

    /// <summary>In a log entry: the old image is left out, and each replica copies it from its own state.</summary>
    OldImageInState = 2048,
}
