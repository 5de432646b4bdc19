using DynaCluster.Model.Errors;

namespace DynaCluster.Storage.Engines;

/// <summary>An error reported by RocksDB.</summary>
public sealed class RocksException(string message) : StoreException(message, FaultOf(message))
{
    /// <summary>RocksDB's C API returns only the text of a status. A full quota counts as a full disk.</summary>
    private static StoreFault FaultOf(string status)
    {
        bool Has(string text) => status.Contains(text, StringComparison.Ordinal);

        if (Has("No space left") || Has("quota exceeded"))
        {
            return StoreFault.DiskFull;
        }

        // At the opening of a store, RocksDB also reports a file that it may not open as corruption.
        if (Has("Permission denied") || Has("Too many open files"))
        {
            return StoreFault.Other;
        }

        return status.StartsWith("Corruption", StringComparison.Ordinal) || Has("While pread")
            || Has("No such file or directory")
                ? StoreFault.Damaged
                : StoreFault.Other;
    }
}
