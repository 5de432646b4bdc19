using System.IO.Enumeration;
using System.Security.Cryptography;
using DynaCluster.Model.Files;
using Microsoft.Win32.SafeHandles;

namespace DynaCluster.Archive.Stores;

/// <summary>
/// A store in a local or shared directory. Files and new directories are accessible only to the server's user. Every
/// call blocks a thread of its own, so that a hung network share cannot starve the thread pool.
/// </summary>
/// <param name="space">Protects a disk that also holds data: while it is low, most new files are rejected.</param>
public sealed class FolderStore(string root, FreeSpace space) : IObjectStore
{
    private const UnixFileMode FileAccessMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public string Location => root;

    public Task PutAsync(string key, ReadOnlyMemory<byte> content, CancellationToken token)
        => RunAsync(() => Put(key, content.Span), token);

    public Task<byte[]?> GetAsync(string key, long offset, int length, CancellationToken token)
        => RunAsync(() => Get(PathOf(key), offset, length), token);

    public Task<IReadOnlyList<string>> ListAsync(string directory, CancellationToken token)
        => ListAfterAsync(directory, "", token);

    public Task<IReadOnlyList<string>> ListAfterAsync(string directory, string after, CancellationToken token)
        => RunAsync(() => List(directory.Length == 0 ? root : PathOf(directory), after), token);

    public Task DeleteAsync(string key, CancellationToken token) => RunAsync(() => Delete(key), token);

    private static async Task<T> RunAsync<T>(Func<T> call, CancellationToken token)
    {
        try
        {
            return await Task.Factory.StartNew(call, token, TaskCreationOptions.LongRunning, TaskScheduler.Default)
                .WaitAsync(token);
        }
        catch (UnauthorizedAccessException denied)
        {
            throw new IOException(denied.Message, denied);
        }
    }

    private static byte[]? Get(string path, long offset, int length)
    {
        try
        {
            using SafeFileHandle file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            using FileStream stream = new(file, FileAccess.Read, bufferSize: 0) { Position = offset };
            byte[] content = GC.AllocateUninitializedArray<byte>((int)Math.Clamp(stream.Length - offset, 0, length));
            stream.ReadExactly(content);
            return content;
        }
        catch (IOException missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    private static IReadOnlyList<string> List(string path, string after)
    {
        try
        {
            FileSystemEnumerable<string> names = new(
                path,
                static (ref entry) => entry.IsDirectory ? $"{entry.FileName}/" : entry.FileName.ToString(),
                new EnumerationOptions { AttributesToSkip = 0, IgnoreInaccessible = false })
            {
                ShouldIncludePredicate = (ref entry)
                    => entry.IsDirectory || entry.FileName.SequenceCompareTo(after) > 0,
            };
            return [.. names.Where(name => string.CompareOrdinal(name, after) > 0).Order(StringComparer.Ordinal)];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    private static void CreateDirectory(string path)
    {
        if (Directory.Exists(path) || Path.GetDirectoryName(path) is not { } parent)
        {
            return;
        }

        CreateDirectory(parent);
        _ = OperatingSystem.IsWindows()
            ? Directory.CreateDirectory(path)
            : Directory.CreateDirectory(path, FileAccessMode | UnixFileMode.UserExecute);
        DurableFile.SyncFolder(parent);
    }

    /// <summary>A journal file lets the groups delete the same changes, and a table with point-in-time recovery cannot
    /// be deleted without it. It needs the cluster's catalog files and keys.</summary>
    private static bool MayUseReserve(string key)
        => key.Split('/') is [_, "keys", _] or [_, _, "catalog", _] or [_, _, "journal", ..];

    private bool Put(string key, ReadOnlySpan<byte> content)
    {
        string path = PathOf(key);
        if (MayUseReserve(key) ? space.IsCritical : space.IsLow)
        {
            throw new IOException(
                $"{root} is on the data disk, which is low on space. Free some space, or move it to another disk.");
        }

        string directory = Path.GetDirectoryName(path)!; // the path is below the root
        string partial = $"{path}.{RandomNumberGenerator.GetHexString(8, lowercase: true)}.partial";
        FileStreamOptions options = new() { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = FileAccessMode;
        }

        CreateDirectory(directory);
        try
        {
            using (FileStream file = new(partial, options))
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

    /// <summary>Also removes the directories that become empty, as a bucket would.</summary>
    private bool Delete(string key)
    {
        try
        {
            File.Delete(PathOf(key));
            for (int end = key.LastIndexOf('/'); end > 0; end = key.LastIndexOf('/', end - 1))
            {
                if (Directory.EnumerateFileSystemEntries(PathOf(key[..end])).Any())
                {
                    break;
                }

                Directory.Delete(PathOf(key[..end]));
            }
        }
        catch (DirectoryNotFoundException)
        {
            // Another node has deleted it.
        }

        return true;
    }

    private string PathOf(string key)
        => key.Split('/').Any(static part => part is "" or "." or ".." || part.AsSpan().ContainsAny('\\', '\0'))
            ? throw new ArgumentException($"The key {key} leads out of {root}.", nameof(key))
            : Path.Join(root, key);
}
