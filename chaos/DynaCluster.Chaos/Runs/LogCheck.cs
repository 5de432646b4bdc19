using DynaCluster.Processes;
using DynaCluster.Telemetry;

namespace DynaCluster.Chaos.Runs;

/// <summary>Searches the logs of all nodes of a run, including those that have left.</summary>
internal static class LogCheck
{
    public static IEnumerable<string> FindViolations(RunFolder folder)
        => Find(folder, static line => line.Contains($"\"{StepInvariants.EventName}\"", StringComparison.Ordinal));

    /// <summary>Finds the product's own errors. The gRPC library also logs one when a caller is killed.</summary>
    public static IEnumerable<string> FindErrors(RunFolder folder) => Find(
        folder,
        static line => line.Contains("\"LogLevel\":\"Critical\"", StringComparison.Ordinal)
            || line.Contains("\"LogLevel\":\"Error\",\"Category\":\"DynaCluster", StringComparison.Ordinal));

    private static IEnumerable<string> Find(RunFolder folder, Func<string, bool> isWanted)
        => from file in Directory.GetFiles(folder.Path, "n*.log").Order(StringComparer.Ordinal)
           from line in File.ReadLines(file)
           where isWanted(line)
           select $"{Path.GetFileNameWithoutExtension(file)} logged {line}";
}
