using DynaCluster.Archive.Stores;
using DynaCluster.Files;
using DynaCluster.Files.Sources;
using DynaCluster.Model;

namespace DynaCluster.Archive.Buckets;

/// <summary>Presents the objects of a bucket as input files, which are read in ranges. Every call blocks.</summary>
/// <param name="beforeRetry">Called with a transient failure before the call is repeated; null: no retries.</param>
internal sealed class BucketFiles(
    IBuckets buckets, BucketAccess bucket, Action<Exception>? beforeRetry, CancellationToken token)
{
    /// <summary>A listing also contains empty objects, which do not count as files.</summary>
    private const int ListedMax = 2 * Limits.ImportFilesMax;

    private readonly IObjectStore _store = buckets.Open(bucket);
    private readonly Dictionary<string, long> _lengths = [];
    private readonly HashSet<string> _listedDirectories = [];

    /// <summary>Called with the key of each file before it is looked up or read. It may throw.</summary>
    public Action<string>? Check { get; init; }

    /// <summary>Selects the non-empty objects with a prefix in key order. If manifests of exports are among them, it
    /// selects the data files that the manifests list instead.</summary>
    public IReadOnlyList<InputFile> Below(string prefix)
    {
        IReadOnlyList<(string Key, long Length)> listed = List(prefix, ListedMax);
        string[] keys = [.. listed.Where(static one => one.Length > 0).Select(static one => one.Key)];
        string[] exports = [.. keys
            .Where(static key => key[DirectoryOf(key).Length..]
                is ExportFiles.FilesManifest or ExportFiles.SummaryManifest)
            .Select(DirectoryOf).Distinct()];
        string place = prefix.Length == 0 ? "the top of the bucket" : prefix;
        return keys.Length > Limits.ImportFilesMax || listed.Count == ListedMax
                ? throw new InputException($"There are more than {Limits.ImportFilesMax} files at {place}.")
            : keys.Length == 0 ? throw new InputException($"There are no files at {place}.")
            : exports.Length > 0 ? ExportFiles.Of(exports.Select(LocationOf))
            : [.. keys.Select(Find)];
    }

    /// <returns>The start of the key up to and including its last slash.</returns>
    private static string DirectoryOf(string key) => key[..(key.LastIndexOf('/') + 1)];

    private ExportLocation LocationOf(string directory)
    {
        string name = directory.Length == 0 ? "." : directory[..^1];
        return new ExportLocation(name, path => Find(path.StartsWith("../", StringComparison.Ordinal)
            ? DirectoryOf(name) + path[3..]
            : directory + path));
    }

    /// <summary>A manifest may name files outside the prefix. One listing usually finds all of them.</summary>
    private InputFile Find(string key)
    {
        Check?.Invoke(key);
        if (!_lengths.ContainsKey(key) && DirectoryOf(key).EndsWith("data/", StringComparison.Ordinal)
            && _listedDirectories.Add(DirectoryOf(key)))
        {
            List(DirectoryOf(key), ListedMax);
        }

        if (!_lengths.ContainsKey(key))
        {
            List(key, 1);
        }

        return _lengths.TryGetValue(key, out long length)
            ? new InputFile(key, null)
            {
                Stored = new StoredObject(length, () => new RangeStream(length, (at, count) => Read(key, at, count))),
            }
            : throw ExportFiles.Missing(key);
    }

    private IReadOnlyList<(string Key, long Length)> List(string prefix, int countMax)
    {
        IReadOnlyList<(string Key, long Length)> listed
            = Call(() => buckets.ListAsync(bucket, prefix, countMax, token));
        foreach ((string key, long length) in listed)
        {
            _lengths[key] = length;
        }

        return listed;
    }

    private byte[] Read(string key, long offset, int count)
        => Call(() => _store.GetAsync(key, offset, count, token)) is { } bytes && bytes.Length == count
            ? bytes
            : throw new BucketException(
                "S3InternalError", $"{key} was deleted or changed during the import. Start the import again");

    private T Call<T>(Func<Task<T>> call)
    {
        while (true)
        {
            token.ThrowIfCancellationRequested();
            try
            {
                return call().GetAwaiter().GetResult();
            }
            catch (IOException failure) when (beforeRetry is not null && BucketImports.IsTransient(buckets, failure))
            {
                beforeRetry(failure);
            }
        }
    }
}
