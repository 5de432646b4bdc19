namespace DynaCluster.Consensus.Logs;

public enum LogStoreFault
{
    /// <summary>Entries are missing or corrupt. The replica is lost and must rejoin with a new id.</summary>
    Damaged,

    /// <summary>A newer version wrote the log.</summary>
    NewerFormat,

    /// <summary>Another process has the directory open.</summary>
    InUse,

    /// <summary>The directory belongs to another cluster, group or replica.</summary>
    WrongIdentity,

    /// <summary>The operating system failed a read or a write.</summary>
    Device,
}

/// <summary>The log cannot be used; the message says what to do. Not retryable.</summary>
public sealed class LogStoreException : Exception
{
    private const string WhatToDo =
        " A damaged log is never truncated, because acknowledged writes could be lost. If other nodes have replicas, "
        + "move the whole data directory aside and start this node with an empty one and --join. On a single server, "
        + "restore the whole directory from a backup.";

    public LogStoreException(LogStoreFault fault, string message, Exception? cause = null)
        : base(message, cause) => Fault = fault;

    public LogStoreFault Fault { get; }

    public static LogStoreException Damaged(uint group, long index, string what)
        => new(LogStoreFault.Damaged, $"The log of group {group} is damaged at index {index}: {what}.{WhatToDo}");

    public static LogStoreException Damaged(string what, Exception? cause = null)
        => new(LogStoreFault.Damaged, $"The log is damaged: {what}.{WhatToDo}", cause);

    /// <param name="endFile">The file that shows that the log was longer.</param>
    public static LogStoreException DamagedEnd(string path, int offset, string endFile) => new(
        LogStoreFault.Damaged,
        $"The log is damaged: its last acknowledged writes, after offset {offset} of {path}, are damaged or missing."
        + $"{WhatToDo} Or, to start a single server without those writes, copy its directory and delete {endFile}.");

    public static LogStoreException NewerFormat(string what, int found, int known)
        => new(LogStoreFault.NewerFormat,
            $"The format of {what} is {found}, but this version reads only formats up to {known}. Start the version "
            + "that wrote it, or a newer one.");
}
