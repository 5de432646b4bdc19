using System.Collections.Concurrent;

namespace DynaCluster.Jobs.Timelines;

/// <summary>The failing calls to the archive, by area, so that a success in one directory does not hide the failures
/// in another. Thread-safe.</summary>
internal sealed class ArchiveFailures(TimeProvider time)
{
    /// <summary>A failure expires, because a node that has lost its leaderships may not write again.</summary>
    private static readonly TimeSpan s_ageMax = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<string, Failure> _areas = new();

    /// <summary>The first message of the area that has failed for the longest time; null if none fails. Messages name
    /// files, so the latest one would change the catalog with every attempt.</summary>
    public string? Oldest => _areas.IsEmpty
        ? null
        : _areas.Values.Where(IsCurrent).MinBy(static one => (one.Since, one.Message))?.Message;

    public async Task WatchAsync(string area, Task call)
    {
        try
        {
            await call;
            _areas.TryRemove(area, out _);
        }
        catch (IOException failure)
        {
            long now = time.GetTimestamp();
            _areas[area] = _areas.TryGetValue(area, out Failure? known) && IsCurrent(known)
                ? known with { At = now }
                : new Failure(failure.Message, now, now);
            throw;
        }
    }

    private bool IsCurrent(Failure failure) => time.GetElapsedTime(failure.At) < s_ageMax;

    private sealed record Failure(string Message, long Since, long At);
}
