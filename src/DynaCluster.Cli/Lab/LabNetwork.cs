using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace DynaCluster.Cli.Lab;

/// <summary>
/// Creates and removes the network that <see cref="LabWanLinks"/> describes: a namespace per node, a bridge per region,
/// and a router between regions in which the wan program delays each packet by its link's latency. Traffic from the
/// host to the nodes bypasses these links.
/// </summary>
internal static class LabNetwork
{
    private const string SpacesFolder = "/var/run/netns/";

    /// <summary>What wan has carried, and what it is to carry.</summary>
    private const int CarriedMark = 77;
    private const int CarryTable = 100;

    /// <summary>Starts a process in a node's network, as itself.</summary>
    public static IReadOnlyList<string> PrefixOf(LabState region, LabNode node)
        => region.LinesOf(node) is { } lines ? ["nsenter", $"--net={SpacesFolder}{lines.SpaceOf(node.Number)}"] : [];

    public static bool Exists(LabState region, LabNode node)
        => region.LinesOf(node) is not { } lines || File.Exists(SpacesFolder + lines.SpaceOf(node.Number));

    /// <summary>Builds it unless it is there.</summary>
    /// <param name="regions">All of the lab.</param>
    /// <param name="findWan">Path of the program of the lines.</param>
    /// <exception cref="CliException">This machine cannot do it.</exception>
    public static async Task BuildAsync(IReadOnlyList<LabFolder> regions, Func<string> findWan)
    {
        if (regions[0].State.Lines is not { } first)
        {
            return;
        }

        if (File.Exists(SpacesFolder + first.Router))
        {
            LabState last = regions[^1].State; // a stretch cluster can be added to a running lab
            foreach (LabNode node in last.Nodes.Where(node => !Exists(last, node)))
            {
                await AddAsync(last, node);
            }

            return;
        }

        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess || !File.Exists("/dev/net/tun"))
        {
            throw new CliException("--delay runs each node in its own network namespace, which requires Linux, root "
                + "and /dev/net/tun. Omit --delay to run the regions without added latency.");
        }

        LabWanLinks outside = first with { Subnet = first.Subnet - 1 };
        LabState[] states = [.. regions.Select(static region => region.State)];
        StringBuilder script = new(RouterScript(outside));
        foreach (LabState region in states)
        {
            script.Append(region.Stretch is null ? RegionScript(region, outside) : "");
            foreach (LabNode node in region.Nodes)
            {
                script.Append(HostScript(region, node));
            }
        }

