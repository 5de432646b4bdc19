using System.Globalization;
using System.Text.RegularExpressions;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Cli.Lab;

/// <summary>A lab whose regions run in network namespaces, with a delay between them.</summary>
[Collection<ExclusiveCollection>]
public sealed class LabNetworkTests
{
    [Fact(Explicit = true)]
    public async Task Regions_with_long_lines_have_networks_of_their_own()
    {
        Assert.SkipUnless(
            Environment.IsPrivilegedProcess && File.Exists("/dev/net/tun") && Shell.Has("ip") && Shell.Has("nsenter"),
            "needs Linux, root, /dev/net/tun, ip and nsenter");
        await using LabCli lab = new();
        string up = await lab.DoAsync(
            "lab", "up", "--regions", "2", "--zones", "1", "--delay", "150", "--port", $"{lab.BasePort}");
        string[] doors = [.. Regex.Matches(up, @"--endpoint-url (\S+)").Select(static found => found.Groups[1].Value)];
        string[] hosts = [.. doors.Select(static door => new Uri(door).Host)];
        Assert.Equal(2, hosts.Distinct().Count());

        // A packet and its answer need twice the delay.
        string space = $"dl{lab.BasePort}s{hosts[0].Split('.')[2]}n1";
        string seconds = await Shell.MustAsync(
            $"nsenter --net=/var/run/netns/{space} curl -s -o /dev/null -w '%{{time_connect}}' {doors[1]}");
        Assert.True(double.Parse(seconds, CultureInfo.InvariantCulture) >= 0.3, $"it took {seconds} s");
        await lab.DoAsync("lab", "down", "--delete");
        Assert.DoesNotContain($"dl{lab.BasePort}", await Shell.MustAsync("ip netns list"), StringComparison.Ordinal);
    }
}
