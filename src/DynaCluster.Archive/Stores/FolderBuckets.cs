using System.IO.Enumeration;
using System.Security.Cryptography;
using System.Text;
using DynaCluster.Model.Files;

namespace DynaCluster.Archive.Stores;

/// <summary>
/// Buckets that are the subdirectories of a directory. The operator creates them, and may make them symbolic links.
/// No key can leave its bucket, pass through a link within it, or lead into a private path. New files and directories
/// get the permissions that the process's umask allows, so that the operator's tools can read them.
/// </summary>
/// <param name="privatePaths">The files and directories that no request may read or write.</param>
/// <param name="space">While it is low, new files are rejected.</param>
public sealed class FolderBuckets(string root, IReadOnlyList<string> privatePaths, FreeSpace space) : IBuckets
{
    private const int NameBytesMax = 255;

    /// <summary>EROFS, which an IOException has as its HResult on Linux and macOS.</summary>
    private const int ReadOnlyFileSystem = 30;

    private readonly string _root = Path.GetFullPath(root);

    /// <summary>Links are resolved on first use, so that a node can start while a network share hangs.</summary>
    private readonly Lazy<string[]> _private = new(
        () => [.. privatePaths.Select(Path.GetFullPath).SelectMany(static path => new[] { path, TargetOf(path) })],
        LazyThreadSafetyMode.PublicationOnly);

    public bool IsLocal => true;

    public IObjectStore Open(BucketAccess bucket) => new Bucket(this, bucket.Name);

    public IBucketReader OpenReader(BucketAccess bucket) => new Bucket(this, bucket.Name);

    private static BucketException Denied(string reason)
        => new(BucketException.AccessDenied, $"Access Denied: {reason}");

    private static BucketException Inaccessible() => Denied(
        "a file is a symbolic link, is not accessible to the server, or is one of the server's private files");

    /// <summary>Each call gets a thread of its own, so that a hung network share cannot starve the thread pool.
    /// </summary>
    private static Task<T> RunAsync<T>(Func<T> call, CancellationToken token) => ReportDenialAsync(
        Task.Factory.StartNew(call, token, TaskCreationOptions.LongRunning, TaskScheduler.Default).WaitAsync(token));

    private static async Task<T> ReportDenialAsync<T>(Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (Exception denial) when (denial is UnauthorizedAccessException
            or IOException { InnerException: UnauthorizedAccessException }
            or IOException { HResult: ReadOnlyFileSystem })
        {
            throw Inaccessible();
        }
    }

    private static bool IsName(string name) => name is not ("" or "." or "..")
        && !name.AsSpan().ContainsAny('/', '\\', '\0') && Encoding.UTF8.GetByteCount(name) <= NameBytesMax;

    /// <summary>Follows the links in a full path.</summary>
    private static string TargetOf(string path)
    {
        DirectoryInfo entry = new(Path.TrimEndingDirectorySeparator(path));
        string target = entry.LinkTarget is null ? entry.FullName : entry.ResolveLinkTarget(true)!.FullName; // a link
        return Path.GetDirectoryName(target) is { } parent && target.Length > parent.Length
            ? Path.Join(TargetOf(parent), Path.GetFileName(target))
            : target;
    }

    private static string WithSeparator(string path)
        => Path.EndsInDirectorySeparator(path) ? path : path + Path.DirectorySeparatorChar;

    private static void CreateDirectory(string path)
    {
        if (!Directory.Exists(path))
        {
            string parent = Path.GetDirectoryName(path)!; // the path is below a bucket
            CreateDirectory(parent);
            _ = File.Exists(path)
                ? throw Denied("a part of the prefix is the name of a file. Use another prefix")
                : Directory.CreateDirectory(path);
            DurableFile.SyncFolder(parent);
        }
    }

    /// <returns>The bucket's directory, without links.</returns>
    private string DirectoryOf(string bucket)
        => !IsName(bucket) ? throw Denied("the bucket's name is not the name of a directory")
            : !Directory.Exists(Path.Join(_root, bucket))
                ? throw new BucketException("S3NoSuchBucket", $"The specified bucket does not exist: {bucket}")
            : TargetOf(Path.Join(_root, bucket));

    private string PathOf(string directory, string key)
    {
        string path = directory;
        foreach (string name in key.Split('/'))
        {
            if (File.Exists(Path.Join(path, ObjectStores.IdentityFile)))
            {
                throw Inaccessible(); // the archive of another node or cluster
            }

            path = IsName(name)
                ? Path.Join(path, name)
                : throw Denied("each part of a key or prefix must be a valid file name other than `.` and `..`");
            if (new FileInfo(path).LinkTarget is not null)
            {
                throw Inaccessible();
            }
        }

        return IsPrivate(path) ? throw Inaccessible() : path;
    }

    private bool IsPrivate(string path) => Array.Exists(
        _private.Value,
        own => WithSeparator(path).StartsWith(WithSeparator(own), StringComparison.OrdinalIgnoreCase));

