namespace DynaCluster.Model.Errors;

/// <summary>Errors that only the group's leader can detect, because they depend on the item's current state.</summary>
public static partial class ApiErrors
{
    public static ApiError ItemTooLarge()
        => Validation("Item size has exceeded the maximum allowed size") with { IsWhole = true };

    public static ApiError ItemToUpdateTooLarge()
        => Validation("Item size to update has exceeded the maximum allowed size") with { IsWhole = true };

    /// <summary>Deletes that free space still work; the same write works again when space has returned.</summary>
    public static ApiError DiskNearlyFull() => DiskLow(
        "The disk of the storage node is nearly full. Writes that need space are rejected until disk space is freed.");

    public static ApiError DeleteFreesNothing { get; } = DiskLow(
        "The disk of the storage node is nearly full, and deleting an item that does not exist takes space in this "
        + "table. Retry when disk space has been freed.");

    public static ApiError ReserveHalfUsed(string table) => DiskLow(
        $"The disk of the storage node has used half of its reserve, and a delete in table {table} takes space in the "
        + "journal. Add disk space, delete a table, or turn off the table's point-in-time recovery.");

    public static ApiError DeleteIsStreamed(string table) => DiskLow(
        $"The disk of the storage node is nearly full, and the stream of table {table} would keep the deleted item. "
        + "Add disk space, or disable the stream to delete items. To give up its records and free their space, run "
        + $"`dyna changes discard stream {table}`.");

    public static ApiError JournalWaits(string table) => DiskLow(
        $"Disk space is low, and the changes of table {table} wait for the journal in the archive, so its writes are "
        + "rejected. Repair the archive (see `dyna backup status`) or add disk space. To give up those changes, run "
        + "`dyna changes discard journal`.");

    public static ApiError KinesisWaits(string table) => DiskLow(
        $"Disk space is low, and the changes of table {table} wait for Kinesis, so its writes are rejected. Repair the "
        + $"destination or add disk space. To give up those changes, run `dyna changes discard kinesis {table}`.");

    public static ApiError StreamKeepsChanges(string table) => DiskLow(
        $"The disk of the storage node is nearly full, and the stream of table {table} keeps its changes, so the write "
        + $"is rejected. Add disk space. To give up the stream's records, run `dyna changes discard stream {table}`.");

    public static ApiError IndexKeyTypeMismatch(string key, string index, string expected, string actual) => Validation(
        $"One or more parameter values were invalid: Type mismatch for Index Key {key} Expected: {expected} "
        + $"Actual: {actual} IndexName: {index}");

    /// <param name="type">"string" or "binary".</param>
    public static ApiError IndexKeyEmpty(string key, string index, string type) => Validation(
        ErrorCode.EmptyKey,
        "One or more parameter values are not valid. A value specified for a secondary index key is not supported. "
        + $"The AttributeValue for a key attribute cannot contain an empty {type} value. IndexName: {index}, "
        + $"IndexKey: {key}");

    public static ApiError IndexKeyTooLarge(string key, string index, int bytes, int bytesMax) => InvalidParameter(
        $"Size limit exceeded for Index Key {key} Actual Size: {bytes} bytes Max Size: {bytesMax} bytes "
        + $"IndexName: {index}");

    private static ApiError DiskLow(string message) => Unavailable(message) with { Code = ErrorCode.DiskLow };
}
