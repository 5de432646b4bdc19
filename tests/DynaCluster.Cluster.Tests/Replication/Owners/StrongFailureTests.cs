using DynaCluster.Cluster.Tests.Disasters;
using DynaCluster.Cluster.Tests.Fixtures;
using static DynaCluster.Cluster.Tests.Replication.Owners.StrongRegion;

namespace DynaCluster.Cluster.Tests.Replication.Owners;

/// <summary>The failures of docs/runbooks/strong-tables.md, with TLS and four master keys.</summary>
[Trait("Suite", "strong")]
public sealed class StrongFailureTests : IAsyncDisposable
{
    private const string Table = "accounts";
    private const string Whole = "STRONG ACTIVE ACTIVE ACTIVE";
    private const int Accounts = 6;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    private readonly StrongLab _lab = new() { IsSecure = true, Cli = new(shift: 80) };

    public ValueTask DisposeAsync() => _lab.DisposeAsync();

    [Fact(Explicit = true)]
    public async Task A_region_is_destroyed_during_transfers_and_is_rebuilt_by_the_runbook()
    {
        Runbook runbook = await StartAsync();
        using CancellationTokenSource stop = new();
        List<string>[] acknowledged = [[], [], []];
        Task transfers =
            Task.WhenAll(_lab.Regions.Zip(acknowledged, (region, own) => TransferAsync(region, own, stop.Token)));
        Task UntilMoreAsync(params int[] regions)
        {
            int[] before = [.. acknowledged.Select(static own => own.Count)];
            return Eventually.IsSoAsync("transfers succeed", () => Task.FromResult(
                regions.All(region => acknowledged[region].Count > before[region] + 10)));
        }

        await UntilMoreAsync(0, 1, 2);
        await _lab.OnSiteAsync("kill", _lab.Us); // it has the leaders and the original table
        await UntilMoreAsync(1, 2);

        await _lab.OnStretchNodeAsync("start", _lab.Us, "--wipe");
        foreach (string cluster in (string[])[StrongLab.Stretch, _lab.Eu.Name, _lab.Ap.Name])
        {
            await runbook.RunAsync("dyna region remove us-east-1", "--endpoint HOST:8001", $"--dir {cluster}");
        }

        await _lab.Cli.DoAsync("lab", "start", "--region", _lab.Us.Name, "--wipe");
        await runbook.RunAsync(
            "dyna region add", "NEW_HOST:8001", _lab.Us.GrpcAddress, "--endpoint HOST:8001", $"--dir {_lab.Eu.Name}");
        await _lab.Eu.DoAsync("UpdateTable", Table, $"`ReplicaUpdates`:[{StrongLab.Member("Create", _lab.Us.Name)}]");
        await _lab.Us.UntilAsync(Table, Whole);
        await UntilMoreAsync(0, 1, 2);
        await stop.CancelAsync();
        await transfers;

        foreach (StrongRegion region in _lab.Regions)
        {
            await Eventually.IsSoAsync($"{region.Name} has every transfer, and the sum is 0", async () =>
            {
                Dictionary<string, int> items = (await region.DoAsync("Scan", Table))["Items"]!.AsArray()
                    .ToDictionary(static item => (string)item!["pk"]!["S"]!, static item => NumberOf(item) ?? 0);
                return acknowledged.SelectMany(static own => own).All(id => items.GetValueOrDefault(id) == 1)
                    && Enumerable.Range(0, Accounts).Sum(account => items[$"account{account}"]) == 0;
            });
        }

        await _lab.UntilStatusAsync("yes, 3 of 3 regions");
    }

