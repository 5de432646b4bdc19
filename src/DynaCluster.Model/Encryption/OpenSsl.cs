using System.Runtime.InteropServices;

namespace DynaCluster.Model.Encryption;

/// <summary>The system's OpenSSL 3 on Linux, for the few frequent calls that are much slower through .NET.</summary>
public static class OpenSsl
{
    private static readonly nint s_library =
        OperatingSystem.IsLinux() && NativeLibrary.TryLoad("libcrypto.so.3", out nint library) ? library : 0;

    /// <returns>The address of a function, or 0 if the system lacks it.</returns>
    public static nint Export(string name)
        => s_library != 0 && NativeLibrary.TryGetExport(s_library, name, out nint function) ? function : 0;
}
