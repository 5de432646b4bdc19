namespace DynaCluster.Model.Errors;

public enum StoreFault
{
    /// <summary>Any other failure, such as a failed sync. The process must end.</summary>
    Other,

    /// <summary>A file has a wrong checksum, is missing, or cannot be read from the device.</summary>
    Damaged,

    /// <summary>A file could not be written for lack of space. The log still has everything that it would hold.
    /// </summary>
    DiskFull,
}

/// <summary>A failure of one replica's store.</summary>
public class StoreException(string message, StoreFault fault) : Exception(message)
{
    public StoreFault Fault => fault;

    /// <summary>Whether the node continues, and reopens or repairs only this replica.</summary>
    public bool IsRecoverable => fault != StoreFault.Other;
}