    [Fact(Explicit = true)]
    public async Task HazardG01_without_a_quorum_a_replica_serves_only_stale_reads_until_it_is_promoted()
    {
        Runbook runbook = await StartAsync();
        string[] inUs = ["--endpoint HOST:8001", $"--dir {_lab.Us.Name}", "TABLE", Table];
        await _lab.Us.CreateAsync("plain");
        await _lab.Eu.DoAsync("UpdateItem", Table, Add("a", 1));

        await _lab.OnStretchNodeAsync("kill", _lab.Us);
        await _lab.Us.UntilWritableAsync(Table); // through a gateway in another region
        await _lab.UntilStatusAsync("yes, 2 of 3 regions");
        await UntilChecksAsync("another failure stops its tables", 1);

        await _lab.OnSiteAsync("kill", _lab.Ap);
        await _lab.UntilStatusAsync("no, 1 of 3 regions");
        const string Ttl = "`TimeToLiveSpecification`:{`Enabled`:true,`AttributeName`:`n`}";
        string[] failures = await Task.WhenAll(
            _lab.Us.FailAsync("GetItem", Table, Key("a") + ",`ConsistentRead`:true"),
            _lab.Us.FailAsync("CreateBackup", Table, "`BackupName`:`late`"),
            _lab.Us.FailAsync("UpdateTimeToLive", Table, Ttl),
            _lab.Us.FailAsync("DeleteItem", Table, Key("b")));

        // A change that has reached a gateway has an unknown outcome.
        Assert.Matches("^503 503 50[03] 50[03]$", string.Join(' ', failures.Select(static one => one[..3])));
        Assert.Equal(1, await _lab.Us.ReadAsync(Table, "a", isStrong: false));
        await _lab.Us.DoAsync("UpdateItem", "plain", Add("a", 1));
        await UntilChecksAsync("no quorum of the stretch cluster", 4);
        Assert.Equal(0, await _lab.Us.ReadMetricAsync("dynacluster_strong_quorum", StrongLab.Stretch));

        await _lab.OnSiteAsync("start", _lab.Ap);
        await _lab.Ap.UntilWritableAsync(Table);
        await _lab.Cli.DoAsync("lab", "kill", "--region", StrongLab.Stretch);
        Assert.Contains("still belongs to stretch-1", (await runbook.TryAsync("dyna table promote", inUs)).Output);
        await runbook.RunAsync("dyna region remove stretch-1", inUs);
        Assert.Contains("dyna table promote", await _lab.Us.FailAsync("UpdateItem", Table, Add("a", 1)));
        await UntilChecksAsync("the stretch cluster has been removed", 4);
        await runbook.RunAsync("dyna table promote", inUs);
        await _lab.Us.UntilAsync(Table, "ACTIVE");
        await UntilChecksAsync("no global table is stopped", 0);
        await _lab.Us.DoAsync("UpdateItem", Table, Add("a", 1));
        Assert.Equal(
            (2, 1), (await _lab.Us.ReadAsync(Table, "a"), await _lab.Eu.ReadAsync(Table, "a", isStrong: false)));
    }

    [Fact(Explicit = true)]
    public async Task HazardG18_A_new_owner_knows_the_tokens_of_a_former_owner_that_is_down()
    {
        const int Tokens = 20;
        async Task TransferAllAsync(StrongRegion region, int count)
        {
            for (int turn = 0; turn < count; turn++)
            {
                string actions = string.Join(',', new[] { "sum", $"turn{turn}" }.Select(
                    static key => $"{{`Update`:{{`TableName`:`{Table}`,{Add(key, 1)}}}}}"));
                await Eventually.IsSoAsync("a transaction succeeds", async () => (await region.CallAsync(
                    "TransactWriteItems", null, $"`ClientRequestToken`:`t{turn}`,`TransactItems`:[{actions}]"))
                    .Status == 200);
            }

            Assert.Equal(count, await region.ReadAsync(Table, "sum"));
        }

        await _lab.InitializeAsync();
        await _lab.Us.CreateAsync(Table);
        await TransferAllAsync(_lab.Us, Tokens);
        await _lab.ConvertAsync(Table);
        await _lab.OnSiteAsync("kill", _lab.Us);
        await TransferAllAsync(_lab.Eu, 2 * Tokens);

        await _lab.OnSiteAsync("start", _lab.Us);
        await _lab.Us.UntilWritableAsync(Table);
        string others = $"{StrongLab.Member("Delete", _lab.Us.Name)},{StrongLab.Member("Delete", _lab.Ap.Name)}";
        await _lab.Eu.DoAsync("UpdateTable", Table, $"`ReplicaUpdates`:[{others}]");
        await _lab.Eu.UntilAsync(Table, "ACTIVE");
        await _lab.Cli.DoAsync("lab", "kill", "--region", StrongLab.Stretch);
        await _lab.Cli.DoAsync("lab", "kill", "--region", _lab.Us.Name);
        await TransferAllAsync(_lab.Eu, 3 * Tokens);
    }

