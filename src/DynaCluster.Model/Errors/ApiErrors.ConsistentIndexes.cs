namespace DynaCluster.Model.Errors;

/// <summary>Errors of strongly consistent reads of GSIs, and of the writes that make them possible.</summary>
public static partial class ApiErrors
{
    private const string ConsistentIndexReadText = "Consistent reads are not supported on global secondary indexes";

    public static ApiError ConsistentIndexRead { get; } = Validation(ConsistentIndexReadText);

    public static ApiError IndexesNotConsistentYet { get; } = ConsistentIndexRead with
    {
        Code = ErrorCode.IndexesNotConsistentYet,
        Message = ConsistentIndexReadText + " of this table yet: the tag dynacluster:consistent-indexes takes effect "
            + "when the indexes have all earlier changes. Retry shortly; if this lasts, run `dyna status`.",
    };

    public static ApiError IndexGroupDown { get; } = Unavailable(
        "The table has consistent indexes, and a partition group that holds index entries of the item is unavailable. "
        + "This attempt wrote nothing. Retry later; `dyna status` shows the group.") with
    {
        Code = ErrorCode.IndexGroupDown,
    };

    public static ApiError EarlierWriteUndelivered { get; } = IndexGroupDown with
    {
        Message = "The table has consistent indexes, and an earlier write of the item is stored, but has not reached "
            + "them. That may be an earlier attempt of this request; this attempt wrote nothing. Read the item or "
            + "retry later; `dyna status` shows groups that are unavailable.",
    };

    public static ApiError IndexesUnconfirmed { get; } = Internal(
        "The outcome of the write is unknown, because its index entries were not confirmed in time. Read the item, or "
        + "repeat the write if that is safe; `dyna status` shows groups that are unavailable.") with
    {
        Code = ErrorCode.InternalFailure,
    };

    public static ApiError ConsistentIndexesOfStrongTable { get; } = InvalidParameter(
        "A strongly consistent global table cannot have the tag dynacluster:consistent-indexes, because its indexes "
        + "are in other clusters than its writes. Read the table itself with ConsistentRead");

    public static ApiError ConversionWithConsistentIndexes { get; } = InvalidParameter(
        "A table with the tag dynacluster:consistent-indexes cannot become a strongly consistent global table. Remove "
        + "the tag first, and retry after a few seconds");

    public static ApiError TableTagOnStream(string tag)
        => InvalidParameter($"The tag {tag} belongs to the table. Use the table's ARN, not the stream's");
}
