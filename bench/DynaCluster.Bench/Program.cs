using System.CommandLine;
using DynaCluster.Bench;
using DynaCluster.Bench.Aging;
using DynaCluster.Bench.Backups;
using DynaCluster.Bench.Caching;
using DynaCluster.Bench.Capacity;
using DynaCluster.Bench.Changes;
using DynaCluster.Bench.Clients;
using DynaCluster.Bench.Clusters;
using DynaCluster.Bench.Disk;
using DynaCluster.Bench.Elasticity;
using DynaCluster.Bench.Expiry;
using DynaCluster.Bench.LargeNodes;
using DynaCluster.Bench.Logs;
using DynaCluster.Bench.Production;
using DynaCluster.Bench.Regions;
using DynaCluster.Bench.Vectors;
using DynaCluster.Processes;

Option<int> pairs = new("--pairs") { Description = "Number of pairs of runs.", DefaultValueFactory = _ => 5 };
Option<int> seconds = new("--seconds") { Description = "Seconds per run.", DefaultValueFactory = _ => 4 };
Option<int> rest = new("--rest") { Description = "Seconds to stay idle.", DefaultValueFactory = _ => 60 };
Option<int> long10 = new("--seconds") { Description = "Duration in seconds.", DefaultValueFactory = _ => 600 };
Option<bool> unjudged = new("--unjudged")
{
    Description = "Print missed targets, but exit with status 0.",
    Recursive = true,
};
Option<string> data = new("--data") { Description = "An empty data directory.", Required = true };

Command compare = new("compare", "Compare one node with dynalite and with a minimal reference server (the ladder).")
{
    pairs, seconds,
};
compare.SetAction(async (parsed, _) => Exit(parsed,
    await new Comparison(parsed.GetValue(pairs), parsed.GetValue(seconds)).RunAsync()));
Command authBench = new("auth", "Measure the cost of signatures, TLS and policies.") { pairs, seconds };
authBench.SetAction(async (parsed, _) => Exit(parsed,
    await SecurityComparison.RunAsync(parsed.GetValue(pairs), parsed.GetValue(seconds))));
Option<int> expressions =
    new("--expressions") { Description = "Distinct expressions to send.", DefaultValueFactory = _ => 1_000_000 };
Command patterns =
    new("patterns", "Measure the CPU time and memory of access patterns.") { pairs, seconds, expressions };
patterns.SetAction(async (parsed, _) => Exit(parsed,
    await PatternCost.RunAsync(parsed.GetValue(pairs), parsed.GetValue(seconds), parsed.GetValue(expressions))));

Option<int> stored = new("--items") { Description = "Items of 1 KB in each table.", DefaultValueFactory = _ => 50_000 };
Command encryption = new("encryption", "Compare an encrypted server's CPU time per operation with a plain one's.")
{
    stored, pairs, seconds,
};
encryption.SetAction(async (parsed, _) => Exit(parsed,
    await EncryptionCost.RunAsync(parsed.GetValue(stored), parsed.GetValue(pairs), parsed.GetValue(seconds))));

Command cache = new("cache", "Compare routers with and without a cache.") { stored, pairs, seconds };
cache.SetAction(async (parsed, _) => Exit(parsed,
    await CacheCost.RunAsync(parsed.GetValue(stored), parsed.GetValue(pairs), parsed.GetValue(seconds))));

Command overload = new("overload", "Apply five times the load that three nodes can serve.") { seconds };
overload.SetAction(async (parsed, _) => Exit(parsed, await OverloadTrial.RunAsync(parsed.GetValue(seconds))));

Option<int> bulkItems = new("--items") { Description = "Number of 1 KB items.", DefaultValueFactory = _ => 200_000 };
Command bulkPut = new("bulk-put", "Compare a bulk put with dyna import into an existing table.") { bulkItems };
bulkPut.SetAction(
    async (parsed, _) => Exit(parsed, await BulkPutComparison.RunAsync(parsed.GetValue(bulkItems), pairs: 3)));
