using System.Diagnostics;
using System.Globalization;
using DynaCluster.Cli.Bench;
using DynaCluster.Processes;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Bench;

/// <summary>A server under load; disposing it ends it.</summary>
internal sealed class Target : IAsyncDisposable
{
    private readonly Func<ValueTask> _end;

    private Target(string name, string endpoint, int processId, Func<ValueTask> end)
        : this(name, [endpoint], [processId], end)
    {
    }

    /// <summary>Several processes that are one server.</summary>
    public Target(string name, IReadOnlyList<string> endpoints, IReadOnlyList<int> processes, Func<ValueTask> end)
    {
        Name = name;
        Endpoints = endpoints;
        Processes = processes;
        _end = end;
    }

    public string Name { get; }

    public string Endpoint => Endpoints[0];

    /// <summary>Load is spread over all of them evenly.</summary>
    public IReadOnlyList<string> Endpoints { get; }

    public int ProcessId => Processes[0];

    public IReadOnlyList<int> Processes { get; }

    /// <summary>Of all processes, since they began.</summary>
    public TimeSpan Cpu => Processes.Aggregate(TimeSpan.Zero, static (sum, id) => sum + ProcessMeter.Cpu(id));

    public string Admin { get; private init; } = "";

    public string Grpc { get; private init; } = "";

    /// <summary>Null: requests are not signed.</summary>
    public AccessCredentials? Key { get; init; }

    /// <summary>The CA of the servers' certificates; null without TLS.</summary>
    public string? AuthorityFile { get; init; }

    public HttpClient Connect()
    {
        SocketsHttpHandler sockets = new();
        sockets.SslOptions.CertificateChainPolicy =
            AuthorityFile is { } file ? Authorities.Read(file).CreatePolicy() : null;
        return new(Key is null ? sockets : new RequestSigner(Key, sockets));
    }

    /// <summary>For the generator of dyna bench.</summary>
    public LoadTarget ForLoad() => new([.. Endpoints.Select(static endpoint => new Uri(endpoint))])
    {
        Credentials = () => Key ?? LoadTarget.Placeholder,
        Trusted = AuthorityFile is { } file ? Authorities.Read(file) : null,
    };

    public ValueTask DisposeAsync() => _end();

    /// <summary>The sum of a series of /metrics over all its labels.</summary>
    /// <param name="name">How its name begins.</param>
    public Task<double> MetricAsync(string name) => MetricAsync(Admin, name);

    /// <inheritdoc cref="MetricAsync(string)"/>
    public static async Task<double> MetricAsync(string admin, string name)
    {
        using HttpClient http = new();
        string text = await http.GetStringAsync(new Uri(admin + "/metrics"));
        return text.Split('\n')
            .Where(l => l.StartsWith(name, StringComparison.Ordinal))
            .Sum(l => double.Parse(l[(l.LastIndexOf('}') + 1)..].Trim().Split(' ')[0], CultureInfo.InvariantCulture));
    }

    /// <summary>Ours, of this build, on a new folder.</summary>
    public static Task<Target> StartOursAsync(params string[] options) => StartOursAsync([], options);

    /// <param name="prefix">A command that becomes the server.</param>
    public static async Task<Target> StartOursAsync(IReadOnlyList<string> prefix, string[] options)
    {
        TemporaryFolder folder = new();
        ServerProcess server = await ServerProcess.StartAsync(folder.Path, ["--disk-reserve", "0", .. options], prefix);
        return new Target("DynaCluster", server.Endpoint, server.Id, async () =>
        {
            await server.DisposeAsync();
            folder.Dispose();
        })
        {
            Admin = server.Admin,
            Grpc = server.Grpc,
            Folder = folder.Path,
        };
    }

    /// <summary>Where it keeps its data; empty for those that keep nothing.</summary>
    public string Folder { get; private init; } = "";

    /// <summary>The reference ladder: this program again, with the verb "ladder".</summary>
    public static async Task<Target> StartLadderAsync()
    {
        TemporaryFolder folder = new();
        Target target = await StartChildAsync(
            "ladder", Environment.ProcessPath!, ["ladder", "--data", folder.Path], "listening on ");
        return new Target("ladder", target.Endpoint, target.ProcessId, async () =>
        {
            await target.DisposeAsync();
            folder.Dispose();
        });
    }

    /// <summary>dynalite in memory.</summary>
    public static async Task<Target> StartDynaliteAsync()
    {
        int port = FreePorts.Take();
        string[] arguments =
        [
            await FindDynaliteAsync(), "--port", $"{port}", "--createTableMs", "0", "--deleteTableMs", "0",
        ];
        Target child = await StartChildAsync("dynalite", "node", arguments, "listening at: ");
        return new Target("dynalite", $"http://127.0.0.1:{port}", child.ProcessId, child.DisposeAsync);
    }

    /// <summary>Its script for node, installed once under artifacts/.</summary>
    public static async Task<string> FindDynaliteAsync()
    {
        string folder = Path.Combine(ServerBinary.Root, "artifacts", "dynalite");
        string script = Path.Combine(folder, "node_modules", "dynalite", "cli.js");
        if (!File.Exists(script))
        {
            Directory.CreateDirectory(folder);
            await File.WriteAllTextAsync(Path.Combine(folder, "package.json"), "{\"private\":true}");
            string[] install = ["install", "dynalite@4", "--no-audit", "--no-fund"];
            ProcessStartInfo start = new("npm", install) { WorkingDirectory = folder };
            using Process npm = Process.Start(start)!; // or throws
            await npm.WaitForExitAsync();
        }

        return script;
    }

    private static async Task<Target> StartChildAsync(string name, string command, string[] arguments, string announce)
    {
        Process process = Process.Start(new ProcessStartInfo(command, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        }) ?? throw new InvalidOperationException($"{command} did not start.");
        process.StandardInput.Close();
        while (await process.StandardOutput.ReadLineAsync() is { } line)
        {
            int at = line.IndexOf(announce, StringComparison.Ordinal);
            if (at >= 0)
            {
                _ = process.StandardOutput.ReadToEndAsync(); // a full pipe would stop it
                return new Target(name, line[(at + announce.Length)..].Trim(), process.Id, async () =>
                {
                    process.Kill();
                    await process.WaitForExitAsync();
                    process.Dispose();
                });
            }
        }

        throw new InvalidOperationException($"{name} exited before it started listening.");
    }
}
