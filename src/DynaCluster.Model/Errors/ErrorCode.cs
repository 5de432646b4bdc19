namespace DynaCluster.Model.Errors;

/// <summary>
/// Identifies an error or a problem that code reacts to, so that its message can be reworded. All others have
/// <see cref="None"/>. The numbers are sent between nodes and stored.
/// </summary>
public enum ErrorCode : uint
{
    None = 0,

    /// <summary>The request had no effect and is safe to retry.</summary>
    NotApplied = 1,

    /// <summary>The request may have taken effect.</summary>
    InternalFailure = 2,

    /// <summary>A group has split, so the request must be routed again.</summary>
    RangeChanged = 3,

    /// <summary>A key attribute of the table or of an index is an empty string or binary value.</summary>
    EmptyKey = 4,

    /// <summary>An item lacks a key attribute of its table, or has one of the wrong type.</summary>
    ItemKeyMismatch = 5,

    /// <summary>An attribute's name, type or set of members is malformed.</summary>
    MalformedAttribute = 6,

    InvalidNumber = 7,

    /// <summary>An expression does not compile. The message names the parameter, then a colon and the reason.</summary>
    InvalidExpression = 8,

    UpdateOperandType = 9,

    IndexNotFound = 10,

    ScaledResourceMissing = 11,

    RegionNotFound = 12,

    /// <summary>The signature has expired, or its time is in the future.</summary>
    SignatureTime = 13,

    /// <summary>The signature is for another region or service.</summary>
    SignatureScope = 14,

    /// <summary>The caller is authenticated, but its policies do not allow the action.</summary>
    NotAuthorized = 15,

    /// <summary>The oldest supported version sends it, and nothing here reacts to it.</summary>
    Reserved = 16,

    JournalMoved = 17,

    /// <summary>A base copy differs from the archive in its items, as opposed to a file being damaged.</summary>
    ArchiveItemsDiffer = 18,

    /// <summary>A node of a cluster was started without --archive.</summary>
    NoArchiveOption = 19,

    /// <summary>The only obstacle to a split that does not pass by itself.</summary>
    TooManyIndexesToSplit = 20,

    NestedTooDeep = 21,

    /// <summary>An update names a path or an attribute that the stored item does not have.</summary>
    UpdateUnfit = 22,

    InvalidTableArn = 23,

    /// <summary>The table is sealed or a mirror here. Nothing was changed. The router looks for its owner.</summary>
    NotOwner = 24,

    /// <summary>An identity, a policy or a key, or a part of one, does not exist.</summary>
    NoSuchEntity = 25,
    EntityAlreadyExists = 26,

    /// <summary>An identity or a policy is still in use.</summary>
    DeleteConflict = 27,

    /// <summary>A limit on identities, policies or keys.</summary>
    AccessLimitExceeded = 28,
    MalformedPolicyDocument = 29,

    /// <summary>A write to a table with consistent indexes needs a group that is down. Nothing was changed.</summary>
    IndexGroupDown = 30,

    /// <summary>A table will serve strongly consistent reads of its GSIs soon.</summary>
    IndexesNotConsistentYet = 31,

    /// <summary>A write was rejected for lack of disk space. Nothing was changed.</summary>
    DiskLow = 32,
}
