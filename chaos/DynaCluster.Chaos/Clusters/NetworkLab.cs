using System.Globalization;
using System.Net;
using DynaCluster.Processes;
using DynaCluster.Wan;

namespace DynaCluster.Chaos.Clusters;

/// <summary>
/// A network namespace for each node and one bridge between them, at which this process has an address too: clients
/// reach every node, whatever is cut between the nodes. Packets are dropped where they arrive. Regions share the
/// bridge, each with a part of its addresses.
/// </summary>
internal sealed class NetworkLab
{
    private const int HostNumber = 254;
    private const int SubnetsMax = 250;
    private const int RelayTable = 100;
    private const int RegionAddresses = 16;
    private const int RegionBits = 28;

    private readonly int _nodes;
    private readonly int _region;
    private readonly string _mark;
    private readonly string _subnet;
    private readonly List<PacketRelay> _relays = [];

    private NetworkLab(int nodes, int region)
    {
        _nodes = nodes;
        _region = region;
        // One machine may run several at a time.
        _mark = string.Create(CultureInfo.InvariantCulture, $"dyc{Environment.ProcessId % 100_000}");
        _subnet = string.Create(CultureInfo.InvariantCulture, $"10.213.{Environment.ProcessId % SubnetsMax}.");
    }

    /// <summary>Where all nodes of the region are, and nothing else.</summary>
    public IPNetwork Network => new(IPAddress.Parse(_subnet + Text(_region * RegionAddresses)), RegionBits);

    /// <param name="region">From 0 on; the first one brings the bridge.</param>
    /// <returns>Null when this machine cannot do it, with the reason.</returns>
    public static async Task<(NetworkLab? Lab, string Reason)> TryBuildAsync(
        int nodes, RunFolder folder, int region = 0)
    {
        string[] missing = [.. new[] { "ip", "nft", "nsenter" }.Where(static command => !Shell.Has(command))];
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess || missing.Length > 0)
        {
            return (null, "needs Linux, root" + string.Concat(missing.Select(static command => ", " + command)));
        }

        NetworkLab lab = new(nodes, region);
        try
        {
            await lab.BuildAsync(folder);
            return (lab, "");
        }
        catch (InvalidOperationException failure)
        {
            return (null, $"cannot create network namespaces: {failure.Message}");
        }
    }

    public string AddressOf(int node) => _subnet + Text(NumberOf(node));

    /// <summary>What starts a process in the node's network, as itself.</summary>
    public IReadOnlyList<string> PrefixOf(int node) => ["nsenter", $"--net=/var/run/netns/{Space(node)}"];

    /// <summary>Nothing of one node arrives at the other any more. Connections are not told.</summary>
    public Task BlockAsync(int from, int to) => DropAsync(from, to, "");

    /// <param name="percent">Of the packets, at random.</param>
    public Task LoseAsync(int from, int to, int percent)
        => DropAsync(from, to, string.Create(CultureInfo.InvariantCulture, $"numgen random mod 100 < {percent}"));

    /// <summary>What the node sends passes a narrow place with a queue.</summary>
    public Task NarrowAsync(int node, string rate) => Shell.MustAsync(
        $"{In(node)} tc qdisc add dev eth0 root tbf rate {rate} burst 16kb latency 300ms");

    /// <summary>Why packets cannot be delayed here; empty: they can.</summary>
    public static string DelayLack => File.Exists("/dev/net/tun") ? "" : "needs /dev/net/tun";

    /// <summary>What the node sends to the others goes through this process, which holds each packet for about so
    /// long: at least half and at most one and a half times.</summary>
    public async Task DelayAsync(int node, TimeSpan delay)
    {
        Random random = new(node);
        _relays.Add(await RelayAsync(
            node, Enumerable.Range(0, _nodes).Where(other => other != node).Select(AddressOf),
            _ => delay * (0.5 + random.NextDouble())));
    }

    /// <summary>What the node sends there goes through this process from now on.</summary>
    /// <param name="destinations">Addresses, or networks with their bits.</param>
    /// <param name="hold">For how long it holds a packet; null: it is lost.</param>
    public async Task<PacketRelay> RelayAsync(
        int node, IEnumerable<string> destinations, Func<byte[], TimeSpan?> hold)
    {
        PacketRelay relay = new(TunSocket.Open(Space(node)), hold);
        List<string> steps =
        [
            $"{In(node)} ip link set {TunSocket.Device} up",
            $"{In(node)} ip route add default dev {TunSocket.Device} src {AddressOf(node)}"
                + $" table {RelayTable}",
            $"{In(node)} ip rule add fwmark {TunSocket.Mark} lookup main priority {RelayTable}",
            .. destinations.Select(
                to => $"{In(node)} ip rule add to {to} lookup {RelayTable} priority {RelayTable + 1}"),
        ];
        await Shell.MustAsync(string.Join(" && ", steps));
        return relay;
    }

    /// <summary>Takes back everything; what was not done is no mistake.</summary>
    public async Task HealAsync()
    {
        for (int node = 0; node < _nodes; node++)
        {
            await Shell.RunAsync($"{In(node)} nft delete table inet chaos");
            await Shell.RunAsync($"{In(node)} tc qdisc del dev eth0 root");
            if (_relays.Count > 0)
            {
                // As many rules as there may be; the device goes with the relay.
                await Shell.RunAsync(string.Join("; ", Enumerable.Repeat(
                    $"{In(node)} ip rule del priority {RelayTable + 1}", _nodes)));
                await Shell.RunAsync($"{In(node)} ip rule del priority {RelayTable}");
            }
        }

        _relays.ForEach(static relay => relay.Dispose());
        _relays.Clear();
    }

    private Task<string> DropAsync(int from, int to, string condition) => Shell.MustAsync(
        $"{In(to)} nft -f - <<'END'\n"
        + "table inet chaos {\n chain arriving {\n  type filter hook input priority 0;\n"
        + $"  ip saddr {AddressOf(from)} {condition} drop\n }}\n}}\nEND");

    private async Task BuildAsync(RunFolder folder)
    {
        string bridge = _mark + "b";
        if (_region == 0)
        {
            folder.NoteNetwork($"ip link del {bridge}");
            await Shell.MustAsync(
                $"ip link add {bridge} type bridge && ip link set {bridge} up "
                + $"&& ip addr add {_subnet}{HostNumber}/24 dev {bridge}");
        }

        for (int node = 0; node < _nodes; node++)
        {
            string space = Space(node);
            string outer = $"{_mark}v{NumberOf(node)}";
            folder.NoteNetwork($"ip netns del {space}");
            folder.NoteNetwork($"ip link del {outer}"); // the pair may outlive its namespace for a moment
            await Shell.MustAsync(
                $"ip netns add {space} && ip link add {outer} type veth peer name eth0 netns {space} "
                + $"&& ip link set {outer} master {bridge} up "
                + $"&& {In(node)} ip addr add {AddressOf(node)}/24 dev eth0 "
                + $"&& {In(node)} ip link set eth0 up && {In(node)} ip link set lo up");
        }
    }

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);

    private int NumberOf(int node) => (_region * RegionAddresses) + node + 1;

    private string Space(int node) => $"{_mark}n{NumberOf(node)}";

    private string In(int node) => $"ip netns exec {Space(node)}";
}
