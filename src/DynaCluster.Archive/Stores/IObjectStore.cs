namespace DynaCluster.Archive.Stores;

/// <summary>
/// A directory or a bucket prefix that holds an archive or exports. Keys are relative paths with slashes. Every method
/// throws <see cref="IOException"/> if the store fails, and may then be retried. Thread-safe.
/// </summary>
public interface IObjectStore
{
    /// <summary>The path or URL for messages, without credentials.</summary>
    string Location { get; }

    /// <summary>Stores the whole file or nothing. The file is durable when the task completes.</summary>
    /// <param name="content">Is not used after the task completes, unless the call was canceled.</param>
    Task PutAsync(string key, ReadOnlyMemory<byte> content, CancellationToken token);

    /// <summary>Reads a file from an offset. The result is shorter than the length if the file ends earlier.</summary>
    /// <returns>Null if the file does not exist.</returns>
    Task<byte[]?> GetAsync(string key, long offset, int length, CancellationToken token);

    /// <summary>Lists the direct children of a directory in ordinal order. The names of subdirectories end with a
    /// slash. A file that was just stored may be missing.</summary>
    /// <param name="directory">Without a trailing slash; empty for the root.</param>
    Task<IReadOnlyList<string>> ListAsync(string directory, CancellationToken token);

    /// <summary>Lists the children whose names are above a name. S3 does not transfer the others.</summary>
    async Task<IReadOnlyList<string>> ListAfterAsync(string directory, string after, CancellationToken token)
        => [.. (await ListAsync(directory, token)).Where(name => string.CompareOrdinal(name, after) > 0)];

    /// <summary>Does nothing if the file does not exist.</summary>
    Task DeleteAsync(string key, CancellationToken token);
}

/// <summary>Operations that work on any store.</summary>
public static class ObjectStores
{
    /// <summary>No file of an archive is larger, so a damaged length cannot exhaust memory.</summary>
    public const int FileBytesMax = 256 * 1024 * 1024;

    /// <summary>The file that marks a directory as the root of an archive.</summary>
    public const string IdentityFile = "dynacluster.archive";

    /// <summary>With a cluster's id, the directory of the files that retire that cluster.</summary>
    public const string RetirementsPrefix = "retired.";

    /// <summary>Whether a file concerns several clusters, which need not share a master key.</summary>
    public static bool IsNeverEncrypted(string key)
        => key == IdentityFile || key.StartsWith(RetirementsPrefix, StringComparison.Ordinal);

    /// <returns>Null if the file does not exist.</returns>
    public static Task<byte[]?> GetAsync(this IObjectStore store, string key, CancellationToken token)
        => store.GetAsync(key, 0, FileBytesMax, token);

    /// <summary>Lists the subdirectories of a directory, without their trailing slashes.</summary>
    public static async Task<string[]> ListDirectoriesAsync(
        this IObjectStore store, string directory, CancellationToken token)
        => [.. (await store.ListAsync(directory, token)).Where(IsDirectory).Select(static name => name[..^1])];

    /// <summary>Lists the paths of all files below a directory.</summary>
    public static async Task<List<string>> ListAllAsync(
        this IObjectStore store, string directory, CancellationToken token)
    {
        List<string> files = [];
        foreach (string name in await store.ListAsync(directory, token))
        {
            string path = directory.Length == 0 ? name : $"{directory}/{name}";
            files.AddRange(IsDirectory(name) ? await store.ListAllAsync(path[..^1], token) : [path]);
        }

        return files;
    }

    private static bool IsDirectory(string name) => name.EndsWith('/');
}
