using System.Globalization;
using DynaCluster.Cli.Lab;
using DynaCluster.Cli.Views;
using DynaCluster.Client.Admin;
using DynaCluster.Model;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;

namespace DynaCluster.Cli.Commands;

/// <summary>Runs one lab command and reports the result.</summary>
internal sealed class LabRun(CliContext context, LabLocation place)
{
    public const int BasePortDefault = 9100;
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private const int ZonesDefault = 3;

    public async Task<int> UpAsync(LabShape shape, TimeSpan patience, CancellationToken token)
    {
        LabServer server = LabServer.Find(place.Server);
        using LabRegions lab = LabRegions.Make(place.Folder, shape.Regions, shape.Strong);
        List<LabState> states = [];
        foreach (LabFolder region in lab.Folders)
        {
            bool isStretch = states.Count > 0 && Path.GetFileName(region.Path) == LabState.StretchName;
            states.Add((isStretch ? ShapeStretch(region, states) : Shape(region, states.Count, shape))
                .WithSettings(shape.Settings));
        }

        LabPortCheck.Check(states.SelectMany(static state => state.Nodes)
            .Where(static node => ProcessStamp.Of(node) is null));
        foreach ((LabFolder region, LabState state) in lab.Folders.Zip(states))
        {
            region.Set(state);
            LabSecrets.Make(region.Path, state, lab.Folders[0].Path, context.Time);
            context.WriteLine($"The lab is in {region.Path}. {LabPorts.Rule}. BASE is {region.State.BasePort}.");
        }

        await LabNetwork.BuildAsync(lab.Folders, LabServer.FindWan);
        long begun = context.Time.GetTimestamp();
        int changed = lab.Folders.Sum(region => new LabActions(region).StartAll(server).Count);
        IReadOnlyList<LabSnapshot> looks = await new LabStartupView(lab.Folders, context.Console, context.Time)
            .ShowAsync(begun, patience, token);
        await IntroduceAsync(lab.Folders, token);
        Tell(lab.Folders, looks, changed, context.Time.GetElapsedTime(begun));
        return CliExitCodes.Done;
    }

    public async Task<int> DownAsync(bool deletes, CancellationToken token)
    {
        using LabRegions lab = LabRegions.Open(place.Folder, place.Region);
        int[] stopped = await Task.WhenAll(lab.Folders.Select(region => new LabActions(region).StopAllAsync(token)));
        if (place.Region is null)
        {
            await LabNetwork.RemoveAsync(lab.Folders);
        }

        if (deletes)
        {
            LabRegions.Delete(lab);
        }

        int ended = stopped.Sum();
        return Say($"{ended} {(ended == 1 ? "node has" : "nodes have")} stopped; "
            + (deletes ? "the data was deleted." : $"the data is in {LabFolder.Find(place.Folder)}."));
    }

    /// <param name="number">Null: all nodes of the region.</param>
    public async Task<int> KillAsync(int? number, CancellationToken token)
    {
        using LabFolder folder = OpenFolder();
        LabNode[] nodes = Choose(folder, number);
        await Task.WhenAll(nodes.Select(node => LabSignals.KillAsync(node, token)));
        new LabActions(folder).Forget(nodes);
        return Say($"{Name(folder, number)} killed. To restart {(number is null ? "them" : "it")}, "
            + $"run `dyna lab start {Arguments(folder, number)}`.");
    }

    /// <inheritdoc cref="KillAsync"/>
    public Task<int> PauseAsync(int? number)
    {
        using LabFolder folder = OpenFolder();
        Array.ForEach(Choose(folder, number), LabSignals.Pause);
        return Task.FromResult(Say($"{Name(folder, number)} paused. To resume {(number is null ? "them" : "it")}, "
            + $"run `dyna lab resume {Arguments(folder, number)}`."));
    }

    /// <inheritdoc cref="KillAsync"/>
    public Task<int> ResumeAsync(int? number)
    {
        using LabFolder folder = OpenFolder();
        Array.ForEach(Choose(folder, number), LabSignals.Resume);
        return Task.FromResult(Say($"{Name(folder, number)} running again."));
    }

