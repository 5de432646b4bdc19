using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Model.Encryption;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Salvage;
using DynaCluster.Placement.Catalog;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Upgrades;

/// <summary>Clusters of earlier versions are upgraded after a full stop. All these tests use the same node ports, so
/// they must stay in one class, whose tests run one at a time.</summary>
[Trait("Suite", "fixtures")]
public sealed class FrozenClusterTests
{
    public static TheoryData<string> Sets => [.. FrozenSet.All.Select(static set => set.Name)];

    public static TheoryData<string> SetsWithOpenWork
        => [.. FrozenSet.All.Where(static set => set.HasOpenWork).Select(static set => set.Name)];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory(Explicit = true)]
    [MemberData(nameof(Sets))]
    public async Task A_killed_cluster_opens_whole_with_all_three_nodes(string set)
    {
        await using FrozenCluster cluster = await FrozenCluster.ExtractAsync(FrozenSet.Named(set));
        await cluster.StartAllAsync();
        await using (FrozenContents contents = new(cluster, node: 0))
        {
            await contents.CheckAsync();
            await contents.WriteOnAsync();
            await contents.CheckSettingsAsync();
        }

        await cluster.KillAllAsync();
        await cluster.StartAllAsync();
        await using FrozenContents restarted = new(cluster, node: 1);
        await restarted.CheckAsync();
        await cluster.CheckDigestsAsync();
    }

    /// <param name="absent">0 is the founder and led the coordinator group of the committed transaction, 1 ran the
    /// import, and 2 was the router of both transactions.</param>
    [Theory(Explicit = true)]
    [InlineData("a4ba5ae", 0)]
    [InlineData("e994aff", 1)]
    [InlineData("940faeec", 2)]
    [InlineData("495dab0d", 0)]
    [InlineData("fe19441a-level-1", 2)]
    [InlineData("fe19441a-level-27", 1)]
    public async Task A_killed_cluster_opens_whole_with_two_nodes_and_the_third_returns(string set, int absent)
    {
        await using FrozenCluster cluster = await FrozenCluster.ExtractAsync(FrozenSet.Named(set));
        int[] present = [.. FrozenCluster.Nodes.Except([absent])];
        await cluster.StartAsync(present);
        await using (FrozenContents contents = new(cluster, present[0]))
        {
            await contents.CheckAsync();
            await contents.WriteOnAsync();
        }

        await cluster.StartAllAsync();
        await using FrozenContents returned = new(cluster, absent);
        await returned.CheckAsync();
        await returned.CheckSettingsAsync();
        await cluster.CheckDigestsAsync();
    }

    /// <summary>The others may still return with their old version, and the node must then do so too.</summary>
    [Fact(Explicit = true)]
    public async Task A_node_keeps_its_manifest_until_the_cluster_has_accepted_it()
    {
        await using FrozenCluster cluster = await FrozenCluster.ExtractAsync(FrozenSet.Named("940faeec"));
        NodeSetup first = cluster.Places[0];
        string manifest = Path.Combine(first.Data, "dynacluster.folder");
        string before = await File.ReadAllTextAsync(manifest, Token);

        Task starting = cluster.StartAsync(0);
        await Eventually.IsSoAsync("the node waits for the others", async () => File.Exists(first.Log)
            && await File.ReadAllTextAsync(first.Log, Token) is var log
            && log.Contains("CatalogUnreachable", StringComparison.Ordinal));
        Assert.Equal(before, await File.ReadAllTextAsync(manifest, Token));

        await Task.WhenAll(starting, cluster.StartAsync(1));
        Assert.NotEqual(before, await File.ReadAllTextAsync(manifest, Token));
    }

    [Theory(Explicit = true)]
    [MemberData(nameof(Sets))]
    public async Task A_set_has_three_nodes_at_its_feature_level(string set)
    {
        using TemporaryFolder folder = new();
        FrozenSet frozen = FrozenSet.Named(set);
        await frozen.ExtractAsync(folder.Path);
        Assert.Equal(
            [frozen.Level, frozen.Level, frozen.Level],
            Read(folder).Catalog.Nodes.Values.Select(static node => Math.Max(node.Level, 1))); // a4ba5ae stores 0
    }

    [Theory(Explicit = true)]
    [MemberData(nameof(SetsWithOpenWork))]
    public async Task A_set_has_its_jobs_partly_done(string set)
    {
        using TemporaryFolder folder = new();
        FrozenSet frozen = FrozenSet.Named(set);
        await frozen.ExtractAsync(folder.Path);
        CatalogSnapshot catalog = Read(folder).Catalog;

        ImportJob import = Assert.Single(catalog.Imports);
        Assert.Equal((FrozenContents.Imported, 0), (import.TableName, import.EndedAtMs));
        Assert.InRange(import.Progress.Rows, 1, FrozenContents.ImportedItems - 1);
        if (frozen.HasBackup)
        {
            Job backup = Assert.Single(catalog.Jobs, static job => job.Id.Kind == JobKind.Backup);
            Assert.Equal((FrozenContents.Accounts, JobPhase.Running), (backup.Table.Name, backup.Phase));
            Assert.Equal([true, false, true], backup.Parts.Select(static part => part.IsDone));
        }
    }

    /// <summary>A salvage lists the prepared parts for which it finds no commit.</summary>
    [Theory(Explicit = true)]
    [MemberData(nameof(SetsWithOpenWork))]
    public async Task A_set_has_prepared_parts_of_an_undecided_and_of_a_committed_transaction(string set)
    {
        using TemporaryFolder folder = new();
        await FrozenSet.Named(set).ExtractAsync(folder.Path);
        DiscardedPart undecided = Assert.Single(Read(folder).Discarded);
        Assert.True(undecided.IsAborted);

        // Group 1 has the decision, and no prepared part.
        Array.ForEach(NodesIn(folder), static node => Directory.Delete(Path.Combine(node, "groups", "1"), true));
        Assert.Single(Read(folder).Discarded, part => part.Id != undecided.Id);
    }

    private static string[] NodesIn(TemporaryFolder folder) => Directory.GetDirectories(folder.Path, "n?");

    /// <summary>Replays the logs without starting a server.</summary>
    private static (CatalogSnapshot Catalog, IReadOnlyList<DiscardedPart> Discarded) Read(TemporaryFolder folder)
    {
        using TemporaryFolder scratch = new();
        using StoppedCluster stopped = new(NodesIn(folder), scratch.Path, MasterKeys.None, TimeProvider.System, Token);
        SalvagedContent data = stopped.ReadData(new NodeSite("", "", ""), static (_, _) => { }, Token);
        return (data.Catalog, data.Discarded);
    }
}
