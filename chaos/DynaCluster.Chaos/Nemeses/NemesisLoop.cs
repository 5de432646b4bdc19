using DynaCluster.Chaos.Workloads;

namespace DynaCluster.Chaos.Nemeses;

/// <summary>Goes through the schedule, one fault at a time, each followed by the wait until the cluster is whole.
/// </summary>
/// <param name="fields">One for each region; all have as many nodes.</param>
internal sealed class NemesisLoop(IReadOnlyList<NemesisField> fields, IReadOnlyList<Nemesis> nemeses, Tally tally)
{
    private const double RestSecondsMin = 2;

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    private readonly List<FaultSpan> _spans = [];
    private int[] _broken = [];

    public IReadOnlyList<FaultSpan> Spans => _spans;

    /// <summary>Goes through it while the load runs, which ends then.</summary>
    /// <param name="load">Runs until its token ends.</param>
    public async Task RunUnderLoadAsync(
        IReadOnlyList<Strike> schedule, double seconds, Func<CancellationToken, Task> load, CancellationToken token)
    {
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        Task loading = load(stop.Token);
        try
        {
            await RunAsync(schedule, seconds, token);
            double rest = seconds - tally.Now;
            if (rest > 0)
            {
                await Task.Delay(TimeSpan.FromSeconds(rest), TimeProvider.System, token);
            }
        }
        finally
        {
            await stop.CancelAsync();
            await loading;
        }
    }

    /// <param name="seconds">No fault begins later.</param>
    private async Task RunAsync(IReadOnlyList<Strike> schedule, double seconds, CancellationToken token)
    {
        foreach (Strike strike in schedule)
        {
            // Also where the ones before took longer than planned, clients see the cluster whole between two faults.
            double wait = Math.Max(RestSecondsMin, strike.At - tally.Now);
            await Task.Delay(TimeSpan.FromSeconds(wait), TimeProvider.System, token);
            double begin = tally.Now;
            if (begin > seconds - 3)
            {
                return; // those before took longer than planned
            }

            Nemesis nemesis = nemeses.First(n => n.Name == strike.Nemesis);
            (int region, int node) = Math.DivRem(strike.Node, fields[0].Cluster.Count);
            NemesisField field = fields[region];
            IReadOnlyDictionary<uint, int?>[] leaders = await LeadersAsync(token);
            string detail = await nemesis.StrikeAsync(strike with { Node = node }, field, token);
            double end = tally.Now;
            IReadOnlyDictionary<uint, int?>[] later = await LeadersAsync(token);
            int[] broken = _broken;
            _broken = await WaitUntilWholeAsync($"{nemesis.Name} ({detail})", token);

            FaultSpan span = new(nemesis.Name, detail, begin, end, tally.Now)
            {
                Region = region,
                Broken = broken,
                Moved = [.. leaders.SelectMany((some, at) => some
                    .Where(one => one.Value is null || one.Value != later[at][one.Key])
                    .Select(one => (at, one.Key)))],
            };
            _spans.Add(span);
            Console.WriteLine(string.Create(
                System.Globalization.CultureInfo.InvariantCulture,
                $"{span.Begin,7:0.0} s  {span.Nemesis,-16} {span.Detail}; lasted {span.End - span.Begin:0.0} s, "
                + $"recovered {span.Healed - span.End:0.0} s later"));
        }
    }

    /// <returns>The regions that are not whole yet, which is noted as wrong.</returns>
    private async Task<int[]> WaitUntilWholeAsync(string fault, CancellationToken token)
    {
        List<int> broken = [];
        for (int region = 0; region < fields.Count; region++)
        {
            if (await fields[region].Watch.WaitUntilWholeAsync(s_patience, token) is { } lack)
            {
                fields[region].NoteWrong(
                    $"the cluster has not recovered {s_patience.TotalSeconds} s after {fault}: "
                    + string.Join("; ", fields[region].DescribeExits().Prepend(lack)));
                broken.Add(region);
            }
        }

        return [.. broken];
    }

    /// <summary>Of each region.</summary>
    private Task<IReadOnlyDictionary<uint, int?>[]> LeadersAsync(CancellationToken token)
        => Task.WhenAll(fields.Select(field => field.Watch.LeadersAsync(token)));
}