    /// <inheritdoc cref="KillAsync"/>
    public async Task<int> StartAsync(int? number, bool wipes, CancellationToken token)
    {
        LabServer server = LabServer.Find(place.Server);
        using LabFolder folder = OpenFolder();
        LabNode[] nodes = Choose(folder, number, runs: false);
        if (wipes && nodes.FirstOrDefault(static node => ProcessStamp.Of(node) is not null) is { } running)
        {
            throw new CliException(
                $"{running.Name} is running, so its data cannot be wiped. Run `dyna lab kill {running.Name}` first.");
        }

        LabPortCheck.Check(nodes.Where(static node => ProcessStamp.Of(node) is null));
        LabActions actions = new(folder);
        long begun = context.Time.GetTimestamp();
        foreach (LabNode node in nodes)
        {
            if (wipes)
            {
                actions.Wipe(node);
            }

            actions.Start(server, node);
        }

        return await AwaitAsync(folder, number, begun, token);
    }

    public async Task<int> AddAsync(string zone, CancellationToken token)
    {
        LabServer server = LabServer.Find(place.Server);
        using LabFolder folder = OpenFolder();
        long begun = context.Time.GetTimestamp();
        LabNode node = await new LabActions(folder).AddAsync(server, zone);
        return await AwaitAsync(folder, node.Number, begun, token);
    }

    /// <summary>A new region gets its shape; one that is there keeps the shape that it was made with.</summary>
    private static LabState Shape(LabFolder region, int at, LabShape shape)
    {
        int basePort = (shape.BasePort ?? BasePortDefault) + (at * LabPorts.RegionStep);
        if (!region.HasLab)
        {
            if (basePort > LabPorts.BaseMax)
            {
                throw new CliException($"No ports are left for {LabRegions.Names[at]}. Choose a lower --port BASE.");
            }

            int wanted = shape.Zones ?? ZonesDefault;
            LabState made = LabState.Create(wanted, shape.Nodes ?? wanted, basePort) with
            {
                Region = LabRegions.Names[at],
            };
            made = shape.Auth ? made.WithAuth() : made;
            return shape.Delay is { } delay
                ? made.Behind(LabWanLinks.Outside(shape.BasePort ?? BasePortDefault, delay).Inside(at))
                : made;
        }

        LabState state = region.State;
        int zones = state.Nodes.Select(node => node.Zone).Distinct().Count();
        string? other = shape.BasePort is not null && basePort != state.BasePort ? $"BASE {state.BasePort}"
            : shape.Nodes is { } nodes && nodes != state.Nodes.Count ? $"{state.Nodes.Count} nodes"
            : shape.Zones is { } asked && asked != zones ? $"{zones} zones"
            : shape.Auth && !state.Auth ? "no authentication"
            : shape.Delay is { } ms && ms != state.Lines?.DelayMilliseconds
                ? $"a delay of {state.Lines?.DelayMilliseconds ?? 0} ms"
            : null;
        if (other is not null)
        {
            throw new CliException($"The existing lab has {other}. Run `dyna lab up` without options to start it "
                + "unchanged, run `dyna lab add --zone Z` to add a node, or use --dir DIR to create another lab.");
        }

        return state;
    }

    /// <summary>A new stretch cluster spans the first three regions, and is secured and networked like them.</summary>
    private static LabState ShapeStretch(LabFolder folder, List<LabState> regions)
    {
        if (folder.HasLab)
        {
            return folder.State;
        }

        int basePort = regions[^1].BasePort + LabPorts.RegionStep;
        if (basePort > LabPorts.BaseMax)
        {
            throw new CliException($"No ports are left for {LabState.StretchName}. Choose a lower --port BASE.");
        }

        LabState first = regions[0];
        LabState made = LabState.CreateStretch(
            [.. regions.Take(Limits.StretchZones).Select(static region => region.Region)], basePort) with
        {
            Settings = first.Settings,
        };
        made = first.Auth ? made.WithAuth() : made;
        return first.Lines is { } lines ? made.Behind(lines) : made;
    }

