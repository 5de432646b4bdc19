using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace DynaCluster.Cli.Lab;

/// <summary>A lab's configuration and nodes, stored as lab.json in its directory.</summary>
internal sealed record LabState
{
    public const string FileName = "lab.json";

    public const string RegionDefault = "us-east-1";

    public const string StretchName = "stretch-1";

    private const int FormatNow = 1;

    public int Format { get; init; } = FormatNow;

    public string Region { get; init; } = RegionDefault;

    public required int BasePort { get; init; }

    /// <summary>Its cluster exists: whoever starts with an empty folder joins it and never makes another one.</summary>
    public bool Formed { get; init; }

    /// <summary>Its nodes speak TLS and ask for credentials.</summary>
    [JsonIgnore]
    public bool Auth => Nodes[0].Tls;

    /// <summary>Null: all regions are on this machine's own address.</summary>
    public LabWanLinks? Lines { get; init; }

    /// <summary>Further server settings for every node, each NAME or NAME=VALUE; null for none.</summary>
    public IReadOnlyList<string>? Settings { get; init; }

    /// <summary>The regions that the nodes run in, if this is a stretch cluster; otherwise null.</summary>
    public IReadOnlyList<string>? Stretch { get; init; }

    public required IReadOnlyList<LabNode> Nodes { get; init; }

    /// <summary>A stretch cluster that does not run yet, with one node in each region.</summary>
    public static LabState CreateStretch(IReadOnlyList<string> regions, int basePort) => new()
    {
        Region = StretchName,
        BasePort = basePort,
        Stretch = regions,
        Nodes = [.. regions.Select((region, at) => LabNode.Create(at + 1, region, basePort))],
    };

    /// <summary>A lab that does not run yet: nodes in turn in zone-1, zone-2, and so on.</summary>
    public static LabState Create(int zones, int nodes, int basePort) => new()
    {
        BasePort = basePort,
        Nodes = [.. Enumerable.Range(1, nodes).Select(number => LabNode.Create(
            number, string.Create(CultureInfo.InvariantCulture, $"zone-{((number - 1) % zones) + 1}"), basePort))],
    };

    /// <summary>The same with each node in a network of its own.</summary>
    /// <param name="lines">For a stretch cluster, those of its first region.</param>
    public LabState Behind(LabWanLinks lines)
    {
        LabState linked = this with { Lines = lines with { HostOffset = Stretch is null ? 0 : LabPorts.NodesMax + 1 } };
        return linked with { Nodes = [.. Nodes.Select(linked.Place)] };
    }

    /// <summary>The network that a node is in, or null if all nodes use this machine's address.</summary>
    public LabWanLinks? LinesOf(LabNode node) => Lines is null || Stretch is null
        ? Lines
        : Lines with { Subnet = Lines.Subnet + Stretch.TakeWhile(region => region != node.Zone).Count() };

    /// <summary>The same with TLS and credentials.</summary>
    public LabState WithAuth() => this with { Nodes = [.. Nodes.Select(static node => node with { Tls = true })] };

    /// <summary>The same with other server settings. An empty list keeps the present ones.</summary>
    /// <exception cref="CliException">A running node would not get them.</exception>
    public LabState WithSettings(IReadOnlyList<string> settings)
        => settings.Count == 0 || settings.SequenceEqual(Settings ?? []) ? this
            : Nodes.All(static node => ProcessStamp.Of(node) is null) ? this with { Settings = settings }
            : throw new CliException(
                "The lab is running with other server settings. Run `dyna lab down`, then repeat this command.");

    /// <summary>A node that it does not have yet.</summary>
    /// <exception cref="CliException">A stretch cluster has no such zone.</exception>
    public LabNode NewNode(int number, string zone) => Stretch is null || Stretch.Contains(zone)
        ? Place(LabNode.Create(number, zone, BasePort) with { Tls = Auth })
        : throw new CliException($"The zones of {Region} are its regions. Use --zone {string.Join(" or ", Stretch)}.");

    /// <returns>Null: the folder has no lab.</returns>
    /// <exception cref="CliException">The file cannot be read.</exception>
    public static LabState? Find(string folder)
    {
        string file = Path.Combine(folder, FileName);
        if (!File.Exists(file))
        {
            return null;
        }

        try
        {
            LabState? state = JsonSerializer.Deserialize(File.ReadAllText(file), LabJson.Default.LabState);
            return state is { Format: FormatNow, Nodes.Count: > 0 } ? state : throw Damaged(file, null);
        }
        catch (JsonException e)
        {
            throw Damaged(file, e);
        }
    }

    /// <exception cref="CliException">There is no such node.</exception>
    public LabNode Node(int number) => Nodes.FirstOrDefault(node => node.Number == number)
        ?? throw new CliException($"The lab has no node n{number}. Its nodes are "
            + $"{string.Join(", ", Nodes.Select(node => node.Name))}.");

    public LabState With(LabNode changed) => this with
    {
        Nodes = [.. Nodes.Where(node => node.Number != changed.Number).Append(changed)
            .OrderBy(node => node.Number)],
    };

    /// <summary>Whole or not at all: a command that is interrupted leaves the file as it was.</summary>
    public void Save(string folder)
    {
        Directory.CreateDirectory(folder);
        string file = Path.Combine(folder, FileName);
        string next = file + ".next";
        File.WriteAllText(next, JsonSerializer.Serialize(this, LabJson.Default.LabState));
        File.Move(next, file, overwrite: true);
    }

    private LabNode Place(LabNode node)
        => LinesOf(node) is { } lines ? node with { Host = lines.AddressOf(node.Number) } : node;

    private static CliException Damaged(string file, Exception? cause) => new(
        $"{file} is damaged or was written by another version of dyna. Stop the lab's processes manually and delete "
        + "its directory.",
        cause);
}

[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(LabState))]
internal sealed partial class LabJson : JsonSerializerContext;
