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
}
