namespace DynaCluster.Model.Errors;

/// <summary>
/// Reads the code of an error that was received or stored. Older versions send and store only a message, so this is the
/// one place that compares our own messages.
/// </summary>
public static class ErrorCodes
{
    /// <param name="number">The code that came with the message; 0 if there was none.</param>
    public static ErrorCode Of(uint number, string message) => number != 0 ? (ErrorCode)number : Translate(message);

    /// <summary>These texts are those of the older versions, and stay even if today's messages are reworded.</summary>
    private static ErrorCode Translate(ReadOnlySpan<char> message) => message switch
    {
        "The service is unavailable. Please try again shortly." => ErrorCode.NotApplied,
        "Internal server error" => ErrorCode.InternalFailure,
        "An operand in the update expression has an incorrect data type" => ErrorCode.UpdateOperandType,
        "Backups are not available: every node must run this version, without --hold-level. See `dyna status`."
            => ErrorCode.BackupsNeedUpgrade,
        "The group's journal position has moved." => ErrorCode.JournalMoved,
        "it was started without --archive" => ErrorCode.NoArchiveOption,
        "the group has too many indexes for one log entry; delete unused tables" => ErrorCode.TooManyIndexesToSplit,
        _ when message.StartsWith("One or more parameter values are not valid. ") => ErrorCode.EmptyKey,
        _ when message.StartsWith("DynamoDB table or index does not exist: ") => ErrorCode.ScaledResourceMissing,
        _ when message.StartsWith("There is no other region named ") => ErrorCode.RegionNotFound,
        _ when message.StartsWith("The archive gives other items than the table has") => ErrorCode.ArchiveItemsDiffer,
        _ when message.StartsWith("User: ") && message.IndexOf(" is not authorized to perform: ") > 0
            => ErrorCode.NotAuthorized,
        _ => ErrorCode.None,
    };
}
