using System.CommandLine;
using System.CommandLine.Invocation;
using DynaCluster.Chaos.Lifetime;
using DynaCluster.Chaos.Regions;
using DynaCluster.Chaos.Reports;
using DynaCluster.Chaos.Runs;

Option<double> minutes = new("--minutes")
{
    Description = "Duration of the workload, in minutes.",
    DefaultValueFactory = _ => 2,
};
Option<int> days = new("--days")
{
    Description = "Instead of --minutes, simulate so many days of two regions with all features, by stepping their "
        + $"clocks: {ArgumentChecks.DaysMin} to {ArgumentChecks.DaysMax}. Only --seed, --former, --keep and --report "
        + "apply to such a run.",
    CustomParser = ArgumentChecks.ParseDays,
};
Option<string> former = new("--former")
{
    Description = "With --days, the server with which the nodes begin, and from which the run upgrades them. "
        + "By default, ./dev chaos builds the oldest supported one.",
};
Option<int> seed = new("--seed") { Description = "Random seed of the fault schedule.", DefaultValueFactory = _ => 1 };
Option<string> nemeses = new("--nemeses")
{
    Description = "Comma-separated kinds of faults to inject, or all. Default: all except split and drain.",
    DefaultValueFactory = _ => "",
};
Option<int> zones = new("--zones")
{
    Description = "Number of zones in each region. Each zone has one node.",
    DefaultValueFactory = _ => 3,
};
Option<int> regions = new("--regions")
{
    Description = "Number of regions, at most 4. Each region is a cluster, and all share one global table.",
    DefaultValueFactory = _ => 1,
};
Option<int> clockOffset = new("--clock-offset-max")
{
    Description = "Maximum clock offset that the nodes tolerate, in milliseconds. The run also skews each node's "
        + "clock by up to two fifths of this value. Default: the server's own limit, and no constant skew.",
};
Option<bool> cache = new("--cache")
{
    Description = "Give every node a read cache, and check how old the results of its hits are.",
};
Option<bool> secure = new("--secure")
{
    Description = "Use TLS and encryption at rest, and sign the requests as a user with a policy.",
};
Option<bool> pitr = new("--pitr")
{
    Description = "Enable point-in-time recovery, and compare a restore with the table at the end.",
};
Option<bool> transactions = new("--transactions")
{
    Description = "Run the transaction workloads with several regions too. One region always runs them.",
};
Option<bool> consistentIndexes = new("--consistent-indexes")
{
    Description = "Add a table with consistent indexes, and check every consistent read of its GSI.",
};
Option<bool> strong = new("--strong")
{
    Description = "With --regions 3, add a stretch cluster and make the table strongly consistent. With --nemeses "
        + "none, such a run checks that no election takes place.",
};
Option<int> roundTrip = new("--round-trip")
{
    Description = "Round-trip time between regions, in milliseconds.",
    DefaultValueFactory = _ => 80,
};
Option<bool> keep = new("--keep") { Description = "Keep the nodes' data and logs after the run." };
Option<bool> withoutSync = new("--without-sync")
{
    Description = "Use a deliberately faulty build that acknowledges writes before the log is synced. A run with "
        + "power losses must then detect lost writes.",
};
Option<bool> withoutReadBarrier = new("--without-read-barrier")
{
    Description = "Use a deliberately faulty build that serves strongly consistent reads without confirming "
        + "leadership. A run with pauses or network partitions must then detect stale reads.",
};
Option<bool> withoutIndexWait = new("--without-index-wait")
{
    Description = "Use a deliberately faulty build that acknowledges writes without waiting for their index entries. "
        + "A run with --consistent-indexes must then detect stale reads.",
};
Option<string> report = new("--report")
{
    Description = "File to write the HTML report to.",
    DefaultValueFactory = _ => Path.Combine(Path.GetTempPath(), "dynacluster-chaos.html"),
};
RootCommand root = new("Injects faults into a cluster of real processes and checks the clients' histories.")
{
    minutes, seed, nemeses, regions, zones, clockOffset, cache, keep, withoutSync, withoutReadBarrier, report,
    secure, pitr, transactions, strong, roundTrip, consistentIndexes, withoutIndexWait, days, former,
};
root.Validators.Add(parsed => ArgumentChecks.CheckCombination(parsed, days, former, [seed, keep, report]));
async Task<int> LiveAsync(ParseResult parsed, CancellationToken token)
{
    string? server = parsed.GetValue(former) is { } named ? await ArgumentChecks.CheckFormerAsync(named) : null;
    LifetimeFindings findings = await LifetimeRun.RunAsync(
        parsed.GetValue(days), parsed.GetValue(seed), server, parsed.GetValue(keep), token);
    await File.WriteAllTextAsync(parsed.GetRequiredValue(report), LifetimeReport.PageOf(findings), token);
    Console.WriteLine($"{LifetimeReport.TextOf(findings)}\nreport: {parsed.GetValue(report)}");
    return findings.Violations.Count == 0 ? 0 : 1;
}

root.SetAction(async (parsed, token) =>
{
    ChaosOptions options = new(
        parsed.GetValue(minutes), parsed.GetValue(seed),
        (parsed.GetValue(nemeses) ?? "").Split(
            ',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries),
        parsed.GetValue(zones), parsed.GetValue(keep), parsed.GetValue(report) ?? "")
    {
        Mutations = parsed.GetValue(withoutSync) ? "log-sync"
            : parsed.GetValue(withoutReadBarrier) ? "read-barrier"
            : parsed.GetValue(withoutIndexWait) ? "index-wait" : "",
        Regions = parsed.GetValue(regions),
        ClockOffsetMax = parsed.GetValue(clockOffset),
        HasCache = parsed.GetValue(cache),
        IsSecure = parsed.GetValue(secure),
        IsStrong = parsed.GetValue(strong),
        RoundTrip = parsed.GetValue(roundTrip),
        HasPitr = parsed.GetValue(pitr),
        HasTransactions = parsed.GetValue(transactions),
        HasConsistentIndexes = parsed.GetValue(consistentIndexes),
    };
    try
    {
        ArgumentChecks.CheckReport(options.Report);
        if (parsed.GetValue(days) > 0)
        {
            return await LiveAsync(parsed, token);
        }

        if (options is { IsStrong: true, HasConsistentIndexes: true })
        {
            throw new InvalidOperationException(
                "A strongly consistent table cannot have consistent indexes. Omit --strong or --consistent-indexes.");
        }

        Findings findings = options.IsStrong ? await new StrongRun(options).RunAsync(token)
            : options.Regions > 1 ? await new RegionRun(options).RunAsync(token)
            : await new ChaosRun(options).RunAsync(token);
        Console.WriteLine(TextReport.Of(findings));
        await File.WriteAllTextAsync(options.Report, HtmlReport.Of(findings), token);
        Console.WriteLine($"report: {options.Report}");
        return findings.IsClean ? 0 : 1;
    }
    catch (Exception) when (token.IsCancellationRequested) // Ctrl+C also reaches the nodes, so anything may fail
    {
        Console.WriteLine("The run was interrupted, so there is no verdict.");
        return 130;
    }
    catch (InvalidOperationException failure)
    {
        Console.Error.WriteLine($"chaos: {failure.Message}");
        return 2;
    }
});
ParseResult command = root.Parse(args);
int exitCode = await command.InvokeAsync(new InvocationConfiguration
{
    ProcessTerminationTimeout = TimeSpan.FromMinutes(1), // for the cleanup after Ctrl+C
});
return command.Action is ParseErrorAction ? 2 : exitCode; // the library's code for a mistake, 1, means a violation
