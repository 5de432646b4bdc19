using DynaCluster.Doctor;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Cli.Doctor;

public sealed class ClusterChecksTests
{
    /// <param name="zones">A letter for each node.</param>
    [Theory]
    [InlineData("aabbcc", "", false)]
    [InlineData("aabc", "", false)]
    [InlineData("aaabcc", "", true)]
    [InlineData("aaabcc", "Connection refused", false)]
    public void Uneven_zones_are_reported_while_all_nodes_respond(string zones, string silence, bool isReported)
    {
        ClusterFacts facts = new(new(), new());
        foreach ((int at, char zone) in zones.Index())
        {
            ulong id = (ulong)at + 1;
            facts.Status.Nodes.Add(new NodeReport
            {
                Definition = new() { Id = id, Zone = $"{zone}", Storage = true, State = NodeState.Active },
            });
            facts.Inspection.Nodes.Add(new NodeInspection { Node = id, Silence = zone == 'b' ? silence : "" });
        }

        IEnumerable<Finding?> findings = new ClusterChecks(facts, TimeProvider.System).All();

        Assert.Equal(isReported, findings.Any(static finding => finding?.Check == "uneven-zones"));
    }

    [Theory]
    [InlineData("0.2.0", true)]
    [InlineData("0.1.0", false)]
    public void An_option_is_compared_only_between_nodes_of_one_version(string version, bool isReported)
    {
        ClusterFacts facts = new(new(), new());
        facts.Inspection.Nodes.Add(new NodeInspection { Node = 1, Version = "0.2.0", Settings = { ["new"] = "on" } });
        facts.Inspection.Nodes.Add(new NodeInspection { Node = 2, Version = version });

        IEnumerable<Finding?> findings = new ClusterChecks(facts, TimeProvider.System).All();

        Assert.Equal(isReported, findings.Any(static finding => finding?.Check == "options"));
    }

    [Fact]
    public void A_failing_archive_comes_before_the_problems_of_the_configuration()
    {
        ClusterFacts facts = new(new(), new()) { BackupProblems = ["The archive is full."] };

        List<string> checks = [.. facts.Examine(TimeProvider.System).Select(static finding => finding.Check)];

        Assert.InRange(checks.IndexOf("backups"), 0, checks.IndexOf("encryption"));
    }
}
