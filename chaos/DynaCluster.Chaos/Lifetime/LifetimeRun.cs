using DynaCluster.Chaos.Runs;
using DynaCluster.Processes;

namespace DynaCluster.Chaos.Lifetime;

/// <summary>Lets two regions live for many days under constant load, with faults and an operator's actions.</summary>
internal sealed class LifetimeRun : IAsyncDisposable
{
    public const int RetentionDays = 7;

    private const int Groups = 2;

    /// <summary>Longer runs take steps of a whole day, so that a year fits into an hour.</summary>
    private const int HalfDaysMax = 180;

    private readonly Site _site;
    private readonly Fleet _home;
    private readonly Fleet _other;
    private readonly AppAccess[] _access;
    private readonly WriteRecord _record = new();
    private readonly Application _app;
    private readonly DataCheck _check;
    private readonly Costs _costs;
    private readonly LifetimeFindings _findings;
    private readonly KeyActions _keys;
    private readonly RecoveryActions _recovery;
    private readonly AlertJudge _alerts;
    private readonly TimeKeeper _time;
    private readonly Dictionary<int, Incident> _plan;

    /// <param name="former">The program with which the nodes begin.</param>
    private LifetimeRun(Site site, int days, int seed, string former)
    {
        Random seeds = new(seed);
        (_site, _home, _other) = (site, new(site, "us-east-1", former), new(site, "eu-west-1", former));
        _access = [new(_home), new(_other)];
        _app = new(_access[0], _access[1], _record, new Random(seeds.Next()));
        (_check, _costs) = (new(_access[0], _access[1], _record), new(site, _home, _other));
        (_findings, _keys) = (new(days, seed, former, _costs.Gauges), new(_access[0], _access[1]));
        _recovery = new(_access[0], _access[1], _check, new Random(seeds.Next()));
        LifetimeFaults faults = new(_home, _other, new Random(seeds.Next()));
        Incident[] actions =
        [
            .. new NodeActions(_home, _other, new Random(seeds.Next())).All, .. _keys.All, .. _recovery.All,
            .. new RewindActions(_access[0], _app, _record, new Random(seeds.Next())).All,
        ];
        double earlyDays = Gauge.FirstDay + ((days - Gauge.FirstDay) / 6.0);
        _plan = IncidentPlan.Of(
            seeds, StepsIn(days), StepsIn(Math.Max(earlyDays, Gauge.FirstDay)), actions, faults.All);
        site.S3.Respond = (call, body) =>
        {
            _costs.CountArchiveRequest();
            return Task.FromResult(faults.Respond(call, body));
        };
        (_alerts, _time) = (new(site, _home, _other), new(site, _home, _other));
    }

    /// <param name="former">A server from which the run upgrades; null to begin with the current one.</param>
    public static async Task<LifetimeFindings> RunAsync(
        int days, int seed, string? former, bool keeps, CancellationToken token)
    {
        if (!Shell.Has("prometheus"))
        {
            throw new InvalidOperationException("--days needs Prometheus. Install the Debian package prometheus.");
        }

        await using RunFolder folder = await RunFolder.CreateAsync(keeps);
        await using MemoryS3 s3 = new();
        await s3.StartAsync();
        Site site = new(folder, await SteppedClock.CreateAsync(folder), s3, token)
        {
            Step = TimeSpan.FromHours(days <= HalfDaysMax ? 12 : 24),
        };
        await using LifetimeRun run = new(site, days, seed, former ?? ServerBinary.Path);
        Console.WriteLine($"{days} days with the seed {seed} in {folder.Path}");
        Console.WriteLine(run._findings.Servers);
        Console.WriteLine("Waits are normal while nodes start or recover. Each step prints these costs:");
        Console.WriteLine(string.Concat(run._costs.Gauges.Select(static one => $"  {one.Label}: {one.Name}\n")));
        try
        {
            await run.LiveAsync();
        }
        catch (Exception error) when (!token.IsCancellationRequested)
        {
            run._findings.Violations.Add(
                $"Day {site.Clock.Day:0.0}: {(error is ViolationException ? error.Message : error)}");
        }

        return run.Conclude();
    }

    public async ValueTask DisposeAsync()
    {
        Array.ForEach(_access, static access => access.Dispose());
        _costs.Dispose();
        await _alerts.DisposeAsync();
        await _home.DisposeAsync();
        await _other.DisposeAsync();
    }

    private int StepsIn(double days) => (int)(days / _site.Step.TotalDays);

    private async Task LiveAsync()
    {
        await CreateAsync();
        Incident? lasting = null;
        for (int step = 1; step <= StepsIn(_findings.Days); step++)
        {
            await StepAsync(lasting);
            if (_keys.IsRenewalDue)
            {
                await HappenAsync(_keys.Renewal);
            }

            Incident? incident = _plan.GetValueOrDefault(step);
            await (incident is null ? Task.CompletedTask : HappenAsync(incident));
            lasting = incident is { HealAsync: not null } ? incident : null;
            _record.ForgetBefore(_site.Clock.NowMs - (long)TimeSpan.FromDays(3 * RetentionDays).TotalMilliseconds);
        }

        await _home.Dyna.VerifyAsync();
        await _home.Dyna.RunAsync("backup", "status", "--check");
        await _time.HurryAsync(
            Task.WhenAll(_home.UntilArchivedAsync(_site.Clock.NowMs), _other.UntilArchivedAsync(_site.Clock.NowMs)));
        await SettleAsync([]);
        await _recovery.RestoreAbroadAsync();
        await (_findings.Days < Gauge.FirstDay ? Task.CompletedTask : _recovery.RestoreIncrementalAsync());
        await _recovery.RestoreEverythingAsync();
    }

