using DynaCluster.Consensus.Logs;
using DynaCluster.Model.Log;

namespace DynaCluster.Tests.Consensus.Logs;

/// <summary>A log store whose files do not change while a test holds <see cref="Writing"/>.</summary>
internal sealed class PausableLogStore(SegmentLogStore inner) : ILogStore
{
    public Lock Writing { get; } = new();

    public LogContents Recover(uint group) => inner.Recover(group);

    public byte[]? ReadMetadata(uint group, LogMetadataKey key) => inner.ReadMetadata(group, key);

    public void Read(uint group, long first, long last, int bytesMax, List<LogEntry> entries)
        => inner.Read(group, first, last, bytesMax, entries);

    public ValueTask CommitAsync(LogBatch batch)
    {
        lock (Writing)
        {
            return inner.CommitAsync(batch); // it completes before it returns
        }
    }

    public void Tidy()
    {
        lock (Writing)
        {
            inner.Tidy();
        }
    }

    public bool Release(long toleratedBytes, int filesMax)
    {
        lock (Writing)
        {
            return inner.Release(toleratedBytes, filesMax);
        }
    }

    public void Renew()
    {
        lock (Writing)
        {
            inner.Renew();
        }
    }

    public void Dispose() => inner.Dispose();
}
