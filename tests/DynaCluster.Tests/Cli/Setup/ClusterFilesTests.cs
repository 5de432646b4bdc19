using System.Text.Json.Nodes;
using DynaCluster.Cli;
using DynaCluster.Cli.Setup;
using DynaCluster.Tests.Storage;

namespace DynaCluster.Tests.Cli.Setup;

public sealed class ClusterFilesTests : IDisposable
{
    private static readonly ClusterPlan s_plan = new(
        ["db1", "10.0.0.2", "fd00::3", "db4"], ["a", "b", "c"], "s3://b-1/p")
    {
        Region = "eu-west-1",
        Account = "123456789012",
        LoadBalancer = null,
        S3Endpoint = null,
        DataDirectory = "/data",
        Binary = "/opt/dynacluster",
    };

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Every_node_joins_the_others_and_only_the_first_may_create_the_cluster()
    {
        s_plan.Check();
        Write();

        JsonNode[] nodes =
        [
            .. s_plan.Hosts.Select(host
                => JsonNode.Parse(File.ReadAllText(_folder[$"nodes/{ClusterPlan.FolderOf(host)}/dynacluster.json"]))!),
        ];
        Assert.Equal(["a", "b", "c", "a"], nodes.Select(static node => (string?)node["zone"]));
        Assert.Equal("10.0.0.2:8002,[fd00::3]:8002,db4:8002", (string?)nodes[0]["join"]);
        Assert.Equal([true, false, false, false], nodes.Select(static node => node["bootstrap-file"] is not null));
        Assert.Equal([true, null, null, null], nodes.Select(static node => (bool?)node["incremental-backups"]));
        Assert.Equal([_folder["secrets/certs/ca.key"]], Files("ca.key"));
    }

    [Fact]
    public void Only_the_owner_can_read_the_secrets()
    {
        Write();

        string[] secrets = [.. Files("*.key"), .. Files("*.credentials"), .. Files("*.token"), .. Files("environment")];
        Assert.Equal(22, secrets.Length);
        Assert.All(secrets, static path => Assert.True(
            OperatingSystem.IsWindows() || File.GetUnixFileMode(path) is UnixFileMode.UserRead
                or (UnixFileMode.UserRead | UnixFileMode.UserWrite)));
    }

    [Fact]
    public void A_second_run_changes_nothing()
    {
        Write();
        Dictionary<string, string> before = Files("*").ToDictionary(static path => path, File.ReadAllText);

        Assert.Contains("is not empty", Assert.Throws<CliException>(Write).Message);

        Assert.Equal(before, Files("*").ToDictionary(static path => path, File.ReadAllText));
    }

    [Theory]
    [InlineData("a b")]
    [InlineData("a'b")]
    [InlineData("$(id)")]
    [InlineData("a\n")]
    [InlineData("..")]
    [InlineData("%h")]
    [InlineData("")]
    public void Text_that_would_need_quoting_is_rejected(string text)
    {
        ClusterPlan[] plans =
        [
            s_plan with { Hosts = ["db1", "db2", text] }, s_plan with { Zones = ["a", "b", text] },
            s_plan with { LoadBalancer = text }, s_plan with { Archive = "/mnt/" + text },
            s_plan with { DataDirectory = "/" + text }, s_plan with { Binary = "/" + text },
            s_plan with { Region = text }, s_plan with { Account = text }, s_plan with { S3Endpoint = text },
        ];

        Assert.All(plans, static plan => Assert.Throws<CliException>(plan.Check));
    }

    [Fact]
    public void A_plan_that_would_not_survive_a_failure_is_rejected()
    {
        ClusterPlan[] plans =
        [
            s_plan with { Hosts = ["db1", "db2"] }, s_plan with { Hosts = ["db1", "db2", "db1"] },
            s_plan with { Hosts = ["db1", "db2", "10.0.0.300"] },
            s_plan with { Zones = ["a", "b", "a"] }, s_plan with { Archive = "/data/archive" },
        ];

        Assert.All(plans, static plan => Assert.Throws<CliException>(plan.Check));
    }

    private void Write() => new ClusterFiles(s_plan, TimeProvider.System).WriteTo(_folder.Path);

    private string[] Files(string pattern) => Directory.GetFiles(_folder.Path, pattern, SearchOption.AllDirectories);
}
