using System.Diagnostics;
#if FAIL_POINTS
using System.Globalization;
using System.Runtime.InteropServices;
#endif

namespace DynaCluster.Consensus.Faults;

/// <summary>
/// Kills or stops the process, or pauses the thread, when a <see cref="FailPoint"/> is reached. Exists only in builds
/// with -p:Mutations=true; in other builds the compiler removes every call.
/// </summary>
internal static partial class FailPoints
{
    /// <summary>The constant that such builds define.</summary>
    public const string Condition = "FAIL_POINTS";

    [Conditional(Condition)]
    public static void Reach(FailPoint point)
    {
#if FAIL_POINTS
        foreach (Armed armed in s_armed)
        {
            if (armed.Point == point && Interlocked.Decrement(ref armed.Left) == 0)
            {
                Console.Error.WriteLine($"fail point {point}");
                Act(armed.Action);
            }
        }
#endif
    }

#if FAIL_POINTS
    private const int SigKill = 9;
    private const int SigStop = 19;

    /// <summary>
    /// The armed fail points, from a comma-separated list of <c>name:kill|stop|pause:count</c>. Each one triggers when
    /// it is reached for the count-th time.
    /// </summary>
    private static readonly Armed[] s_armed = [.. (Environment.GetEnvironmentVariable("DYNA_FAIL_POINT") ?? "")
        .Split(',', StringSplitOptions.RemoveEmptyEntries)
        .Select(static text => text.Split(':'))
        .Select(static parts => new Armed
        {
            Point = Enum.Parse<FailPoint>(parts[0]),
            Action = parts[1],
            Left = long.Parse(parts[2], CultureInfo.InvariantCulture),
        })];

    private static void Act(string action)
    {
        switch (action)
        {
            case "kill":
                _ = SendSignal(Environment.ProcessId, SigKill);
                Thread.Sleep(Timeout.Infinite);
                break;
            case "stop":
                _ = SendSignal(Environment.ProcessId, SigStop); // until somebody sends SIGCONT
                break;
            default:
                Thread.Sleep(Timeout.Infinite);
                break;
        }
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int SendSignal(int process, int signal);

    private sealed class Armed
    {
        public long Left;

        public required FailPoint Point { get; init; }

        public required string Action { get; init; }
    }
#endif
}