Option<int> pause =
    new("--idle") { Description = "Idle seconds before the last reads.", DefaultValueFactory = _ => 60 };
Command strong = new("strong", "Measure the latency of a strongly consistent table.") { seconds, pause };
strong.SetAction(
    async (parsed, _) => Exit(parsed, await StrongLatency.RunAsync(parsed.GetValue(seconds), parsed.GetValue(pause))));
Command idle = new("rest", "Measure the time to the first response, and memory use when idle.") { rest };
idle.SetAction(async (parsed, _) => Exit(parsed, await Footprint.RestAsync(parsed.GetValue(rest))));
Option<int> rounds = new("--rounds") { Description = "Number of starts of each server.", DefaultValueFactory = _ => 9 };
Command starts = new("starts", "Compare the start-up time of an empty test database with dynalite and moto.")
{
    rounds,
};
starts.SetAction(async (parsed, _) => Exit(parsed, await StartComparison.RunAsync(parsed.GetValue(rounds))));
Command amplify = new("amplify", "Measure write amplification: device bytes per user byte of 1 KiB puts.") { long10 };
amplify.SetAction(async (parsed, _) => Exit(parsed, await Footprint.AmplifyAsync(parsed.GetValue(long10))));
Command ladder = new("ladder", "Internal: run the reference server for compare.") { data };
ladder.SetAction((parsed, _) => LadderServer.RunAsync(
    parsed.GetValue(data)!, keys: 20_000, itemBytes: 1024)); // the option is required
Option<bool> tcp = new("--tcp") { Description = "Use a plain TCP socket instead of gRPC." };
Option<string[]> parts = Several(
    "--parts", "Parts to run: writes, groups (writes to eight groups), reads, rest (idle cost), links.",
    "writes", "groups", "reads", "rest");
Option<int> idleSeconds = new("--rest") { Description = "Seconds to stay idle.", DefaultValueFactory = _ => 20 };
Option<int> groups = new("--groups") { Description = "Number of groups.", Required = true };
Option<int> node = new("--node") { Description = "Number of this node, from 1 to 3.", Required = true };
Command logBench = new("log", "Compare the replicated log of three processes with a three-member etcd.")
{
    pairs, seconds, parts, idleSeconds,
};
logBench.SetAction(async (parsed, _) => Exit(parsed, await new LogComparison(
    parsed.GetValue(pairs), parsed.GetValue(seconds), parsed.GetValue(idleSeconds)).RunAsync(parsed.GetValue(parts)!)));
Option<string[]> clusterParts = Several(
    "--parts", "Parts to run: put, get, forward, client, groups.",
    "put", "get", "forward", "client", "groups");
Command clusterBench = new("cluster", "Compare a three-node cluster with a three-member etcd and dynalite.")
{
    pairs, seconds, clusterParts,
};
clusterBench.SetAction(async (parsed, _) => Exit(parsed, await new ClusterComparison(
    parsed.GetValue(pairs), parsed.GetValue(seconds), Artifact("throughput-by-groups.svg"))
    .RunAsync(parsed.GetValue(clusterParts)!)));
Option<int> expiring = new("--items")
{
    Description = "Number of items to expire.",
    DefaultValueFactory = _ => 100_000,
};
Option<int> calm = new("--seconds")
{
    Description = "Seconds of load before and after the expiry.",
    DefaultValueFactory = _ => 10,
};
Option<int> ttlGroups = new("--groups") { Description = "Number of partition groups.", DefaultValueFactory = _ => 4 };
Command ttlBench = new("ttl", "Measure how fast TTL deletes items that expire together, and the effect on requests.")
{
    expiring, calm, ttlGroups,
};
ttlBench.SetAction(async (parsed, _) => Exit(parsed, await new ExpiryComparison(
    parsed.GetValue(expiring), parsed.GetValue(calm), parsed.GetValue(ttlGroups)).RunAsync()));
