using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Node.Cluster;

/// <summary>Nodes on ports that are picked for them (--node-port 0). A server of another test could be given one of
/// these ports during the restart, so no other test runs at the same time.</summary>
[Collection<ExclusiveCollection>]
public sealed class JoinTests
{
    [Fact(Explicit = true)]
    public async Task Nodes_that_join_at_once_become_voters_and_find_each_other_when_all_start_anew()
    {
        using TemporaryFolder folder = new();
        string[] folders = [.. Enumerable.Range(1, 3).Select(node => Path.Combine(folder.Path, $"n{node}"))];
        await using JoinedTrio trio = await JoinedTrio.StartAsync(folders);
        string[] before = await AddressesAsync(trio);
        await trio.RestartAsync();
        await trio.WaitUntilWholeAsync();
        Assert.Equal(before, await AddressesAsync(trio));
    }

    private static async Task<string[]> AddressesAsync(JoinedTrio trio)
        => [.. (await trio.StatusAsync()).Nodes.Select(static node => node.Definition.NodeAddress)];
}
