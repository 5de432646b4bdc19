using System.Text.Json;
using DynaCluster.Cli.Views;
using DynaCluster.Protocol;
using Microsoft.Extensions.Time.Testing;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace DynaCluster.Tests.Cli.Views;

/// <summary>What `dyna status` shows.</summary>
public sealed class StatusViewTests
{
    private static readonly FakeTimeProvider s_time = new(StatusBed.Now);

    [Fact]
    public void The_first_line_says_how_safe_the_data_is()
        => Assert.StartsWith(
            "1 of 3 nodes unreachable since 11:40: one more failure would stop all groups.",
            Render(StatusBed.Cluster(silent: [3])), StringComparison.Ordinal);

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public void The_first_line_is_green_only_if_a_node_may_fail(int nodes, bool isGreen)
    {
        IAnsiConsole console = AnsiConsole.Create(new() { Out = new AnsiConsoleOutput(TextWriter.Null) });
        StatusReport report = StatusReport.Of(StatusBed.Cluster(nodes), s_time, new Dictionary<ulong, string>());
        Assert.Equal(
            isGreen ? Color.Green : Color.Yellow,
            StatusView.Of(report, s_time).Render(RenderOptions.Create(console), 80).First().Style.Foreground);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void It_fits_80_columns(bool isLab)
        => Assert.All(
            Render(StatusBed.Cluster(silent: [3]), isLab, width: 200).Split('\n'),
            line => Assert.True(line.TrimEnd().Length <= 80, line));

    [Theory]
    [InlineData("1: leader, at 90")]
    [InlineData("2: follower, at 80, lag 10")]
    [InlineData("3: unknown")]
    [InlineData("Node 3 is unreachable: no answer")]
    [InlineData("2/3")]
    public void It_names_leader_lag_and_silent_nodes(string text)
        => Assert.Contains(text, Render(StatusBed.Cluster(silent: [3])), StringComparison.Ordinal);

    [Theory]
    [InlineData(12_345_678, "clock of node 1 is 12.3 s ahead, so the node cannot lead groups")]
    [InlineData(-600_000, "clock of node 1 is 0.6 s behind, so the node cannot lead groups")]
    public void It_names_a_node_whose_clock_is_off(long ahead, string text)
    {
        ClusterStatusResponse status = StatusBed.Cluster();
        (status.Nodes[0].ClockAheadUs, status.Nodes[0].ClockOff) = (ahead, true);
        Assert.Contains(text, Render(status), StringComparison.Ordinal);
    }

    [Fact]
    public void It_warns_of_stopping_a_removed_node_that_still_has_copies()
        => Assert.Contains(
            "Node 3 is removed but still has replicas of 1 group. Keep it running.",
            Render(StatusBed.Cluster(removed: [3])), StringComparison.Ordinal);

    [Fact]
    public void It_has_the_names_of_a_lab_beside_the_ids()
        => Assert.Matches(@"\n\s*2\s+n1\s+zone-2", Render(StatusBed.Cluster(), isLab: true));

    [Fact]
    public void The_json_has_the_members_that_scripts_rely_on()
    {
        StatusReport report = StatusReport.Of(StatusBed.Cluster(silent: [3]), s_time, new Dictionary<ulong, string>());
        JsonElement json = JsonSerializer.Deserialize<JsonElement>(report.ToJson());
        Assert.Equal("c", json.GetProperty("cluster").GetProperty("id").GetString());
        Assert.False(json.GetProperty("safety").GetProperty("isComplete").GetBoolean());
        JsonElement node = json.GetProperty("nodes")[2];
        Assert.Equal("zone-3", node.GetProperty("zone").GetString());
        Assert.False(node.GetProperty("alive").GetBoolean());
        JsonElement group = json.GetProperty("groups")[0];
        Assert.Equal(1, group.GetProperty("leader").GetInt32());
        Assert.Equal("4000000000000000", group.GetProperty("lowHash").GetString());
        JsonElement replica = group.GetProperty("replicas")[1];
        Assert.Equal("follower", replica.GetProperty("role").GetString());
        Assert.Equal(10, replica.GetProperty("lag").GetInt32());
    }

    [Theory]
    [InlineData(7, "7 s")]
    [InlineData(65, "1 min 5 s")]
    [InlineData(3_720, "1 h 2 min")]
    [InlineData(97_200, "1 d 3 h")]
    public void Uptimes_are_told_in_two_units(int seconds, string text)
        => Assert.Equal(text, StatusView.Duration(TimeSpan.FromSeconds(seconds)));

    [Theory]
    [InlineData(Evacuation.Draining, ClusterTaskState.Running, @"zone-3\s+draining[\s\S]*Task 7 \(drain node 3\)")]
    [InlineData(Evacuation.Draining, ClusterTaskState.Done, @"zone-3\s+drained[\s\S]*dyna task cancel 7")]
    [InlineData(Evacuation.Away, ClusterTaskState.Done, @"zone-3\s+away[\s\S]*dyna node remove 3")]
    public void It_shows_an_evacuated_node(Evacuation evacuation, ClusterTaskState state, string pattern)
    {
        ClusterStatusResponse status = StatusBed.Cluster();
        status.Nodes[2].Definition.Standing = new() { Evacuation = evacuation };
        ClusterTask task = new() { Id = 7, Kind = ClusterTaskKind.Drain, Node = 3, State = state };
        status.Tasks.Add(new TaskReport { Task = task });
        Assert.Matches(pattern, Render(status, width: 200));
    }

    [Theory]
    [InlineData(@"1\s+2 MB\s+9 GB\s+25 % of 4\s+70")]
    [InlineData(@"3/3\s+2 MB\s+100\s")]
    [InlineData(@"Group 2 has a hot key \(hash 00000000000000ab\)")]
    [InlineData("The smallest zone, zone-2, limits the cluster to 5 GB")]
    public void It_shows_sizes_and_load(string pattern)
    {
        ClusterStatusResponse status = StatusBed.WithDisks(9, 5, 9);
        status.Groups[0].Replicas[0].State.Load = new() { Bytes = 1_000_000, RequestsPerSecond = 70, HotHash = 0xab };
        status.Groups[0].Replicas[1].State.Load = new() { Bytes = 2_000_000, RequestsPerSecond = 30, HotHash = 0xcd };
        Assert.Matches(pattern, Render(status));
    }

    [Theory]
    [InlineData(10L, 9L, 10L)]
    [InlineData(10L, 5L, 10L, 10L)]
    public void No_zone_limits_a_cluster_with_even_or_spare_zones(params long[] gigabytes)
        => Assert.Null(ZoneSize.FindLimiting(StatusBed.WithDisks(gigabytes)));

    private static string Render(ClusterStatusResponse status, bool isLab = false, int width = 80)
    {
        using StringWriter output = new();
        IAnsiConsole console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Ansi = AnsiSupport.No,
            ColorSystem = ColorSystemSupport.NoColors,
            Interactive = InteractionSupport.No,
            Out = new AnsiConsoleOutput(output),
        });
        console.Profile.Width = width;
        Dictionary<ulong, string> names = isLab ? new() { [1] = "n2", [2] = "n1", [3] = "n3" } : [];
        console.Write(StatusView.Of(StatusReport.Of(status, s_time, names), s_time));
        return output.ToString();
    }
}
