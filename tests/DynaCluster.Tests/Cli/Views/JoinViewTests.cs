using DynaCluster.Cli.Views;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Cli.Views;

public sealed class JoinViewTests
{
    [Fact]
    public void A_new_zone_is_suggested_until_there_are_three()
        => Assert.Contains("--zone zone-3 ", Text(StatusBed.Cluster(nodes: 2)), StringComparison.Ordinal);

    [Fact]
    public void The_smallest_zone_is_suggested()
        => Assert.Contains("--zone zone-2 ", Text(StatusBed.WithDisks(9, 5, 7)), StringComparison.Ordinal);

    [Theory]
    [InlineData("--bind 0.0.0.0 --advertise HOST \\")]
    [InlineData("--certs CERTS")]
    [InlineData("--master-key SOURCE")]
    [InlineData("--kinesis-endpoint URL")]
    [InlineData("--archive '/mnt/our backups'")]
    public void An_option_appears_only_if_the_cluster_needs_it(string option)
    {
        ClusterStatusResponse status = StatusBed.Cluster(nodes: 1);
        Assert.DoesNotContain(option, Text(status), StringComparison.Ordinal);
        status.Nodes[0].Definition.MergeFrom(
            new NodeDefinition { NodeAddress = "db1:8002", Tls = true, Kinesis = true, MasterKeys = { 1 } });
        ArchiveStatusResponse archive = new() { Location = "/mnt/our backups", Timeline = "t" };
        Assert.Contains(option, Text(status, archive), StringComparison.Ordinal);
    }

    private static string Text(ClusterStatusResponse status, ArchiveStatusResponse? archive = null)
        => string.Join('\n', new JoinView(status, null).ForMachine(archive));
}
