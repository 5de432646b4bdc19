namespace DynaCluster.Archive.Stores;

/// <summary>Hides a store's latency by loading the next files while the caller works on the current one.</summary>
public static class ReadAhead
{
    private const int LoadsMax = 32;
    private const long BytesMax = 16 * 1024 * 1024;

    /// <summary>Returns the results in the order of the source. No load outlives the enumeration.</summary>
    /// <param name="bytesOf">The memory that a result takes; null if all results are small.</param>
    public static async IAsyncEnumerable<TResult> LoadAheadAsync<T, TResult>(
        this IAsyncEnumerable<T> source, Func<T, Task<TResult>> load, Func<T, long>? bytesOf = null)
    {
        Queue<(Task<TResult> Load, long Bytes)> pending = new();
        try
        {
            await foreach (T item in source)
            {
                pending.Enqueue((load(item), bytesOf?.Invoke(item) ?? 0));
                while (pending.Count == LoadsMax || pending.Sum(static one => one.Bytes) >= BytesMax)
                {
                    yield return await pending.Dequeue().Load;
                }
            }

            while (pending.Count > 0)
            {
                yield return await pending.Dequeue().Load;
            }
        }
        finally
        {
            foreach ((Task unused, _) in pending)
            {
                await unused.ConfigureAwait(
                    ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            }
        }
    }
}
