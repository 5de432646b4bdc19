using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using DynaCluster.Protocol;
using DynaCluster.Storage.Disks;

namespace DynaCluster.Server.Inspection;

/// <summary>Finds the file system that holds a directory, on Linux.</summary>
internal static partial class Mounts
{
    private const int PathBytesMax = 4096;

    /// <summary>How the kernel writes spaces, tabs, line feeds and backslashes in a path.</summary>
    [GeneratedRegex(@"\\[0-7]{3}")]
    private static partial Regex Escape { get; }

    /// <summary>It blocks for as long as a network share hangs.</summary>
    /// <returns>Null if it is unknown.</returns>
    public static DiskInspection? Find(string directory)
    {
        if (!OperatingSystem.IsLinux() || Resolve(directory) is not { } path)
        {
            return null;
        }

        try
        {
            // Of the mounts whose directory contains the path, the deepest one applies, and of those the last.
            string[]? mount = File.ReadLines("/proc/self/mountinfo").Select(static line => line.Split(' '))
                .Where(fields => (path + "/").StartsWith(DirectoryOf(fields), StringComparison.Ordinal))
                .OrderBy(static fields => DirectoryOf(fields).Length).LastOrDefault();
            DiskSpace space = DiskSpace.Of(path);
            return mount is null ? null : new DiskInspection
            {
                Device = mount[2],
                FileSystem = mount[Array.IndexOf(mount, "-") + 1],
                TotalBytes = space.Total,
                AvailableBytes = space.Available,
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static string DirectoryOf(string[] mount) => Escape.Replace(
        mount[4], static code => char.ConvertFromUtf32(Convert.ToInt32(code.Value[1..], 8))).TrimEnd('/') + "/";

    /// <returns>The path without symbolic links, or that of its nearest parent that exists.</returns>
    private static unsafe string? Resolve(string path)
    {
        byte* resolved = stackalloc byte[PathBytesMax];
        return RealPath(path, resolved) is not null ? Marshal.PtrToStringUTF8((nint)resolved)
            : Path.GetDirectoryName(path) is { } parent ? Resolve(parent)
            : null;
    }

    [LibraryImport("libc", EntryPoint = "realpath", StringMarshalling = StringMarshalling.Utf8)]
    private static unsafe partial byte* RealPath(string path, byte* resolved);
}
