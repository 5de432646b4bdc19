using DynaCluster.Cli.Moving;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Cli.Moving;

public sealed class RestoreReportTests
{
    [Theory]
    [InlineData("Failed", true, false)]
    [InlineData("Setting", true, false)]
    [InlineData("Missing", false, false)]
    [InlineData("Missing", true, true)]
    public void What_is_left_out_fails_the_restore_unless_it_was_allowed(string kind, bool allows, bool succeeds)
    {
        RestoreReport report = new(allows, static _ => { });
        report.Add(new LeftOut(Enum.Parse<LeftOutKind>(kind), "t", "reason"));
        Assert.Equal(succeeds, (bool)report.ToJson("c")["succeeded"]!);
    }

    [Fact]
    public void Settings_that_reach_outside_are_listed_with_their_commands_and_fail_nothing()
    {
        NodeReport node = new() { Alive = true, Definition = new() { HttpAddress = "n:1" } };
        OmittedSettings omitted = new(new ClusterStatusResponse { Region = "us", Nodes = { node } });
        TableDefinition table = new()
        {
            Name = "t",
            Global = new() { Replicas = { new TableReplica { Region = "eu", RegionId = 1 } } },
            Kinesis = { new KinesisDestination { StreamArn = "a;b", Status = KinesisStatus.Active } },
        };
        RegionDefinition region = new() { Name = "eu", Endpoints = { "e:2" } };
        List<string> commands = [];
        RestoreReport report = new(allowsMissing: false, line => commands.Add(line.Split("Run: ")[1]));
        report.Add(omitted.Of(new LostClusterSettings { Regions = { region } }));
        report.Add(omitted.Of(new LostTable { Table = table }));
        const string Target = " --region us --endpoint-url http://n:1";
        Assert.Equal(
            [
                "dyna region add eu --endpoints e:2",
                "aws dynamodb update-table --table-name t --replica-updates 'Create={RegionName=eu}'" + Target,
                "aws dynamodb enable-kinesis-streaming-destination --table-name t --stream-arn 'a;b'" + Target,
            ],
            commands);
        Assert.True(report.Succeeded);
    }

    [Fact]
    public void The_command_for_a_strongly_consistent_table_keeps_its_mode_and_its_witness()
    {
        OmittedSettings omitted = new(new ClusterStatusResponse { Region = "us" });
        GlobalTable global = new() { Ownership = new() { Stretch = 2, Witness = "ap" } };
        global.Replicas.Add([new() { Region = "eu", RegionId = 1 }, new() { Region = "stretch", RegionId = 2 }]);
        List<string> lines = [];
        new RestoreReport(allowsMissing: false, lines.Add)
            .Add(omitted.Of(new LostTable { Table = new() { Name = "t", Global = global } }));
        Assert.Contains(
            "--multi-region-consistency STRONG --replica-updates 'Create={RegionName=eu}' "
                + "--global-table-witness-updates 'Create={RegionName=ap}'",
            Assert.Single(lines));
    }
}
