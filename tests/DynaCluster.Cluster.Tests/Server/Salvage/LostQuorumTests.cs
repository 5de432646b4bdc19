using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Elasticity;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Server.Salvage;

/// <summary>Encrypted nodes are destroyed during transfers and a split. A transfer is a transaction that writes two
/// items of its own, so the restored table shows whether it is complete.</summary>
[Trait("Suite", "disasters")]
public sealed class LostQuorumTests : IDisposable
{
    private const string Table = "transfers";

    /// <summary>The upper half of group 1, which is the first of two groups.</summary>
    private const string ChildHashes = "4000000000000000-7fffffffffffffff";

    private readonly SalvageSite _site = new();

    /// <summary>When each transfer was acknowledged; null if it was not.</summary>
    private readonly ConcurrentDictionary<int, DateTimeOffset?> _transfers = [];

    private int _lastTransfer;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _site.Dispose();

    [Theory(Explicit = true)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task One_survivor_gives_all_that_it_has_and_a_majority_gives_everything(bool isSurvivorBehind)
    {
        string key = _site.CreateKey("master.key");
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(3, "--master-key", key);
        await Clients.CreateTableAsync(cluster.Sdk, Table);
        await cluster.Operator.SplitIntoAsync(2);
        await cluster.UntilSteadyAsync();
        int onSurvivor = await DestroyDuringTransfersAsync(cluster, isSurvivorBehind);
        string[] folders = [.. cluster.Nodes.Places.Take(3).Select(static place => place.Data)];

        string report = await _site.SalvageAsync([folders[2]], $"--to archive --master-key {key}");
        DateTimeOffset uncertainFrom = DateTimeOffset.Parse(
            Regex.Match(report, @"had not ended before (\S+) may be incomplete").Groups[1].Value,
            CultureInfo.InvariantCulture);
        ILookup<int, string> parts = await RestoreAsync(report, key);
        Assert.All(Enumerable.Range(1, onSurvivor), transfer => Assert.Equal(2, parts[transfer].Count()));
        Assert.DoesNotContain(_transfers, one => parts[one.Key].Count() < 2 && one.Value < uncertainFrom);
        Assert.Contains(_transfers, one => one.Value < uncertainFrom); // the report does not just doubt everything
        Assert.True(!isSurvivorBehind || _transfers.Any(one => one.Value is not null && !parts.Contains(one.Key)));

        report = await _site.SalvageAsync(folders[1..], $"--to archive --master-key {key}");
        // Node 2 may have stopped before it created the log of the split's child, which then has no majority here.
        Assert.DoesNotMatch($"Writes to the hashes (?!{ChildHashes})", report);
        parts = await RestoreAsync(report, key);
        Assert.All(parts, static transfer => Assert.Equal(2, transfer.Count()));
        Assert.DoesNotContain(_transfers, one => one.Value is not null && !parts.Contains(one.Key));
    }

    /// <returns>The transfers up to this number are on node 2.</returns>
    private async Task<int> DestroyDuringTransfersAsync(ElasticCluster cluster, bool isSurvivorBehind)
    {
        const int First = 100;
        while (_lastTransfer < First)
        {
            await TransferAsync(cluster.Sdk);
        }

        await cluster.UntilCaughtUpAsync();
        using AmazonDynamoDBClient client = Clients.Create(cluster.First.Door.ToString(), TimeSpan.FromSeconds(5));
        bool isRunning = true;
        Task load = Task.WhenAll(Enumerable.Range(0, 8).Select(async _ =>
        {
            while (Volatile.Read(ref isRunning))
            {
                await TransferAsync(client).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }));
        uint task = (await cluster.Operator.BeginSplitAsync(1)).Id;
        await cluster.Operator.UntilAsync(
            "the group has split", status => status.Tasks.Any(one => one.Task.Id == task && one.Task.Child != 0));
        if (isSurvivorBehind)
        {
            cluster.Nodes.Pause(2);
            int paused = _lastTransfer;
            await Eventually.IsSoAsync("the other nodes have committed more", ()
                => Task.FromResult(_transfers.Count(one => one.Key > paused && one.Value is not null) > 20));
        }

        await Task.WhenAll(cluster.Nodes.KillAsync(0), cluster.Nodes.KillAsync(1));
        Volatile.Write(ref isRunning, false);
        await cluster.Nodes.KillAsync(2);
        await load;
        return First;
    }

    private async Task TransferAsync(AmazonDynamoDBClient client)
    {
        int transfer = Interlocked.Increment(ref _lastTransfer);
        TransactWriteItem Part(string name)
            => new() { Put = new() { TableName = Table, Item = new() { ["pk"] = new($"{transfer} {name}") } } };

        _transfers[transfer] = null;
        await client.TransactWriteItemsAsync(new() { TransactItems = [Part("debit"), Part("credit")] }, Token);
        _transfers[transfer] = TimeProvider.System.GetUtcNow();
    }

    private async Task<ILookup<int, string>> RestoreAsync(string report, string key)
    {
        await using ServerProcess server = await _site.RestoreAsync(report, "--master-key", key);
        using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
        return (await SalvageSite.ScanAsync(client, Table)).Select(static item => item["pk"].S.Split(' '))
            .ToLookup(static words => int.Parse(words[0], CultureInfo.InvariantCulture), static words => words[1]);
    }
}
