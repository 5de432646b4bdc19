using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace DynaCluster.Model.Files;

/// <summary>
/// The only place that makes DynaCluster's own files durable. .NET's flush to disk returns normally when fsync(2)
/// fails, so on Unix this class makes the system call directly. A failure throws an IOException, after which nothing
/// can be assumed stored: the kernel may have dropped the pages, and a second sync would succeed. A call interrupted by
/// a signal is retried and does not count as a failure.
/// </summary>
public static partial class DurableFile
{
    private const int OpenReadOnly = 0;
    private const int Interrupted = 4; // EINTR
    private const int FullSync = 51; // F_FULLFSYNC of macOS
    private const int NotSupported = 45; // ENOTSUP of macOS

    private static bool s_syncsNothing;

    /// <summary>For a process whose files go with it, before it writes the first one.</summary>
    public static void SyncNothing() => s_syncsNothing = true;

    /// <summary>Returns when the file's bytes and size are on stable storage.</summary>
    public static void Sync(SafeFileHandle file)
    {
        if (s_syncsNothing)
        {
            return;
        }

        if (OperatingSystem.IsWindows())
        {
            RandomAccess.FlushToDisk(file);
            return;
        }

        bool hasReference = false;
        try
        {
            file.DangerousAddRef(ref hasReference);
            int descriptor = (int)file.DangerousGetHandle();
            Check(OperatingSystem.IsLinux() ? FDataSync : SyncToDrive, descriptor, "sync a file");
        }
        finally
        {
            if (hasReference)
            {
                file.DangerousRelease();
            }
        }
    }

    /// <summary>Returns when the names in the folder are on stable storage.</summary>
    public static void SyncFolder(string folder)
    {
        if (s_syncsNothing || OperatingSystem.IsWindows())
        {
            return;
        }

        int descriptor = Check(OpenFolder, folder, $"open the directory {folder}");
        try
        {
            Check(SyncToDrive, descriptor, $"sync the directory {folder}");
        }
        finally
        {
            _ = Close(descriptor);
        }
    }

    /// <summary>Writes the whole file or, after a crash, leaves the old one. Durable when it returns.</summary>
    public static void Replace(string path, ReadOnlySpan<byte> content) => Replace(path, content, isSecret: false);

    /// <summary>The same for a file that at no moment anybody but its owner can read.</summary>
    public static void ReplaceSecret(string path, ReadOnlySpan<byte> content) => Replace(path, content, isSecret: true);

    private static void Replace(string path, ReadOnlySpan<byte> content, bool isSecret)
    {
        string folder = Path.GetDirectoryName(Path.GetFullPath(path)) ?? path;
        string fresh = path + ".new";
        FileStreamOptions options = new() { Mode = FileMode.Create, Access = FileAccess.Write, BufferSize = 0 };
        if (isSecret && !OperatingSystem.IsWindows())
        {
            File.Delete(fresh); // one that is there would keep its mode
            options.Mode = FileMode.CreateNew;
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        using (FileStream file = new(fresh, options))
        {
            file.Write(content);
            Sync(file.SafeFileHandle);
        }

        File.Move(fresh, path, overwrite: true);
        SyncFolder(folder);
    }

    /// <param name="call">Of the system: negative when it failed, with the error where P/Invoke leaves it.</param>
    internal static int Check<T>(Func<T, int> call, T argument, string attempt)
    {
        while (true)
        {
            int result = call(argument);
            if (result >= 0)
            {
                return result;
            }

            int error = Marshal.GetLastPInvokeError();
            if (error != Interrupted)
            {
                throw new IOException($"Could not {attempt}: {new Win32Exception(error).Message}", error);
            }
        }
    }

    /// <summary>With O_CLOEXEC: a child process that starts at this moment must not keep the folder open.</summary>
    private static int OpenFolder(string folder) => Open(
        folder, OpenReadOnly | (OperatingSystem.IsMacOS() ? 0x1000000 : OperatingSystem.IsLinux() ? 0x80000 : 0));

    /// <summary>On macOS fsync(2) leaves the bytes in the drive's cache, which a power loss empties. A file system that
    /// cannot say more, such as a share on the network, is taken at its fsync.</summary>
    private static int SyncToDrive(int descriptor)
    {
        if (!OperatingSystem.IsMacOS())
        {
            return FSync(descriptor);
        }

        int result = Control(descriptor, FullSync);
        return result < 0 && Marshal.GetLastPInvokeError() == NotSupported ? FSync(descriptor) : result;
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int FSync(int descriptor);

    /// <summary>The command takes no argument: those that do are passed in another way there.</summary>
    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(int descriptor, int command);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int FDataSync(int descriptor);
}