        string networks = string.Join(' ', states.Where(static region => region.Stretch is null)
            .Select(static region => $"{region.Region}={region.Lines!.Network}"));
        script.Append(CultureInfo.InvariantCulture, $"""
            setsid nsenter --net={SpacesFolder}{first.Router} "$1" run {networks} \
              --delay {first.DelayMilliseconds} --socket "$2" >"$3" 2>&1 </dev/null &

            """);
        try
        {
            await RunAsync(script.ToString(), findWan(), SocketOf(regions), LogOf(regions));
        }
        catch (CliException)
        {
            await RemoveAsync(regions);
            throw;
        }
    }

    /// <summary>A namespace for a node that is new in its region.</summary>
    public static Task AddAsync(LabState region, LabNode node)
        => region.Lines is null ? Task.CompletedTask : RunAsync("set -e\n" + HostScript(region, node));

    /// <summary>With everything that runs in the router. What is gone already is no mistake.</summary>
    /// <param name="regions">All of the lab; their nodes have ended.</param>
    public static async Task RemoveAsync(IReadOnlyList<LabFolder> regions)
    {
        if (regions[0].State.Lines is not { } first)
        {
            return;
        }

        IEnumerable<string> spaces = regions.Select(static region => region.State).SelectMany(
            static region => region.Nodes.Select(node => region.LinesOf(node)!.SpaceOf(node.Number)));
        await RunAsync($"""
            kill $(ip netns pids {first.Router} 2>/dev/null) 2>/dev/null
            for space in {first.Router} {string.Join(' ', spaces)}; do ip netns del $space 2>/dev/null; done
            ip link del {first.Router} 2>/dev/null
            true
            """);
        File.Delete(SocketOf(regions));
        File.Delete(LogOf(regions));
    }

    /// <summary>What changes the lines; null: there are none.</summary>
    public static string? Advice(IReadOnlyList<LabFolder> regions, Func<string> findWan)
        => regions[0].State.Lines is { } lines
            ? $"Traffic between regions is delayed by {lines.DelayMilliseconds} ms each way. The following command "
                + "shows the links. To change them, replace status with cut, heal or "
                + $"set --delay MS --loss PERCENT.{Environment.NewLine}"
                + $"  {findWan()} status --socket {SocketOf(regions)}"
            : null;

    private static string SocketOf(IReadOnlyList<LabFolder> regions) => PathOf(regions, "wan.sock");

    private static string LogOf(IReadOnlyList<LabFolder> regions) => PathOf(regions, "wan.log");

    /// <summary>Regions that have lines are several, each in a folder below the lab's.</summary>
    private static string PathOf(IReadOnlyList<LabFolder> regions, string name)
        => Path.Combine(Path.GetDirectoryName(regions[0].Path)!, name);

    /// <summary>What comes from a region goes through wan, unless it is for this machine or wan has had it.</summary>
    private static string RouterScript(LabWanLinks outside) => $"""
        set -e
        ip netns add {outside.Router}
        ip link add {outside.Router} type veth peer name outside netns {outside.Router}
        ip address add {outside.AddressOf(1)}/24 dev {outside.Router}
        ip link set {outside.Router} up
        ip netns exec {outside.Router} sh -e <<'END'
        sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.default.rp_filter=0
        ip link set lo up
        ip address add {outside.Gateway}/24 dev outside
        ip link set outside up
        ip tuntap add dev slow0 mode tun
        ip link set slow0 up
        ip route add default dev slow0 table {CarryTable}
        ip rule add fwmark {CarriedMark} lookup main priority {CarryTable}
        ip rule add to {outside.Network} lookup main priority {CarryTable + 1}
        END

        """;

    private static string RegionScript(LabState region, LabWanLinks outside)
    {
        LabWanLinks lines = region.Lines!; // all regions of a lab have them, or none
        string bridge = BridgeOf(lines);
        return $"""
            ip netns exec {lines.Router} sh -e <<'END'
            ip link add {bridge} type bridge
            ip address add {lines.Gateway}/24 dev {bridge}
            ip link set {bridge} up
            ip rule add iif {bridge} lookup {CarryTable} priority {CarryTable + 2}
            END
            ip route add {lines.Network} via {outside.Gateway}

            """;
    }

    private static string HostScript(LabState region, LabNode node)
    {
        LabWanLinks lines = region.LinesOf(node)!; // the caller has looked
        string space = lines.SpaceOf(node.Number);
        return $"""
            ip netns add {space}
            ip -n {lines.Router} link add {space} type veth peer name eth0 netns {space}
            ip -n {lines.Router} link set {space} master {BridgeOf(lines)} up
            ip -n {space} address add {node.Host}/24 dev eth0
            ip -n {space} link set eth0 up
            ip -n {space} link set lo up
            ip -n {space} route add default via {lines.Gateway}

            """;
    }

    private static string BridgeOf(LabWanLinks lines)
        => string.Create(CultureInfo.InvariantCulture, $"region{lines.Subnet}");

    /// <param name="arguments">$1 and so on in the script: paths may have any characters.</param>
    /// <exception cref="CliException">A step failed.</exception>
    private static async Task RunAsync(string script, params string[] arguments)
    {
        ProcessStartInfo start = new("/bin/sh", ["-c", "PATH=$PATH:/usr/sbin:/sbin\n" + script, "dyna", .. arguments])
        {
            RedirectStandardError = true,
        };
        using Process shell = Process.Start(start) ?? throw new CliException("Cannot start /bin/sh.");
        string errors = await shell.StandardError.ReadToEndAsync();
        await shell.WaitForExitAsync();
        if (shell.ExitCode != 0)
        {
            throw new CliException("Cannot create the lab's network, which requires iproute2, nsenter and network "
                + $"namespaces: {errors.Trim()}");
        }
    }
}
