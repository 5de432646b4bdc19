using System.CommandLine;
using DynaCluster.Model;
using static DynaCluster.Bench.BenchOptions;

namespace DynaCluster.Bench.LargeNodes;

/// <summary>The benchmark that compares a large node with a small one.</summary>
internal static class LargeNodeCommand
{
    private static readonly string[] s_parts = ["size", "compactions", "tail", "files", "groups"];

    /// <param name="exit">Turns the verdict into an exit status.</param>
    public static Command Create(Func<ParseResult, bool, int> exit)
    {
        Option<string[]> parts = Parts(s_parts);
        Option<int> items = Number("--items", "Items of the large node. The part tail uses 30%.", 10_000_000);
        Option<int> files = Number("--files", "Table files of the node with small files.", 100_000);
        Option<int> groups = Number("--groups", "Groups to which three nodes grow, at least 128.", 512);
        groups.Validators.Add(static result =>
        {
            if (result.GetValueOrDefault<int>() is < 128 or > Limits.DataGroupsMax)
            {
                result.AddError("--groups must be from 128 to 512. With less data, nothing is flushed or split.");
            }
        });
        Option<int> pairs = Number("--pairs", "Number of pairs of runs.", 3);
        Option<int> seconds = Number("--seconds", "Seconds per run. The part tail takes four times as long.", 30);
        Command command = new("large-node", "Measure what many items, files and groups cost a node.")
        {
            parts, items, files, groups, pairs, seconds,
        };
        command.SetAction(async (parsed, _) =>
        {
            string[] chosen = parsed.GetRequiredValue(parts);
            TimeSpan length = TimeSpan.FromSeconds(parsed.GetValue(seconds));
            SizeTrials trials = new(parsed.GetValue(pairs), length);
            bool met = true;
            if (chosen.Contains("size") || chosen.Contains("compactions"))
            {
                await using FilledNode large = await FilledNode.StartAsync(parsed.GetValue(items), isEncrypted: true);
                met &= large.JudgeFill();
                met &= !chosen.Contains("size") || await trials.CompareCostsAsync(large);
                met &= !chosen.Contains("compactions") || await trials.CompareCompactionsAsync(large);
            }

            met &= !chosen.Contains("tail") || await trials.CompareTailsAsync(3L * parsed.GetValue(items) / 10);
            met &= !chosen.Contains("files") || await ManyFilesTrial.RunAsync(parsed.GetValue(files), length);
            met &= !chosen.Contains("groups") || await ManyGroupsTrial.RunAsync(parsed.GetValue(groups), length);
            return exit(parsed, met);
        });
        return command;
    }
}
