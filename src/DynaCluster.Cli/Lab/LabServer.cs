using System.Diagnostics;
using System.Globalization;

namespace DynaCluster.Cli.Lab;

/// <summary>Starts server processes that keep running after dyna exits.</summary>
/// <param name="path">The executable.</param>
internal sealed class LabServer(string path)
{
    /// <summary>The options by which a lab tells its nodes apart and finds them.</summary>
    public static readonly string[] ReservedSettings =
        ["data", "region", "zone", "grpc-port", "node-port", "admin-port", "port", "join"];

    /// <summary>More than small machines get by default: a lab is there to see leaders spread and move.</summary>
    private const string Groups = "4";

    /// <summary>A stretch node has no router role, and would reject these.</summary>
    private static readonly string[] s_routerSettings = ["cache", "dax-port", "dax-advertise", "route-by-region"];

    /// <summary>The portable .NET tool has no executable.</summary>
    private string[] Command => Path.GetExtension(path) == ".dll" ? ["dotnet", path] : [path];

    /// <summary>Beside dyna, in the same build, in the .NET tool of the same version, or on the PATH.</summary>
    /// <exception cref="CliException">It is not there.</exception>
    public static LabServer Find(string? asked) => new(Find(
        asked is not null
            ? [Path.GetFullPath(asked)]
            : PlacesOf(OperatingSystem.IsWindows() ? "dynacluster.exe" : "dynacluster", "src/DynaCluster.Server"),
        "specify its path with --server PATH"));

    /// <summary>The program of the long lines between regions.</summary>
    /// <exception cref="CliException">It is not there.</exception>
    public static string FindWan() => Find(PlacesOf("wan", "chaos/DynaCluster.Wan"), "omit --delay");

    /// <summary>What a node is started with.</summary>
    /// <param name="join">Node addresses of others; empty: it makes the cluster.</param>
    public static IReadOnlyList<string> Options(LabFolder lab, LabNode node, IReadOnlyList<string> join)
    {
        List<string> options =
        [
            "--data", Path.Combine(lab.Path, node.Folder),
            "--region", lab.State.Region,
            "--zone", node.Zone,
            .. lab.State.Stretch is { } regions
                ? (string[])["--stretch", string.Join(',', regions)]
                : ["--port", Text(node.Ports.Http)],
            "--grpc-port", Text(node.Ports.Grpc),
            "--node-port", Text(node.Ports.Node),
            "--admin-port", Text(node.Ports.Admin),
        ];
        if (lab.State.Auth)
        {
            options.AddRange(["--bind", node.Host, "--auth", "on", "--certs", LabSecrets.FolderOf(lab.Path)]);
            options.AddRange(["--first-key", LabSecrets.KeyFile(lab.Path)]);
        }
        else if (lab.State.Lines is not null)
        {
            options.AddRange(["--bind", node.Host, "--insecure"]); // nobody but this machine has a way there
        }

        if (join.Count > 0)
        {
            options.AddRange(["--join", string.Join(",", join)]);
        }

        // The server rejects an option that is repeated.
        bool creates = join.Count == 0 && LabNodeFolder.FindId(lab.Path, node) is null;
        string[] defaults = creates ? ["disk-reserve=0", "groups=" + Groups] : ["disk-reserve=0"];
        options.AddRange(defaults.Where(setting => !IsSet(lab, NameOf(setting))).Concat(lab.State.Settings ?? [])
            .Where(setting => lab.State.Stretch is null || !s_routerSettings.Contains(NameOf(setting)))
            .Select(static setting => "--" + setting));
        return options;
    }

    /// <summary>Starts the node's process with its output in its log.</summary>
    /// <returns>The node with its process.</returns>
    public LabNode Start(LabFolder lab, LabNode node, IReadOnlyList<string> join)
    {
        // A session of its own: Ctrl+C and the end of the terminal are not for it. Every step takes the place of the
        // one before, so that the id is the server's.
        const string script = "log=$1; shift; if command -v setsid >/dev/null 2>&1; then set -- setsid \"$@\"; fi; "
            + "exec \"$@\" >>\"$log\" 2>&1 </dev/null";
        ProcessStartInfo start = new("/bin/sh")
        {
            UseShellExecute = false,
            WorkingDirectory = lab.Path,
        };
        foreach (string argument in (string[])
            ["-c", script, "dyna-lab", Path.Combine(lab.Path, node.Log), .. LabNetwork.PrefixOf(lab.State, node),
                .. Command, .. Options(lab, node, join)])
        {
            start.ArgumentList.Add(argument);
        }

        if (!IsSet(lab, "archive"))
        {
            start.ArgumentList.Add("--archive");
            start.ArgumentList.Add(Directory.CreateDirectory(lab.Archive).FullName);
        }

        using Process process = Launch(start);
        return node with { Pid = process.Id, Started = ProcessStamp.Find(process.Id)?.Started };
    }

    private static string NameOf(string setting) => setting.Split('=')[0];

    private static bool IsSet(LabFolder lab, string name) => (lab.State.Settings ?? []).Select(NameOf).Contains(name);

    private Process Launch(ProcessStartInfo start)
    {
        // The server takes settings from its environment; those of this terminal are not for a lab.
        foreach (string name in start.Environment.Keys
            .Where(name => name.StartsWith("DYNA_", StringComparison.Ordinal)).ToArray())
        {
            start.Environment.Remove(name);
        }

        return Process.Start(start) ?? throw new CliException($"Cannot start the server {path}.");
    }

    private static string[] PlacesOf(string name, string project)
    {
        string[] parts = AppContext.BaseDirectory.TrimEnd('/', '\\').Split('/', '\\');

        // A tool's directory is named after its package, whether it is installed globally or locally.
        string tool = AppContext.BaseDirectory.Replace(
            "dynacluster.cli", Path.GetFileName(project).ToLowerInvariant(), StringComparison.Ordinal);
        return
        [
            Path.Combine(AppContext.BaseDirectory, name),
            Path.GetFullPath(Path.Combine(
                AppContext.BaseDirectory, "../../../../..", project, "bin", parts[^2], parts[^1], name)),
            Path.Combine(tool, name),
            Path.Combine(tool, Path.ChangeExtension(name, ".dll")),
            .. (Environment.GetEnvironmentVariable("PATH") ?? "")
                .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
                .Select(folder => Path.Combine(folder, name)),
        ];
    }

    private static string Find(string[] places, string otherwise) => places.FirstOrDefault(File.Exists)
        ?? throw new CliException(
            $"Cannot find {Path.GetFileName(places[0])} in {Path.GetDirectoryName(places[0])} or on the PATH. Install "
            + $"it, build it with `./dev build`, or {otherwise}.");

    private static string Text(int port) => port.ToString(CultureInfo.InvariantCulture);
}