    /// <summary>The first region introduces all others to each other, too.</summary>
    private async Task IntroduceAsync(IReadOnlyList<LabFolder> regions, CancellationToken token)
    {
        if (regions.Count == 1)
        {
            return;
        }

        using AdminClient first = new(
            regions[0].State.Nodes[0].AdminEndpoint, LabSecrets.SecurityOf(regions[0].Path, regions[0].State));
        foreach (LabState other in regions.Skip(1).Select(static region => region.State))
        {
            AddRegionResponse response = await first.AddRegionAsync(
                other.Region, other.Nodes.Select(static node => node.AdminEndpoint), token);
            foreach (string note in response.Notes)
            {
                context.WriteLine(note);
            }
        }

        context.WriteLine(
            $"The regions {string.Join(", ", regions.Select(static region => region.State.Region))} are connected.");
    }

    private LabFolder OpenFolder()
        => LabFolder.Open(LabRegions.FolderOf(place.Folder, place.Region), makes: false);

    /// <param name="runs">Of all nodes, those that run are meant; else those that do not.</param>
    private static LabNode[] Choose(LabFolder folder, int? number, bool runs = true)
        => number is { } one
            ? [folder.State.Node(one)]
            : [.. folder.State.Nodes.Where(node => ProcessStamp.Of(node) is not null == runs)];

    /// <summary>One node by both its names, or all of a region.</summary>
    private static string Name(LabFolder folder, int? number)
    {
        if (number is not { } one)
        {
            return $"The nodes of {folder.State.Region} are";
        }

        LabNode node = folder.State.Node(one);
        return $"{new LabNodeSnapshot(node, default, LabNodeFolder.FindId(folder.Path, node))} is";
    }

    private string Arguments(LabFolder folder, int? number)
        => ((number is { } one ? folder.State.Node(one).Name : "")
            + (place.Region is null ? "" : $" --region {folder.State.Region}")).TrimStart();

    private async Task<int> AwaitAsync(LabFolder folder, int? number, long begun, CancellationToken token)
    {
        IReadOnlyList<LabSnapshot> looks = await new LabStartupView([folder], context.Console, context.Time)
            .ShowAsync(begun, Patience, token, number);
        double seconds = context.Time.GetElapsedTime(begun).TotalSeconds;
        if (number is null)
        {
            return Say(FormattableString.Invariant($"{folder.State.Region} is ready after {seconds:F1} s."));
        }

        LabNodeSnapshot node = looks[0].Nodes.Single(node => node.Node.Number == number);
        if (node.Stage == LabNodeStage.Removed)
        {
            throw new CliException($"{node} was removed from the cluster and cannot rejoin with its old data. Run "
                + $"`dyna lab start {node.Node.Name} --wipe` to add it as a new node.");
        }

        return Say(FormattableString.Invariant(
            $"{node.Node.Name} is ready after {seconds:F1} s. It is node {node.Id} of the cluster."));
    }

    private void Tell(IReadOnlyList<LabFolder> regions, IReadOnlyList<LabSnapshot> looks, int changed, TimeSpan elapsed)
    {
        ClusterStatusResponse status = looks[0].Status!; // it is ready, and so it answered
        foreach (LabSnapshot look in looks)
        {
            context.Console.Write(LabView.Endpoints(look, isOneOfSeveral: regions.Count > 1));
        }

        int replicas = GroupCopies.WantedIn(status);
        context.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{(changed == 0 ? "The lab is already running" : $"Ready after {elapsed.TotalSeconds:F1} s")}: "
            + $"{status.Groups.Count} groups, {replicas} {(replicas == 1 ? "replica" : "replicas")} each. Try:"));
        context.WriteLine("");
        foreach (LabFolder region in regions.Where(static region => region.State.Stretch is null))
        {
            context.WriteLine("  " + LabView.AwsLine(region.Path, region.State));
        }

        context.WriteLine("");
        if (LabNetwork.Advice(regions, LabServer.FindWan) is { } advice)
        {
            context.WriteLine(advice);
        }
    }

    private int Say(string text)
    {
        context.WriteLine(text);
        return CliExitCodes.Done;
    }
}