    private async Task CreateAsync()
    {
        await Task.WhenAll(_home.CreateAsync(zones: 3, Groups), _other.CreateAsync(zones: 1, groups: 1));
        foreach (AppAccess access in _access)
        {
            await access.Fleet.UntilArchivedAsync(0);
            await access.Fleet.Dyna.RunAsync(
                "backup", "defaults", "--days", $"{RetentionDays}", "--every", "1d", "--keep", $"{RetentionDays}");
            await access.CreateAsync();
        }

        string invitation = (await _home.Dyna.RunAsync("region", "invite"))
            .Split('\n').First(static line => !line.Contains(' '));
        await _other.Dyna.RunAsync("region", "add", _home.Region, "--invite", invitation);
        await Tables.CreateAsync(_home, _other);
        await _app.FillAsync();
        await _app.LoadAsync();
        await SettleAsync(["WritesRefused"]); // while nodes joined
    }

    /// <param name="lasting">The incident that has begun before this step, and ends with it.</param>
    private async Task StepAsync(Incident? lasting)
    {
        long before = _site.Clock.NowMs, begun = _site.Clock.GetTimestamp();
        _costs.BeginStep();
        await _time.StepAsync();
        await _time.HurryAsync(Task.WhenAll(
            _alerts.JudgeAsync(lasting?.Causes ?? []),
            lasting is null ? _home.UntilArchivedAsync(before) : Task.CompletedTask,
            lasting is null ? _other.UntilArchivedAsync(before) : Task.CompletedTask));
        await _home.UntilWholeAsync();
        _access[0].Caller.TakeFailures();
        (int requests, long loadMs) = (_access[0].Caller.Requests, _site.Clock.NowMs);
        (TimeSpan nodesCpu, TimeSpan clientCpu) = await _costs.MeasureCpuAsync(_app.LoadAsync);
        TimeSpan perRequest = nodesCpu / (_access[0].Caller.Requests - requests);
        _recovery.NoteLoad(new TimeRange(loadMs, _site.Clock.NowMs));
        if (lasting?.HealAsync is { } heal)
        {
            await RunUnderWritesAsync(lasting, heal);
        }
        else
        {
            await _check.CheckAllAsync();
            await _costs.EndStepAsync(perRequest, nodesCpu / clientCpu);
        }

        string costs = lasting is not null ? "costs are not measured during this incident" : string.Join(
            ", ", _costs.Gauges.Select(static one => $"{one.Label} {one.Samples[^1].Value:0} {one.Unit}"));
        Console.WriteLine(
            $"day {_site.Clock.Day:0.0} ({_site.Clock.GetElapsedTime(begun).TotalSeconds:0.0} s): {costs}");
        if (_access[0].Caller.TakeFailures() is { Length: > 0 } failures)
        {
            Console.WriteLine($"    requests failed and were repeated, as a step's elections allow{failures}");
        }
    }

    private async Task HappenAsync(Incident incident)
    {
        Console.WriteLine($"  {incident.Name}");
        long begun = _site.Clock.GetTimestamp();
        try
        {
            await (incident.HealAsync is null ? RunUnderWritesAsync(incident, incident.RunAsync) : incident.RunAsync());
        }
        finally
        {
            _findings.Incidents.Add((_site.Clock.Day, incident.Name, _site.Clock.GetElapsedTime(begun).TotalSeconds));
        }

        await (incident.Next is { } next ? HappenAsync(next) : Task.CompletedTask);
    }

    private async Task RunUnderWritesAsync(Incident incident, Func<Task> part)
    {
        Caller caller = _access[0].Caller;
        await _app.TrickleAsync(part());
        if (caller.TakeFailures() is { Length: > 0 } failures)
        {
            string verdict = incident.FailsRequests ? "as this incident allows" : "which is a violation";
            Console.WriteLine($"    requests failed and were repeated, {verdict}{failures}");
            if (!incident.FailsRequests)
            {
                _findings.Violations.Add($"Day {_site.Clock.Day:0.0}: \"{incident.Name}\" fails requests{failures}");
            }
        }

        await SettleAsync(incident.FailsRequests ? ["WritesRefused"] : []);
    }

    /// <param name="caused">The alerts that may fire.</param>
    private async Task SettleAsync(string[] caused)
    {
        await Task.WhenAll(_home.UntilWholeAsync(), _other.UntilWholeAsync());
        await _time.HurryAsync(Task.WhenAll(_check.CheckAllAsync(), _alerts.JudgeAsync(caused)));
    }

    private LifetimeFindings Conclude()
    {
        if (_site.FindExit() is { } exit
            && !_findings.Violations.Any(one => one.Contains(exit, StringComparison.Ordinal)))
        {
            _findings.Violations.Add(exit);
        }

        _findings.Violations.AddRange(LogCheck.FindViolations(_site.Folder).Union(LogCheck.FindErrors(_site.Folder)));
        _findings.Violations.AddRange(
            from gauge in _costs.Gauges where gauge.KeepsGrowing select $"This keeps growing. {gauge.Summary}");
        _findings.Checked = $"{_site.Clock.Day:0.#} days, {_findings.Incidents.Count} faults and actions, "
            + $"{_check.Restores} restored tables and {_check.StreamRecords:N0} stream records";
        return _findings;
    }
}
