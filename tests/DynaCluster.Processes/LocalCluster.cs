using System.Globalization;
using System.Net;

namespace DynaCluster.Processes;

/// <summary>Server processes that are one cluster. Only those that it has started itself are ever signalled.</summary>
public sealed class LocalCluster(IReadOnlyList<NodeSetup> places, RunFolder folder) : IAsyncDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_birth = TimeSpan.FromMinutes(2);

    private readonly NodeProcess?[] _processes = new NodeProcess?[places.Count];

    public IReadOnlyList<NodeSetup> Places => places;

    public int Count => places.Count;

    /// <summary>Beside the catalog's: leaders to break, also on few processors. Null: as many as a new cluster gets on
    /// this machine.</summary>
    public int? Groups { get; init; } = 4;

    /// <summary>Of the process that a started node has now.</summary>
    public int ProcessIdOf(int node) => _processes[node]!.Id; // it was started

    public bool IsRunning(int node) => _processes[node] is { HasExited: false };

    /// <summary>Starts all nodes and waits until they are a cluster.</summary>
    /// <exception cref="InvalidOperationException">They are none in time.</exception>
    public async Task BearAsync(ClusterWatch watch, CancellationToken token)
    {
        long begin = TimeProvider.System.GetTimestamp();
        for (int node = 0; node < Count; node++)
        {
            Start(node);
        }

        await watch.MeetAsync(s_birth, token);
        if (await watch.WaitUntilWholeAsync(s_birth, token) is { } lack)
        {
            throw new InvalidOperationException($"The cluster is not whole after {s_birth}: {lack}");
        }

        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{Count} nodes, {watch.Groups.Count} groups with {Count} voters each, after "
            + $"{TimeProvider.System.GetElapsedTime(begin).TotalSeconds:0.0} s"));
    }

    public void Start(int node) => Start(node, places[node].Server);

    /// <param name="server">Another build's executable, on the node's folder.</param>
    public void Start(int node, string server, params string[] more)
    {
        if (IsRunning(node))
        {
            return;
        }

        _processes[node]?.Dispose();
        _processes[node] = NodeProcess.Start(places[node] with { Server = server }, ArgumentsOf(node, more));
        folder.NoteProcess(_processes[node]!.Id); // just started
    }

    public List<string> ArgumentsOf(int node, params string[] more)
    {
        NodeSetup place = places[node];
        List<string> options =
        [
            "--data", place.Data, "--port", Text(place.Port), "--node-port", Text(place.NodePort),
            "--admin-port", Text(place.AdminPort), "--grpc-port", Text(place.GrpcPort), "--zone", place.Zone,
            .. place.Options, .. more,
        ];
        options.AddRange(options.Contains("--disk-reserve") ? [] : ["--disk-reserve", "0"]);
        string[] groups = Groups is { } count ? ["--groups", Text(count)] : [];
        options.AddRange(node > 0 ? ["--join", places[0].NodeAddress] : groups);
        if (!IPAddress.IsLoopback(IPAddress.Parse(place.Host)))
        {
            options.AddRange(["--bind", place.Host]);
            options.AddRange(options.Contains("--certs") ? [] : ["--insecure"]);
        }

        return options;
    }

    /// <summary>kill -9, also of a stopped process; completes when it is gone.</summary>
    public async Task KillAsync(int node)
    {
        if (_processes[node] is { } process)
        {
            process.Send(Signals.Kill);
            if (!await process.WaitForExitAsync(s_patience))
            {
                throw new InvalidOperationException($"{places[node].Name} was killed and does not end.");
            }
        }
    }

    /// <summary>SIGTERM.</summary>
    /// <returns>Whether it ended by itself in the time that it has.</returns>
    public async Task<bool> TerminateAsync(int node)
    {
        if (_processes[node] is not { } process)
        {
            return true;
        }

        process.Send(Signals.Terminate);
        bool ended = await process.WaitForExitAsync(s_patience);
        if (!ended)
        {
            await KillAsync(node);
        }

        return ended;
    }

    /// <summary>SIGSTOP.</summary>
    public void Pause(int node) => _processes[node]?.Send(Signals.Stop);

    /// <summary>SIGCONT.</summary>
    public void Continue(int node) => _processes[node]?.Send(Signals.Continue);

    public async ValueTask DisposeAsync()
    {
        foreach (int node in Enumerable.Range(0, Count))
        {
            _processes[node]?.Send(Signals.Kill);
        }

        foreach (NodeProcess? process in _processes)
        {
            if (process is not null)
            {
                await process.WaitForExitAsync(s_patience);
                process.Dispose();
            }
        }
    }

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
