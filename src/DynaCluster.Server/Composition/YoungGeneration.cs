using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using DynaCluster.Model;

namespace DynaCluster.Server.Composition;

/// <summary>
/// Sizes the garbage collector's youngest generation by the processors, because each collection stops all of them. The
/// runtime reads that size only when the process starts, so the native server replaces its own process image once,
/// before it has opened anything. The process id and the standard streams stay the same.
/// </summary>
public static unsafe partial class YoungGeneration
{
    /// <summary>The size in the project file.</summary>
    private const long BuiltInBytes = 16 * 1024 * 1024;

    private const long BytesPerProcessor = 4 * 1024 * 1024;

    /// <summary>Collections of a larger generation pause requests for too long.</summary>
    private const long BytesMax = 64 * 1024 * 1024;
    private const string Variable = "DOTNET_GCgen0size";

    /// <param name="memoryBytes">The value of --memory. Without it, the machine may be shared.</param>
    public static long BytesFor(long? memoryBytes, int processors) => memoryBytes is { } memory
        ? Math.Clamp(
            Math.Min(processors * BytesPerProcessor, MemoryShares.Within(memory).HeapBytes / 16), BuiltInBytes,
            BytesMax)
        : BuiltInBytes;

    /// <summary>Returns only if the process continues with the size that it has.</summary>
    public static void Resize(long? memoryBytes)
    {
        long bytes = BytesFor(memoryBytes, Environment.ProcessorCount);
        if (bytes == BuiltInBytes || RuntimeFeature.IsDynamicCodeSupported || !OperatingSystem.IsLinux()
            || Environment.GetEnvironmentVariable(Variable) is not null || Environment.ProcessPath is not { } program)
        {
            return;
        }

        nint[] arguments = [.. Environment.GetCommandLineArgs().Select(Marshal.StringToCoTaskMemUTF8), 0];
        fixed (nint* first = arguments)
        {
            if (SetVariable(Variable, bytes.ToString("X", CultureInfo.InvariantCulture), overwrites: 1) == 0)
            {
                _ = Execute(program, first); // if it fails, the built-in size works too
            }
        }

        Array.ForEach(arguments, Marshal.FreeCoTaskMem);
    }

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetVariable(string name, string value, int overwrites);

    [LibraryImport("libc", EntryPoint = "execv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(string program, nint* arguments);
}
