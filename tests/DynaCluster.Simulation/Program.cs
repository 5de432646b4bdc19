using System.Globalization;
using DynaCluster.Simulation.Mutants;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Regions;
using DynaCluster.Simulation.Runs;

const int SeedsDefault = 100;
const int ProgressLines = 20;
const string Usage = """
    usage: ./dev sim [--seed N [--quiet] | --seeds COUNT [--from N] | --failed] [options]

    Runs simulated clusters with injected faults and checks the results. The same seed and options give the same run.

      --seed N              Run one seed and print its trace.
      --quiet               After --seed, do not print the trace.
      --seeds COUNT         Number of consecutive seeds to run. Default: 100.
      --from N              First seed to run. Default: 1.
      --failed              Rerun the seeds in failed-seeds.txt.
      --nodes 1|3|5         Number of nodes in a cluster. Default: 3.
      --regions 2|3         Number of regions. Default: one region.
      --operations N        Number of operations per client. Default: 60.
      --slow-writers        Use three nodes, and writers that pause longer between operations.
      --expires             Add a table whose items expire (TTL).
      --large-transactions  Add a table with large transactions.
      --backups             Add backups and point-in-time recovery, and check restores. One region only.
      --slow-reads          Let some reads miss the cache and wait for the disk.
      --cache               Add routers that read through caches.
      --kinesis             Add a table with a Kinesis destination.
      --elastic             Split groups, move replicas and drain nodes. A cluster gets one spare node.
      --mutant NAME         Use a deliberately faulty implementation, which the checks should detect.

    --nodes and --slow-writers reset the options that follow them here, so put them first.
    """;

int operations = SimulationRun.OperationsDefault;
int first = 1;
int count = SeedsDefault;
bool verbose = false;
bool again = false;
NodeForms forms = NodeForms.Three;
string mutant = "";
int regions = 1;
RegionMutant regionMutant = RegionMutant.None;
for (int at = 0; at < args.Length; at++)
{
    int Number() => int.Parse(args[++at], CultureInfo.InvariantCulture);
    switch (args[at])
    {
        case "--seed":
            (first, count, verbose) = (Number(), 1, true);
            break;
        case "--seeds":
            count = Number();
            break;
        case "--from":
            first = Number();
            break;
        case "--failed":
            again = true;
            break;
        case "--operations":
            operations = Number();
            break;
        case "--nodes":
            forms = NodeForms.Of(Number());
            break;
        case "--regions":
            regions = Number();
            break;
        case "--expires":
            forms = forms with { Expires = true };
            break;
        case "--large-transactions":
            forms = forms with { HasLargeTransactions = true };
            break;
        case "--slow-reads":
            forms = forms with { HasSlowReads = true };
            break;
        case "--kinesis":
            forms = forms with { HasKinesis = true };
            break;
        case "--elastic":
            forms = forms with { Elastic = new ElasticForms() };
            break;
        case "--cache":
            forms = forms with { Caching = new CacheForms() };
            break;
        case "--backups":
            forms = forms.WithBackups();
            break;
        case "--slow-writers":
            forms = NodeForms.ThreeWithSlowWriters;
            break;
        case "--mutant" when at + 1 < args.Length && RegionMutant.All.ContainsKey(args[at + 1]):
            regionMutant = RegionMutant.All[mutant = args[++at]];
            regions = Math.Max(regions, 2);
            forms = mutant.StartsWith("split-", StringComparison.Ordinal) ? forms with { Elastic = new() } : forms;
            break;
        case "--mutant" when at + 1 < args.Length && Mutant.All.ContainsKey(args[at + 1]):
            mutant = args[++at];
            break;
        case "--quiet":
            verbose = false;
            break;
        default:
            Console.Error.WriteLine(Usage);
            Console.Error.WriteLine($"Mutants: {string.Join(' ', Mutant.All.Keys.Concat(RegionMutant.All.Keys))}");
            return 2;
    }
}

if (forms.Backups is not null && (regions > 1 || again))
{
    Console.Error.WriteLine("--backups cannot be combined with --regions or --failed.");
    return 2;
}

(int Seed, NodeForms Forms)[] runs = again
    ? [.. FailedSeed.All.Select(static failed => (failed.Seed, failed.Forms))]
    : [.. Enumerable.Range(first, count).Select(seed => (seed, forms))];
RunSummary summary = new(TimeProvider.System);
foreach ((int seed, NodeForms right) in runs)
{
    NodeForms form = Mutant.All.GetValueOrDefault(mutant)?.Invoke(right) ?? right;
    Action<string>? listener = verbose ? Console.WriteLine : null;
    RunReport report = regions > 1
        ? RegionsRun.Run(seed, new RegionForms(regions, right) { Mutant = regionMutant }, operations, listener)
        : SimulationRun.Run(seed, form, operations, listener);
    summary.Add(report);
    bool isFound = report.Findings.Count > 0;
    if (isFound || runs.Length <= ProgressLines)
    {
        Console.WriteLine(report);
    }
    else if (summary.SeedCount % (runs.Length / ProgressLines) == 0 && summary.SeedCount < runs.Length)
    {
        Console.WriteLine($"up to seed {seed}: {summary}");
    }

    if (isFound)
    {
        Console.WriteLine($"  replay: ./dev sim --seed {seed} --nodes {form.Nodes} --operations {operations}"
            + (regions > 1 ? $" --regions {regions}" : "")
            + (form.Expires ? " --expires" : "")
            + (form.HasLargeTransactions ? " --large-transactions" : "")
            + (form.Backups is null ? "" : " --backups") + (form.HasSlowReads ? " --slow-reads" : "")
            + (form.Caching is null ? "" : " --cache") + (form.HasKinesis ? " --kinesis" : "")
            + (form.Elastic is null ? "" : " --elastic")
            + (mutant.Length > 0 ? $" --mutant {mutant}" : ""));
    }

    if (isFound && mutant.Length == 0)
    {
        Console.WriteLine($"  add this line to {FailedSeed.File}: {FailedSeed.LineFor(report, form.Nodes)}");
    }
}

Console.WriteLine(summary);
Console.WriteLine($"{summary.SeedCount - summary.FailedCount} passed, {summary.FailedCount} failed");
return summary.FailedCount == 0 ? 0 : 1;
