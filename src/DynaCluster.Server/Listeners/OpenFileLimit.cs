using System.Runtime.InteropServices;

namespace DynaCluster.Server.Listeners;

/// <summary>How many files and sockets this process may have open. The runtime raises it to the hard limit.</summary>
internal static partial class OpenFileLimit
{
    public static long Read()
    {
        if (OperatingSystem.IsWindows())
        {
            return long.MaxValue;
        }

        const int onLinux = 7;
        const int elsewhere = 8;
        int failed = GetLimit(OperatingSystem.IsLinux() ? onLinux : elsewhere, out ResourceLimit limit);
        return failed == 0 ? (long)Math.Min(limit.Current, long.MaxValue) : long.MaxValue;
    }

    [LibraryImport("libc", EntryPoint = "getrlimit")]
    private static partial int GetLimit(int resource, out ResourceLimit limit);

    [StructLayout(LayoutKind.Sequential)]
    private struct ResourceLimit
    {
        public ulong Current;
        public ulong Granted;
    }
}