Command changesBench = new("changes", "Measure the cost of a stream and a GSI, the GSI's lag, and GetRecords.")
{
    pairs, seconds,
};
changesBench.SetAction(async (parsed, _) => Exit(parsed, await new ChangesComparison(
    parsed.GetValue(pairs), parsed.GetValue(seconds)).RunAsync()));
Command consistentIndexes = new("consistent-indexes", "Measure the cost of consistent indexes for PutItem.")
{
    pairs, seconds,
};
consistentIndexes.SetAction(async (parsed, _) => Exit(parsed,
    await new ConsistentIndexCost(parsed.GetValue(pairs), parsed.GetValue(seconds)).RunAsync()));
Command tokens = new("tokens", "Measure the cost of a transaction's token.") { pairs, seconds };
tokens.SetAction((parsed, _) => new TokenCost(parsed.GetValue(pairs), parsed.GetValue(seconds)).RunAsync());
Option<int> loaded = new("--seconds") { Description = "Seconds of load.", DefaultValueFactory = _ => 30 };
Option<FileInfo> dyna = new Option<FileInfo>("--dyna")
{
    Description = "Path of another build of dyna, such as artifacts/native/dyna.",
}.AcceptExistingOnly();
Command trigger = new("trigger", "Measure the delay of dyna trigger at one node's peak PutItem rate.") { loaded, dyna };
trigger.SetAction(async (parsed, _) => Exit(parsed,
    await TriggerDelay.RunAsync(parsed.GetValue(loaded), parsed.GetValue(dyna)?.FullName)));
Option<int> filled = new("--items")
{
    Description = "Number of items in the table before the GSI is created.",
    DefaultValueFactory = _ => 200_000,
};
Option<int> writers = new("--writers") { Description = "Concurrent batch writers.", DefaultValueFactory = _ => 16 };
Command backfill = new("backfill", "Create a GSI while clients write and a leader is killed, then verify its entries.")
{
    filled, writers,
};
backfill.SetAction(async (parsed, _) => Exit(parsed, await new BackfillCheck(
    parsed.GetValue(filled), parsed.GetValue(writers)).RunAsync()));
Option<int> regionItems = new("--items")
{
    Description = "Number of items in the table that gets a new replica.",
    DefaultValueFactory = _ => 300_000,
};
Option<int> regionChanges = new("--changes")
{
    Description = "Number of changes to accumulate while a region is down.",
    DefaultValueFactory = _ => 1_000_000,
};
Option<int> regionKeys = new("--keys")
{
    Description = "Number of distinct keys to write in the PutItem comparison.",
    DefaultValueFactory = _ => 1000,
};
Option<string[]> regionParts = Several(
    "--parts", "Parts to run: put (cost and lag), grow (a new replica), return (recovery after an outage).",
    "put", "grow", "return");
Command regionsBench = new("regions", "Measure the cost, replication lag and recovery time of a second region.")
{
    pairs, seconds, regionItems, regionChanges, regionKeys, regionParts,
};
regionsBench.SetAction(async (parsed, _) => Exit(parsed, await new RegionsComparison(
    parsed.GetValue(pairs), parsed.GetValue(seconds), parsed.GetValue(regionItems),
    parsed.GetValue(regionChanges), parsed.GetValue(regionKeys)).RunAsync(parsed.GetValue(regionParts)!)));
Option<double> restoredSize = new("--gigabytes")
{
    Description = "Gigabytes to restore. The part latency backs up half as much, and at most 1 GB.",
    DefaultValueFactory = _ => 10,
};
Option<string[]> backupParts = Several(
    "--parts",
    "Parts to run: latency (writes during a backup), recording (the cost of PITR), restore, journal (a restore from a "
    + "slow S3 store, with 1,000 journal files for each of --gigabytes), salvage (of half of --gigabytes).",
    BackupComparison.Parts);
Command backups = new("backups", "Measure the cost of backups and point-in-time recovery, and the speed of a restore.")
{
    pairs, seconds, restoredSize, backupParts,
};
backups.SetAction(async (parsed, _) => Exit(parsed, await new BackupComparison(
    parsed.GetValue(pairs), parsed.GetValue(seconds), parsed.GetValue(restoredSize))
    .RunAsync(parsed.GetValue(backupParts)!))); // it has a default
