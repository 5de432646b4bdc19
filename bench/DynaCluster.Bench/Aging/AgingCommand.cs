using System.CommandLine;
using static DynaCluster.Bench.BenchOptions;

namespace DynaCluster.Bench.Aging;

/// <summary>The benchmark that compares an old or large cluster with a new one.</summary>
internal static class AgingCommand
{
    private static readonly string[] s_parts = ["queue", "expiry", "space", "tables", "archive"];

    /// <param name="exit">Turns the verdict into an exit status.</param>
    public static Command Create(Option<int> seconds, Func<ParseResult, bool, int> exit)
    {
        Option<string[]> parts = Parts(s_parts);
        Option<int> deletions = Number("--deletions", "Jobs that have passed through each queue.", 1_000_000);
        Option<int> items = Number("--items", "Items that expire or are deleted.", 100_000);
        Option<int> tables = Number("--tables", "Tables of the large cluster. The small one has 25.", 2500);
        Option<int> days = Number("--days", "Age of the old archive, in days. The young one has two.", 30);
        Command command = new("aging", "Measure what deleted items, idle tables and an old archive cost.")
        {
            parts, deletions, items, tables, days, seconds,
        };
        command.SetAction(async (parsed, _) =>
        {
            (bool met, TimeSpan length) = (true, TimeSpan.FromSeconds(parsed.GetValue(seconds)));
            foreach (string part in parsed.GetRequiredValue(parts))
            {
                met &= await (part switch
                {
                    "queue" => QueueAging.RunAsync(parsed.GetValue(deletions), length),
                    "expiry" => DeletionAging.ScanAsync(parsed.GetValue(items), length),
                    "space" => DeletionAging.SpaceAsync(parsed.GetValue(items)),
                    "tables" => TableAging.RunAsync(parsed.GetValue(tables), length),
                    _ => ArchiveAging.RunAsync(parsed.GetValue(days)),
                });
            }

            return exit(parsed, met);
        });
        return command;
    }
}
