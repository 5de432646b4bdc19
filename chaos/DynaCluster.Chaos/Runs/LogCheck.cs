using DynaCluster.Processes;
using DynaCluster.Telemetry;

namespace DynaCluster.Chaos.Runs;

/// <summary>Finds the violated invariants in the logs of all nodes of a run, including those that have left.</summary>
internal static class LogCheck
{
    public static IEnumerable<string> FindViolations(RunFolder folder)
        => from file in Directory.GetFiles(folder.Path, "n*.log").Order(StringComparer.Ordinal)
           from line in File.ReadLines(file)
           where line.Contains($"\"{StepInvariants.EventName}\"", StringComparison.Ordinal)
           select $"{Path.GetFileNameWithoutExtension(file)} logged {line}";
}
