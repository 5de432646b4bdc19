using System.CommandLine;
using DynaCluster.Processes;

namespace DynaCluster.Bench.Vectors;

/// <summary>The benchmarks of vector indexes. scripts/benchmarks.sh prepares their data and installs faiss.</summary>
internal static class VectorCommand
{
    /// <param name="exit">Turns the verdict into an exit status.</param>
    /// <param name="graphOf">The path of a picture with a name.</param>
    public static Command Create(
        Option<int> pairs, Option<int> seconds, Func<ParseResult, bool, int> exit,
        Func<ParseResult, string, string> graphOf)
    {
        Option<string[]> parts = new("--parts")
        {
            Description = "Parts to run: sizes (compared with faiss; redraws the plot), costs, memory.",
            AllowMultipleArgumentsPerToken = true,
            DefaultValueFactory = _ => ["sizes", "costs", "memory"],
        };
        parts.AcceptOnlyFromAmong("sizes", "costs", "memory");
        Option<int[]> sizes = new("--sizes")
        {
            Description = "Numbers of vectors, at least 1,000. The parts costs and memory use the smallest.",
            AllowMultipleArgumentsPerToken = true,
            DefaultValueFactory = _ => [20_000, 200_000, 1_000_000],
        };
        Command command = new("vectors", "Measure SearchVectors on real embeddings.") { pairs, seconds, parts, sizes };
        command.SetAction(async (parsed, _) =>
        {
            string artifacts = Path.Join(ServerBinary.Root, "artifacts");
            Embeddings data = new(Path.Join(artifacts, "vectors/wordnet.f32"));
            TimeSpan time = TimeSpan.FromSeconds(parsed.GetValue(seconds));
            int[] counts = [.. parsed.GetRequiredValue(sizes).Order().Distinct()];
            VectorCosts costs = new(data, counts[0], parsed.GetValue(pairs), time);
            bool isMet = true;
            foreach (string part in parsed.GetRequiredValue(parts))
            {
                isMet &= await (part switch
                {
                    "sizes" => new SearchScaling(data, Path.Join(artifacts, "faiss/bin/python"), time)
                        .RunAsync(counts, graphOf(parsed, "vector-search.svg")),
                    "costs" => costs.RunAsync(),
                    _ => costs.CheckMemoryAsync(),
                });
            }

            return exit(parsed, isMet);
        });
        return command;
    }
}