    [Fact(Explicit = true)]
    public async Task A_table_that_has_lost_its_other_replica_is_dissolved_by_deleting_its_witness()
    {
        string witness = $"`GlobalTableWitnessUpdates`:[{StrongLab.Member("Delete", "ap-south-1")}]";
        await _lab.InitializeAsync();
        await _lab.Us.CreateAsync(Table);
        await _lab.ConvertAsync(Table, hasWitness: true);
        await _lab.Eu.DoAsync("UpdateItem", Table, Add("a", 1));
        Assert.Contains("the replica in eu-west-1 in the same", await _lab.Us.FailAsync("UpdateTable", Table, witness));

        await _lab.Cli.DoAsync("lab", "kill", "--region", _lab.Eu.Name);
        Runbook runbook = new("runbooks/strong-tables.md", _lab.Cli.Folder);
        foreach (string cluster in (string[])[StrongLab.Stretch, _lab.Us.Name])
        {
            await runbook.RunAsync(
                "dyna region remove us-east-1", "us-east-1", _lab.Eu.Name, "--endpoint HOST:8001", $"--dir {cluster}");
        }

        await _lab.Us.UntilAsync(Table, "STRONG ACTIVE witness ACTIVE");
        await _lab.Us.DoAsync("UpdateTable", Table, witness);

        await _lab.Us.UntilAsync(Table, "ACTIVE");
        Assert.Equal(1, await _lab.Us.ReadAsync(Table, "a"));
    }

    [Fact(Explicit = true)]
    public async Task HazardG26_Only_one_of_the_regions_that_reach_each_other_promotes_a_table()
    {
        Task<(int Code, string Output)> RunAsync(StrongRegion region, params string[] words)
            => _lab.Cli.RunAsync([.. words, "--region", region.Name]);
        Task<(int Code, string Output)> PromoteAsync(StrongRegion region)
            => RunAsync(region, "table", "promote", Table, "--accept-loss");
        Runbook runbook = await StartAsync();
        await _lab.Cli.DoAsync("lab", "kill", "--region", StrongLab.Stretch);
        foreach (StrongRegion region in _lab.Regions)
        {
            await runbook.RunAsync("dyna region remove stretch-1", "--endpoint HOST:8001", $"--dir {region.Name}");
        }

        int[] codes = [.. (await Task.WhenAll(_lab.Regions.Select(PromoteAsync))).Select(static one => one.Code)];
        Assert.InRange(codes.Count(static code => code == 0), 0, 1);
        StrongRegion winner = _lab.Regions[Math.Max(0, Array.IndexOf(codes, 0))];
        (StrongRegion second, StrongRegion third) =
            (_lab.Regions.First(one => one != winner), _lab.Regions.Last(one => one != winner));
        Assert.Equal(0, (await PromoteAsync(winner)).Code);
        Assert.Contains($"has been promoted in {winner.Name}", (await PromoteAsync(second)).Output);
        Assert.Contains("dyna table promote", await second.FailAsync("UpdateItem", Table, Add("a", 1)));

        await _lab.Cli.DoAsync("lab", "kill", "--region", winner.Name);
        Assert.Contains($"{winner.Name} is unreachable", (await RunAsync(second, "table", "promote", Table)).Output);
        Assert.Contains($"{winner.Name} is unreachable", (await PromoteAsync(second)).Output);
        await _lab.Cli.DoAsync("lab", "start", "--region", winner.Name);
        await Eventually.IsSoAsync("the doctor reports both promotions", async ()
            => (await RunAsync(second, "doctor", "--json")).Output.Contains("double-promotion"));

        await Task.WhenAll(winner.DoAsync("DeleteTable", Table), second.DoAsync("DeleteTable", Table));
        Assert.Equal(0, (await PromoteAsync(third)).Code);
    }

