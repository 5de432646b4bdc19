namespace DynaCluster.Model.Errors;

/// <summary>Reads the code of a problem that the catalog stores. Old catalogs have only its message.</summary>
public static class ErrorCodes
{
    /// <param name="number">The code that was stored with the message; 0 if there is none.</param>
    public static ErrorCode OfStored(uint number, string message) => message switch
    {
        _ when number != 0 => (ErrorCode)number,
        "it was started without --archive" => ErrorCode.NoArchiveOption,
        _ when message.StartsWith("The archive gives other items than the table has", StringComparison.Ordinal)
            => ErrorCode.ArchiveItemsDiffer,
        _ => ErrorCode.None,
    };
}
