using System.Collections.Concurrent;
using DynaCluster.Processes;

namespace DynaCluster.Chaos.Lifetime;

/// <summary>What all parts of a run with --days share.</summary>
internal sealed record Site(RunFolder Folder, SteppedClock Clock, MemoryS3 S3, CancellationToken Token)
{
    private static readonly TimeSpan s_silence = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentQueue<Member> _members = [];
    private int _nodes;

    /// <summary>How far the clock moves between two loads.</summary>
    public required TimeSpan Step { get; init; }

    /// <summary>How long a problem may last.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>The nodes of all regions have different numbers, and so different files.</summary>
    public Member NewNode(string zone, Dictionary<string, string> environment)
    {
        Member node = new(NodeSetup.In(Folder, _nodes++) with { Zone = zone, Environment = environment }, this);
        _members.Enqueue(node);
        return node;
    }

    /// <summary>Describes a node that has exited although the run did not stop it. Null if there is none.</summary>
    public string? FindExit() => _members.Select(static node => node.FindExit()).OfType<string>().FirstOrDefault();

    public Task PauseAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), Clock, Token);

    /// <summary>Waits until a request for the address succeeds.</summary>
    public async Task UntilReadyAsync(Uri address, Func<string> describeProblem)
    {
        using HttpClient http = new();
        await UntilAsync(async () =>
        {
            try
            {
                using HttpResponseMessage response = await http.GetAsync(address, Token);
                return response.IsSuccessStatusCode ? null : describeProblem();
            }
            catch (HttpRequestException)
            {
                return describeProblem(); // it does not listen yet
            }
        });
    }

    /// <param name="findProblem">Returns null when the wait is over.</param>
    /// <exception cref="ViolationException">The problem has lasted too long, or a node has exited.</exception>
    public async Task UntilAsync(Func<Task<string?>> findProblem)
    {
        TimeSpan told = TimeSpan.Zero;
        for (long begun = Clock.GetTimestamp(); await findProblem() is { } problem;)
        {
            ViolationException.ThrowIfAny(FindExit());
            if (Clock.GetElapsedTime(begun) > (2 * told) + s_silence)
            {
                told = Clock.GetElapsedTime(begun);
                Console.WriteLine($"    waiting for {told.TotalSeconds:0} s: {problem}");
            }

            if (Clock.GetElapsedTime(begun) > Patience)
            {
                throw new ViolationException($"After {Patience.TotalSeconds} s: {problem}");
            }

            await Task.Delay(s_pause, Clock, Token);
        }
    }
}
