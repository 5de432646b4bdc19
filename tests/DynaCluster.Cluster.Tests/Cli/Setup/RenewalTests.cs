using DynaCluster.Cluster.Tests.Cli.Lab;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Cli.Setup;

[Trait("Suite", "production")]
public sealed class RenewalTests : IAsyncLifetime
{
    private RunFolder _folder = null!; // set before the test

    public async ValueTask InitializeAsync()
    {
        _folder = await RunFolder.CreateAsync();
        await RunAsync("certs create certs --host db1,balancer");
    }

    public ValueTask DisposeAsync() => _folder.DisposeAsync();

    [Fact(Explicit = true)]
    public async Task A_renewal_names_the_hosts_that_it_drops_and_the_command_that_keeps_them()
    {
        Assert.DoesNotContain("not valid", await RunAsync("certs renew certs --host db1,balancer,db2"));

        Assert.Matches(
            "not valid for db1, balancer, db2.* --host '?db3,db1,balancer,db2",
            await RunAsync("certs renew certs --host db3"));
    }

    [Fact(Explicit = true)]
    public async Task A_damaged_certificate_can_be_issued_again_by_the_same_authority()
    {
        File.WriteAllText(_folder.At("certs/tls.crt"), "");

        (int code, string advice) = await LabCli.RunInAsync(_folder.Path, "certs", "renew", "certs");
        await RunAsync("certs create new --authority certs --region us-east-1 --host db1");

        Assert.NotEqual(0, code);
        Assert.Contains("dyna certs create NEW_DIR --authority certs", advice);
        Assert.Equal(File.ReadAllText(_folder.At("certs/ca.crt")), File.ReadAllText(_folder.At("new/ca.crt")));
    }

    private async Task<string> RunAsync(string words)
    {
        (int code, string output) = await LabCli.RunInAsync(_folder.Path, words.Split(' '));
        Assert.True(code == 0, output);
        return output;
    }
}