    /// <summary>Hidden files and the contents of linked directories are not listed.</summary>
    private IReadOnlyList<BucketObject> List(string directory, string prefix, int countMax, CancellationToken token)
    {
        string start = WithSeparator(directory) + prefix.Replace('/', Path.DirectorySeparatorChar);
        FileSystemEnumerable<BucketObject> walk = new(
            directory,
            (ref entry) => new BucketObject(
                Path.GetRelativePath(directory, entry.ToFullPath()).Replace(Path.DirectorySeparatorChar, '/'),
                entry.Length,
                $"{entry.LastWriteTimeUtc.UtcTicks}"),
            new EnumerationOptions { RecurseSubdirectories = true, IgnoreInaccessible = false })
        {
            ShouldIncludePredicate = (ref entry) => !entry.IsDirectory
                && entry.ToFullPath().StartsWith(start, StringComparison.Ordinal),
            ShouldRecursePredicate = (ref entry) => !entry.Attributes.HasFlag(FileAttributes.ReparsePoint)
                && entry.ToFullPath() is var path
                && path.AsSpan().CommonPrefixLength(start) == Math.Min(path.Length, start.Length),
        };
        SortedSet<BucketObject> first = new(
            Comparer<BucketObject>.Create(static (x, y) => string.CompareOrdinal(x.Key, y.Key)));
        foreach (BucketObject file in walk)
        {
            token.ThrowIfCancellationRequested();
            PathOf(directory, file.Key);
            first.Add(file);
            _ = first.Count > countMax && first.Remove(first.Max!); // the set is not empty
        }

        // An empty result must not reveal which private files exist.
        return first.Count == 0 && IsPrivate(start) ? throw Inaccessible() : [.. first];
    }

    private bool Put(string path, ReadOnlySpan<byte> content)
    {
        if (space.IsLow)
        {
            throw new IOException("The buckets are on the data disk, which is low on space. Free some space.");
        }

        string directory = Path.GetDirectoryName(path)!; // the path is below a bucket
        CreateDirectory(directory);

        // The name is hidden, so that no import reads an incomplete file.
        string partial = Path.Join(directory, $".{RandomNumberGenerator.GetHexString(16, lowercase: true)}.partial");
        try
        {
            using (FileStream file = new(partial, FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0))
            {
                file.Write(content);
                DurableFile.Sync(file.SafeFileHandle);
            }

            File.Move(partial, path, overwrite: true);
        }
        finally
        {
            File.Delete(partial);
        }

        DurableFile.SyncFolder(directory);
        return true;
    }

    /// <summary>Checks every key, and leaves all but writing to a <see cref="FolderStore"/>.</summary>
    private sealed class Bucket(FolderBuckets owner, string name) : IObjectStore, IBucketReader
    {
        public string Location => Path.Join(owner._root, name);

        public Task PutAsync(string key, ReadOnlyMemory<byte> content, CancellationToken token)
            => RunAsync(() => owner.Put(owner.PathOf(owner.DirectoryOf(name), key), content.Span), token);

        public async Task<byte[]?> GetAsync(string key, long offset, int length, CancellationToken token)
            => await ReportDenialAsync((await CheckAsync(key, token)).GetAsync(key, offset, length, token));

        public async Task<IReadOnlyList<string>> ListAsync(string directory, CancellationToken token)
            => await ReportDenialAsync((await CheckAsync(directory, token)).ListAsync(directory, token));

        public async Task DeleteAsync(string key, CancellationToken token)
            => await (await CheckAsync(key, token)).DeleteAsync(key, token);

        public Task<IReadOnlyList<BucketObject>> ListAsync(string prefix, int countMax, CancellationToken token)
            => RunAsync(() => owner.List(owner.DirectoryOf(name), prefix, countMax, token), token);

        /// <summary>The version is taken after the read, so it also shows a change during the read.</summary>
        public async Task<ObjectRange?> ReadAsync(string key, long offset, int length, CancellationToken token)
            => await GetAsync(key, offset, length, token) is not { } bytes ? null : await RunAsync(
                () => new FileInfo(owner.PathOf(owner.DirectoryOf(name), key)) is { Exists: true } file
                    ? new ObjectRange(bytes, file.Length, $"{file.LastWriteTimeUtc.Ticks}")
                    : null,
                token);

        public Task<ObjectChecksum?> FindChecksumAsync(string key, CancellationToken token)
            => Task.FromResult<ObjectChecksum?>(null);

        private Task<FolderStore> CheckAsync(string key, CancellationToken token) => RunAsync(
            () =>
            {
                string directory = owner.DirectoryOf(name);
                return owner.IsPrivate(key.Length == 0 ? directory : owner.PathOf(directory, key))
                    ? throw Inaccessible()
                    : new FolderStore(directory, FreeSpace.Unlimited);
            },
            token);
    }
}
