using DynaCluster.Model.Log;

namespace DynaCluster.Consensus.Logs;

/// <summary>
/// The on-disk log of all groups of a node, implemented by <see cref="SegmentLogStore"/> and by a store on a simulated
/// disk. The node log's commit loop is the only writer; reads may run concurrently and see committed data.
/// </summary>
public interface ILogStore : IDisposable
{
    /// <summary>Reads all entries of a group once, and verifies every checksum and that no index is missing.</summary>
    /// <exception cref="LogStoreException">The group's log is damaged. The replica counts as lost, because a damaged
    /// log is never truncated.</exception>
    LogContents Recover(uint group);

    /// <summary>The bytes last written under the key, or null. The array belongs to the caller.</summary>
    byte[]? ReadMetadata(uint group, LogMetadataKey key);

    /// <summary>
    /// Adds the entries from <paramref name="first"/> to at most <paramref name="last"/> to the list. Their payloads
    /// total at most <paramref name="bytesMax"/>, but at least one entry is always added. The payloads belong to the
    /// caller.
    /// </summary>
    /// <exception cref="LogStoreException">An entry is missing or damaged.</exception>
    void Read(uint group, long first, long last, int bytesMax, List<LogEntry> entries);

    /// <summary>
    /// Makes the operations durable in order and atomically: a crash leaves all of them or none. After a failure, the
    /// caller must end the process, because the operating system may have dropped the data and a retry could falsely
    /// report success.
    /// </summary>
    ValueTask CommitAsync(LogBatch batch);

    /// <summary>Called periodically between two commits, so that the store can release disk space.</summary>
    void Tidy()
    {
    }

    /// <summary>Called between two commits, from time to time. Records where the log ends, so that the next start
    /// notices if the last write is damaged or missing.</summary>
    void RecordEnd()
    {
    }

    /// <summary>Deletes files that <see cref="Tidy"/> has given up. Commits continue meanwhile.</summary>
    /// <param name="toleratedBytes">Until the next call, entries are not rewritten to free space below this size.
    /// </param>
    /// <returns>Whether <see cref="Tidy"/> may have more to do.</returns>
    bool Release(long toleratedBytes, int filesMax) => false;

    /// <summary>
    /// Called between two commits. Takes one step towards encrypting every entry with the newest key.
    /// </summary>
    void Renew()
    {
    }
}
