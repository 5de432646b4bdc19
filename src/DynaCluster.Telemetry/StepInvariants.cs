using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Telemetry;

/// <summary>The last check before a step destroys data or hands it over. A violation stops only that step.</summary>
public static partial class StepInvariants
{
    public const string EventName = "InvariantViolated";

    private const int LoggedStepsMax = 1000;

    /// <summary>Most steps are retried, but each is logged only once. Simulated nodes share this process.</summary>
    private static readonly ConditionalWeakTable<ILogger, HashSet<string>> s_logged = [];
    private static long s_violations;

    /// <summary>The attempts that this process has stopped.</summary>
    public static long Violations => Interlocked.Read(ref s_violations);

    /// <param name="holds">Must be true in every legal execution, whatever the races, versions and clocks.</param>
    /// <param name="step">Completes "Did not". Neither text may quote an item or a secret.</param>
    /// <returns>Whether the step may proceed.</returns>
    public static bool Allows(this ILogger log, bool holds, string step, string invariant)
    {
        if (holds)
        {
            return true;
        }

        Interlocked.Increment(ref s_violations);
        HashSet<string> logged = s_logged.GetValue(log, static _ => new HashSet<string>());
        lock (logged)
        {
            if (logged.Count < LoggedStepsMax && logged.Add(step))
            {
                LogViolation(log, step, invariant);
            }
        }

        return false;
    }

    [LoggerMessage(EventName = EventName, Level = LogLevel.Error,
        Message = "Did not {Step}, because that would violate an invariant: {Invariant}. This is a bug. Report it "
            + "with a debug bundle, and see docs/runbooks/invariant-violated.md")]
    private static partial void LogViolation(ILogger log, string step, string invariant);
}
