using DynaCluster.Archive.Formats;
using DynaCluster.Model.Quantities;

namespace DynaCluster.Server.Salvage;

/// <summary>Prints a line of progress every few seconds. Thread-safe.</summary>
internal sealed class SalvageProgress(TextWriter writer, TimeProvider time)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private long _reportedAt = time.GetTimestamp();
    private long _items;
    private long _bytes;

    public void Report(string line)
    {
        lock (_gate)
        {
            _reportedAt = time.GetTimestamp();
            writer.WriteLine(line);
        }
    }

    public void Update(Func<string> line)
    {
        lock (_gate)
        {
            if (time.GetElapsedTime(_reportedAt) >= s_interval)
            {
                Report(line());
            }
        }
    }

    /// <returns>The same item.</returns>
    public ArchiveRecord Count(ArchiveRecord item)
    {
        const int ItemsPerUpdate = 64;
        Interlocked.Add(ref _bytes, item.New.Length);
        if (Interlocked.Increment(ref _items) % ItemsPerUpdate == 0)
        {
            Update(() => FormattableString.Invariant($"Written: {_items:N0} items ({ByteSize.Describe(_bytes)})."));
        }

        return item;
    }
}
