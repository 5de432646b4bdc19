using System.Reflection;
using System.Runtime.InteropServices;

namespace DynaCluster.Storage.Engines;

/// <summary>Finds RocksDB's library where it has another name: on systems with musl, such as Alpine.</summary>
internal static class RocksLibrary
{
    private const string MuslLibrary = "rocksdb-musl";

    private static int s_isRegistered;

    /// <summary>Call this before the first use of <see cref="RocksNative"/>.</summary>
    public static void Register()
    {
        if (Interlocked.Exchange(ref s_isRegistered, 1) == 0)
        {
            NativeLibrary.SetDllImportResolver(typeof(RocksLibrary).Assembly, Resolve);
        }
    }

    /// <returns>The library's handle, for functions outside its C API.</returns>
    /// <exception cref="DllNotFoundException">There is no library.</exception>
    public static nint Load()
        => Resolve(RocksNative.Library, typeof(RocksLibrary).Assembly, null) is var found and not 0
            ? found
            : NativeLibrary.Load(RocksNative.Library, typeof(RocksLibrary).Assembly, null);

    /// <returns>The library's handle, or 0 to use the default lookup, which throws if it finds no library.</returns>
    private static nint Resolve(string name, Assembly assembly, DllImportSearchPath? searchPath)
        => name == RocksNative.Library
            && (NativeLibrary.TryLoad(name, assembly, searchPath, out nint library)
                || NativeLibrary.TryLoad(MuslLibrary, assembly, searchPath, out library))
                ? library
                : 0;
}
