using DynaCluster.Archive.Stores;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Simulation.Disks;

/// <summary>The archive that all nodes of a simulated cluster share. It can be slow, list new files late, be
/// unreachable, and look empty like a share that is not mounted.</summary>
public sealed class SimulatedArchive(SimulatedWorld world)
{
    private readonly Dictionary<string, long> _listedAt = [];

    public SortedDictionary<string, byte[]> Files { get; } = new(StringComparer.Ordinal);

    /// <summary>The longest delay before a call takes effect, and again before it returns.</summary>
    public TimeSpan DelayMax { get; set; } = TimeSpan.FromMilliseconds(1);

    /// <summary>The longest time for which listings lack a new file.</summary>
    public TimeSpan ListingLagMax { get; set; }

    public bool IsUnreachable { get; set; }

    public bool IsUnmounted { get; set; }

    /// <summary>Whether it can be read, but takes no file.</summary>
    public bool IsFull { get; set; }

    /// <summary>Is called with PUT, GET, LIST or DELETE and the key at the start of each call. It may throw.</summary>
    public Action<string, string> Called { get; set; } = static (_, _) => { };

    /// <summary>Is called like <see cref="Called"/>, and delays the call until its task completes.</summary>
    public Func<string, string, Task> Gate { get; set; } = static (_, _) => Task.CompletedTask;

    /// <summary>The attempts to write a file while the archive was not mounted.</summary>
    public int StrayWrites { get; private set; }

    /// <param name="time">The caller's clock, so that calls end with the caller's process.</param>
    public IObjectStore Open(TimeProvider time) => new Store(this, time);

    private async Task<T> CallAsync<T>(
        string verb, string key, TimeProvider time, Func<T> effect, CancellationToken token)
    {
        Called(verb, key);
        await Gate(verb, key);
        await DelayAsync(time, token);
        T result = effect();
        await DelayAsync(time, token);
        return result;
    }

    private async Task DelayAsync(TimeProvider time, CancellationToken token)
    {
        await Task.Delay(DelayMax * world.Random.NextDouble(), time, token);
        if (IsUnreachable)
        {
            throw new IOException("The archive is unreachable.");
        }
    }

    private bool Put(string key, ReadOnlyMemory<byte> content)
    {
        if (IsFull)
        {
            throw new IOException("The archive is full.");
        }

        if (IsUnmounted)
        {
            StrayWrites++;
            throw new IOException("The archive is not mounted.");
        }

        Files[key] = content.ToArray();
        _listedAt[key] = world.Now + world.Random.NextInt64(ListingLagMax.Ticks + 1);
        return true;
    }

    private byte[]? Get(string key, long offset, int length) => !IsUnmounted && Files.TryGetValue(key, out byte[]? file)
        ? file[(int)Math.Min(offset, file.Length)..(int)Math.Min(offset + length, file.Length)]
        : null;

    private IReadOnlyList<string> List(string prefix) =>
    [
        .. Files.Keys.Where(key => !IsUnmounted && key.StartsWith(prefix, StringComparison.Ordinal)
                && _listedAt.GetValueOrDefault(key) <= world.Now)
            .Select(key => key[prefix.Length..(key.IndexOf('/', prefix.Length) is >= 0 and int end ? end + 1 : ^0)])
            .Distinct(),
    ];

    private sealed class Store(SimulatedArchive archive, TimeProvider time) : IObjectStore
    {
        public string Location => "archive";

        public Task PutAsync(string key, ReadOnlyMemory<byte> content, CancellationToken token)
            => archive.CallAsync("PUT", key, time, () => archive.Put(key, content), token);

        public Task<byte[]?> GetAsync(string key, long offset, int length, CancellationToken token)
            => archive.CallAsync("GET", key, time, () => archive.Get(key, offset, length), token);

        public Task<IReadOnlyList<string>> ListAsync(string directory, CancellationToken token)
            => archive.CallAsync(
                "LIST", directory, time, () => archive.List(directory.Length == 0 ? "" : directory + "/"), token);

        public Task DeleteAsync(string key, CancellationToken token)
            => archive.CallAsync("DELETE", key, time, () => !archive.IsUnmounted && archive.Files.Remove(key), token);
    }
}
