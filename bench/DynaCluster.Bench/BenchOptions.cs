using System.CommandLine;

namespace DynaCluster.Bench;

/// <summary>The kinds of options that benchmarks with several parts have.</summary>
internal static class BenchOptions
{
    public static Option<int> Number(string name, string description, int usual)
        => new(name) { Description = description, DefaultValueFactory = _ => usual };

    /// <summary>By default, all of them run.</summary>
    public static Option<string[]> Parts(string[] names) => new Option<string[]>("--parts")
    {
        Description = "Parts to run.",
        AllowMultipleArgumentsPerToken = true,
        DefaultValueFactory = _ => names,
    }.AcceptOnlyFromAmong(names);
}
