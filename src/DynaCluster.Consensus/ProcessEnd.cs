using System.Runtime.InteropServices;

namespace DynaCluster.Consensus;

/// <summary>Called when a node cannot continue safely. In production it does not return.</summary>
/// <param name="message">One line for the operator: what failed and what to do.</param>
public delegate void FatalStop(string message, Exception cause);

/// <summary>The production implementation of <see cref="FatalStop"/>.</summary>
public static partial class ProcessEnd
{
    private const int ExitCode = 70;

    /// <summary>
    /// Writes the message and the stack of its cause to stderr, and ends the process immediately, so that no running
    /// code can send another response.
    /// </summary>
    public static void Now(string message, Exception cause)
    {
        string description = Describe(message, cause);
        Report(Console.Error, description, cause);
        if (OperatingSystem.IsWindows())
        {
            Environment.FailFast(description, cause);
        }

        Exit(ExitCode); // skips exit handlers: they would wait for threads that wait for this one
    }

    /// <summary>Ends the process after a delay, unless it has exited by then. An ordinary exit waits for RocksDB's
    /// threads, which may be what hangs.</summary>
    public static void After(TimeSpan delay, int exitCode) => new Thread(() =>
    {
        Thread.Sleep(delay);
        if (OperatingSystem.IsWindows())
        {
            Environment.Exit(exitCode);
        }

        Exit(exitCode);
    })
    { IsBackground = true, Name = "exit" }.UnsafeStart();

    /// <summary>
    /// Builds the message. If memory ran out, reports that instead, because any component can fail then and the one
    /// that did is not at fault.
    /// </summary>
    internal static string Describe(string message, Exception cause)
        => (cause is OutOfMemoryException
            ? "the process ran out of memory. Give it more memory, then restart it. All acknowledged writes are on disk"
            : Model.DescriptorShares.AreExhausted(cause.Message) ? $"{message} {Model.DescriptorShares.Remedy}"
            : message) + $" ({cause.GetType().Name}: {cause.Message})";

    internal static void Report(TextWriter errors, string description, Exception cause)
    {
        errors.WriteLine($"dynacluster: {description}");
        try
        {
            errors.WriteLine(cause);
        }
        catch (OutOfMemoryException)
        {
            // The process must end even so, and the first line has the reason.
        }

        errors.Flush();
    }

    [LibraryImport("libc", EntryPoint = "_exit")]
    private static partial void Exit(int status);
}
