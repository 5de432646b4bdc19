namespace DynaCluster.Model.Errors;

/// <summary>Errors of rewinds, item histories and default protection.</summary>
public static partial class ApiErrors
{
    public static ApiError RewindFilterMisused { get; } = Validation(
        "The filter of a rewind has only a filter expression, with its names and values. Remove its other members.");

    public static ApiError DefaultProtectionOfStretch { get; } = Validation(
        "A stretch cluster has no default protection. Turn it on in the regions, which protect their replicas.");

    public static ApiError RecoveryPeriodInvalid { get; } = Validation(
        $"The recovery period must be from 1 to {Limits.RecoveryPeriodDaysMax} days.");

    public static ApiError WindowEmpty { get; } = Validation("The time of --from must be before that of --to.");

    public static ApiError RewindOfStrongTable { get; } = Validation(
        "A strongly consistent global table, or a read-only replica of one, cannot be rewound. Restore it into a new "
        + "table with `dyna backup restore`, and copy the items that you need.");

    public static ApiError RewindOfGlobalTable { get; } = Validation(
        "The table has replicas in other regions, so a rewind can win over a write that is still on its way from "
        + "there. To accept that, run the rewind with --allow-global.");

    public static ApiError RewindPartial { get; } = Validation(
        "The rewind would leave some items alone, so it could undo only a part of a transaction. Nothing was changed. "
        + "The preview lists these items. To accept that, run the rewind with --allow-partial.");

    public static ApiError RewindEnded { get; } = Validation("The rewind has ended or was cancelled.");

    public static ApiError RewindAwaitsRegions { get; } = Unavailable(
        "The writes of the other regions have not all arrived. See `dyna region status`.");

    public static ApiError RewindAwaitsLock { get; } = Unavailable(
        "A transaction has locked an item. See `dyna transaction list`.");

    public static ApiError RewindOfKeyAttribute(string name) => Validation(
        $"The attribute {name} is part of the table's key, so no write changes it. Remove it from the attributes; to "
        + "select items by their key, use the filter.");

    public static ApiError RewindAimInvalid(int attributes, int bytes, int sample) => Validation(
        $"A rewind takes at most {attributes} attribute names, none of them empty, {bytes / 1024} KiB of filter and "
        + $"names, and a sample of {sample} items. Shorten the request, or divide it into several rewinds.");

    public static ApiError RewindInUse(string table, string job) => Validation(
        $"Another rewind of {table} is running. Wait for it, or stop it with `dyna backup cancel {job}`.");

    public static ApiError JournalMissing(string table) => Validation(
        $"Table {table} has no journal, because its point-in-time recovery is off. To record changes from now on, run "
        + $"`dyna backup protect {table}`.");

    public static ApiError JournalIncomplete(string table) => Validation(
        $"The first base copy of {table} is not complete. Retry when `dyna backup status` shows restorable times.");

    /// <param name="edge">"start" or "end".</param>
    public static ApiError WindowInexact(string edge, long beforeMs, long afterMs) => Validation(
        $"The clocks of the nodes disagreed at the {edge} of the window, so a rewind could undo part of a transaction. "
        + $"Move the {edge} to one of the nearest exact times, {TimeText(beforeMs)} or {TimeText(afterMs)}.");

    public static ApiError WindowNotRecorded(long earliestMs, long latestMs) => Validation(
        $"The journal reaches from {TimeText(earliestMs)} to {TimeText(latestMs)}. Choose times in between.");
}