Option<string> sdk = new("--sdk")
{
    Description = "Client to use: ours (DynaCluster.Client) or aws (the AWS SDK).",
    Required = true,
};
Option<string> doors = new("--endpoints") { Description = "Comma-separated endpoints.", Required = true };
Command clientNode = new("client-node", "Internal: run one client for cluster.") { sdk, doors };
clientNode.SetAction((parsed, _) => new ClientNode(
    parsed.GetValue(sdk)!, parsed.GetValue(doors)!.Split(',')).RunAsync()); // both are required
Option<int> tables = new("--tables") { Description = "Tables in the full catalog.", DefaultValueFactory = _ => 2500 };
Command catalog = new("catalog", "Compare the cost of a catalog change with few and with many tables.")
{
    pairs, seconds, tables,
};
catalog.SetAction(async (parsed, _) => Exit(parsed,
    await CatalogCost.RunAsync(parsed.GetValue(pairs), parsed.GetValue(seconds), parsed.GetValue(tables))));
Option<int> checkedItems = new("--items") { Description = "Items of 1 KB.", DefaultValueFactory = _ => 500_000 };
Command checks = new("checks", "Measure how background checks change the p99.") { pairs, seconds, checkedItems };
checks.SetAction(async (parsed, _) => Exit(parsed,
    await CheckLatency.RunAsync(parsed.GetValue(pairs), parsed.GetValue(seconds), parsed.GetValue(checkedItems))));
Option<int> mebibytes = new("--mebibytes") { Description = "Size of the group.", DefaultValueFactory = _ => 1024 };
Option<int> splits = new("--splits") { Description = "Number of splits.", DefaultValueFactory = _ => 20 };
Command split = new("split", "Measure how long a split pauses writes to each half.") { mebibytes, splits };
split.SetAction(async (parsed, _) =>
    Exit(parsed, await SplitPause.RunAsync(1024 * parsed.GetValue(mebibytes), parsed.GetValue(splits))));
Command logNode = new("log-node", "Internal: run one node for log.") { data, node, groups, tcp };
logNode.SetAction((parsed, _) => new LogNode(
    parsed.GetValue(data)!, parsed.GetValue(node), parsed.GetValue(groups), parsed.GetValue(tcp)).RunAsync());

ProductionCommands production = new(pairs, Exit);
RootCommand root = new("Runs DynaCluster's benchmarks. Each result is compared with a baseline or a target.")
{
    unjudged, authBench, bulkPut, strong, overload, encryption, cache, split, patterns, consistentIndexes, compare,
    idle, starts, amplify, ladder, logBench, logNode, clusterBench, clientNode, ttlBench, changesBench, backfill,
    regionsBench, backups, catalog, trigger, checks, DiskCommand.Create(pairs, seconds, Exit),
    production.CreateProduction(seconds), production.CreateScale(), production.CreateRegression(seconds),
    VectorCommand.Create(pairs, seconds, Exit, GraphFile), AgingCommand.Create(seconds, Exit),
    LargeNodeCommand.Create(Exit), tokens,
};
return await root.Parse(args).InvokeAsync();

// With commas or blanks between.
static Option<string[]> Several(string name, string description, params string[] usual) => new(name)
{
    Description = description,
    AllowMultipleArgumentsPerToken = true,
    DefaultValueFactory = _ => usual,
    CustomParser = static result => [.. result.Tokens.SelectMany(static token => token.Value.Split(','))],
};

int Exit(ParseResult parsed, bool met) => met || parsed.GetValue(unjudged) ? 0 : 1;

static string Artifact(string name) => Path.Combine(ServerBinary.Root, "artifacts", name);

// A run that only shows that it runs leaves the picture in docs alone.
string GraphFile(ParseResult parsed, string name) => parsed.GetValue(unjudged)
    ? Artifact(name)
    : Path.Combine(ServerBinary.Root, "docs/reference", name);