    /// <summary>Waits for a result of `region status --check` in us-east-1, and then compares the other checks.
    /// </summary>
    private async Task UntilChecksAsync(string text, int code)
    {
        Task<(int Code, string Output)> RunAsync(params string[] words)
            => _lab.Cli.RunAsync([.. words, "--region", _lab.Us.Name]);
        await Eventually.IsSoAsync($"the check prints '{text}'", async ()
            => await RunAsync("region", "status", "--check") is var check && check.Code == code
                && check.Output.Contains(text) ? null : check.ToString());
        foreach (string[] words in (string[][])[["status", "--check"], ["region", "status"]])
        {
            (int exit, string output) = await RunAsync(words);
            Assert.Equal((0, code == 4), (exit, output.Contains($"Warning: The table {Table} rejects writes")));
        }

        Assert.Equal(code == 4, (await RunAsync("doctor", "--json")).Output.Contains("stopped-tables"));
    }

    [Fact(Explicit = true)]
    public async Task HazardG26_A_promotion_names_a_region_that_has_not_removed_the_stretch_cluster()
    {
        Task<(int Code, string Output)> RunAsync(params string[] words)
            => _lab.Cli.RunAsync([.. words, "--region", _lab.Us.Name]);
        Runbook runbook = await StartAsync();
        Task RemoveAsync(StrongRegion region)
            => runbook.RunAsync("dyna region remove stretch-1", "--endpoint HOST:8001", $"--dir {region.Name}");
        await _lab.Cli.DoAsync("lab", "kill", "--region", StrongLab.Stretch);
        await RemoveAsync(_lab.Us);

        string promoted = (await RunAsync("table", "promote", Table, "--accept-loss")).Output;

        Assert.Matches($"(?s)is now an independent table.*{_lab.Regions[1].Name} accepts writes", promoted);
        Assert.Contains("double-promotion", (await RunAsync("doctor", "--json")).Output);
        await Task.WhenAll(_lab.Regions.Skip(1).Select(RemoveAsync));
        Assert.DoesNotMatch("double-promotion|unchecked-regions", (await RunAsync("doctor", "--json")).Output);
    }

    private async Task<Runbook> StartAsync()
    {
        await _lab.InitializeAsync();
        await _lab.Us.CreateAsync(Table);
        await _lab.ConvertAsync(Table);
        return new Runbook("runbooks/strong-tables.md", _lab.Cli.Folder);
    }

    /// <summary>Each transfer also counts itself in an item of its own.</summary>
    private static async Task TransferAsync(StrongRegion region, List<string> acknowledged, CancellationToken stop)
    {
        for (int turn = 0; !stop.IsCancellationRequested; turn++)
        {
            string id = $"{region.Name}/{turn}";
            string[] updates =
                [Add($"account{turn % Accounts}", -turn), Add($"account{(turn + 1) % Accounts}", turn), Add(id, 1)];
            string actions =
                string.Join(',', updates.Select(static one => $"{{`Update`:{{`TableName`:`{Table}`,{one}}}}}"));
            try
            {
                if ((await region.CallAsync("TransactWriteItems", null, $"`TransactItems`:[{actions}]")).Status == 200)
                {
                    acknowledged.Add(id);
                }
            }
            catch (HttpRequestException)
            {
                // The region is down.
            }

            await Task.Delay(s_pause, TimeProvider.System, CancellationToken.None); // leaves CPU time for the lab
        }
    }
}
