using System.CommandLine;

namespace DynaCluster.Bench.Production;

/// <summary>The benchmarks with signatures, TLS, encryption and point-in-time recovery.</summary>
/// <param name="exit">Turns the verdict into an exit status.</param>
internal sealed class ProductionCommands(Option<int> pairs, Func<ParseResult, bool, int> exit)
{
    public Command CreateProduction(Option<int> seconds)
    {
        Option<string[]> parts = new("--parts")
        {
            Description = "What to compare with: plain (this build without those features), mongodb. Default: both.",
            AllowMultipleArgumentsPerToken = true,
        };
        parts.AcceptOnlyFromAmong("plain", "mongodb");
        Option<OrderOperation[]> operations = new("--operations")
        {
            Description = "Operations to measure at saturation, and against MongoDB.",
            AllowMultipleArgumentsPerToken = true,
            DefaultValueFactory = _ => Enum.GetValues<OrderOperation>(),
        };
        Option<int> rateSeconds = CreateRateSeconds();
        Command command = new("production", "Compare three nodes with signatures, TLS, encryption and PITR.")
        {
            pairs, seconds, rateSeconds, parts, operations,
        };
        command.SetAction(async (parsed, _) =>
        {
            bool Wants(string part) => parsed.GetValue(parts) is not [_, ..] chosen || chosen.Contains(part);
            await using ProductionCluster ours = await ProductionCluster.StartAsync(new ClusterShape("production"));
            ProductionComparison comparison = new(
                ours, parsed.GetRequiredValue(operations), parsed.GetValue(pairs), parsed.GetValue(seconds),
                parsed.GetValue(rateSeconds));
            bool isMet = !Wants("plain")
                || await comparison.CompareAsync(new ClusterShape("plain") { IsPlain = true });
            return exit(parsed, isMet & (!Wants("mongodb") || await comparison.CompareWithMongoAsync()));
        });
        return command;
    }

    public Command CreateRegression(Option<int> seconds)
    {
        Option<FileInfo> other = new Option<FileInfo>("--other")
        {
            Description = "Path of another build's dynacluster. By default, ./dev bench builds the baseline.",
            Required = true,
        }.AcceptExistingOnly();
        Option<int> rateSeconds = CreateRateSeconds();
        Command command = new("regression", "Check that no operation takes more CPU time than in another build.")
        {
            pairs, seconds, rateSeconds, other,
        };
        command.Validators.Add(given =>
        {
            if (given.GetResult(pairs)?.Tokens is [{ Value: "0" or "1" or "2" }])
            {
                given.AddError("Give at least three --pairs, from which the noise is estimated.");
            }
        });
        command.SetAction(async (parsed, _) =>
        {
            RegressionTrial trial =
                new(parsed.GetRequiredValue(other).FullName, parsed.GetValue(pairs), parsed.GetValue(seconds));
            bool isMet = await trial.RunAsync(new ClusterShape("production"), parsed.GetValue(rateSeconds));
            isMet &= await trial.RunAsync(new ClusterShape("plain") { IsPlain = true }, rateSeconds: 0);
            return exit(parsed, isMet);
        });
        return command;
    }

    public Command CreateScale()
    {
        Option<int> seconds = new("--seconds") { Description = "Seconds per run.", DefaultValueFactory = _ => 10 };
        Option<int> rate = new("--rate") { Description = "Requests per second.", DefaultValueFactory = _ => 500 };
        Option<int> nodes = new("--nodes") { Description = "The largest cluster.", DefaultValueFactory = _ => 12 };
        nodes.AcceptOnlyFromAmong("3", "6", "12");
        Command command = new("scale", "Measure the busiest node's CPU time and traffic on 3, 6 and 12 nodes.")
        {
            pairs, seconds, rate, nodes,
        };
        command.SetAction(async (parsed, _) => exit(parsed, await new ScaleTrial(
            parsed.GetValue(rate), parsed.GetValue(pairs), parsed.GetValue(seconds)).RunAsync(parsed.GetValue(nodes))));
        return command;
    }

    private static Option<int> CreateRateSeconds()
    {
        Option<int> option = new("--rate-seconds")
        {
            Description = "Seconds per run at a fixed rate, from 0, which leaves those runs out, to 3600. Short runs "
                + "miss part of the background work.",
            DefaultValueFactory = _ => 60,
        };
        option.Validators.Add(static given =>
        {
            if (given.Tokens is [{ } token] && int.TryParse(token.Value, out int seconds) && seconds is < 0 or > 3600)
            {
                given.AddError("Give --rate-seconds from 0 to 3600.");
            }
        });
        return option;
    }
}
