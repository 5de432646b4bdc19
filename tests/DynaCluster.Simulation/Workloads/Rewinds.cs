using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Routing.Items;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Runs;
using Google.Protobuf;

namespace DynaCluster.Simulation.Workloads;

/// <summary>
/// Rewinds transactions during the faults. In each round, concurrent transactions change or delete pairs of new rows,
/// and the window begins and ends right at some of their commit times. A transaction in the window must be undone in
/// both rows, and any other in neither, except for the rows that are written again while the rewind runs. An aimed
/// round rewinds only the value: it must keep the count, and neither create nor delete a row.
/// </summary>
public sealed class Rewinds
{
    private const string Name = "rewound";
    private const int Pairs = 5;
    private const int RoundsMax = 20;
    private const long Good = 1;
    private const long Bad = 2;
    private const long Other = 3;

    /// <summary>The parts of the messages with which a fault of a clock or the archive may end a rewind.</summary>
    private static readonly string[] s_excuses =
    [
        ApiErrors.ClockTooFarAhead.Message, "clocks of the nodes disagreed", "clocks disagreed", "was set back",
        "The journal reaches from", "The first base copy", "cannot use the cluster's archive",
    ];

    private readonly SimulatedCluster _cluster;
    private readonly Connection _connection;
    private readonly RunReport _report;
    private readonly BackupClient _client;
    private RowTable _table;
    private long _tokens;

    private Rewinds(SimulatedCluster cluster, Connection connection, RunReport report, RowTable table)
        => (_cluster, _connection, _report, _table, _client) =
            (cluster, connection, report, table, new BackupClient(cluster, connection));

    private Random Random => _cluster.World.Random;

    /// <summary>Runs at least one round. The last one may outlast the faults.</summary>
    public static async Task RunAsync(
        SimulatedCluster cluster, Connection connection, RunReport report, Func<bool> isOver)
    {
        Rewinds rewinds = new(
            cluster, connection, report, await SimulationRun.CreateTableAsync(connection, RowTable.Create(Name)));
        await rewinds._client.ProtectAsync(Name, days: 1);
        await rewinds.UntilAsync(static table => table.RecoveryWindow?.CopiedAtMs > 0);
        for (int round = 0; round < RoundsMax && (round == 0 || !isOver()); round++)
        {
            await rewinds.RunRoundAsync(round);
        }
    }

    private async Task RunRoundAsync(int round)
    {
        await UntilAsync(static table => table.Recording is { Rewind: 0, IsSettled: true });
        bool isAimed = _cluster.Forms.AimsRewinds && Random.Next(3) > 0;
        RowKey[][] pairs = [.. Enumerable.Range(0, 2 * Pairs).Select(row => new RowKey($"{round}-{row}", 0)).Chunk(2)];
        Dictionary<RowKey, Row?> rows = pairs.SelectMany(static pair => pair)
            .ToDictionary(static key => key, _ => Random.Next(4) == 0 ? null : new Row(Bad, isAimed ? 1 : 0));
        await TransactAsync([.. rows.Keys], key => _table.Put(key, Good));
        await Task.WhenAll(pairs.Select(async pair =>
        {
            await Task.Delay(TimeSpan.FromMilliseconds(Random.Next(2, 30)), _cluster.World.Time); // virtual: staggers
            await TransactAsync(
                pair, key => isAimed && rows[key] is not null ? _table.Update(key, Bad) : Write(key, rows[key]));
        }));
        ILookup<RowKey, ulong> times = ReadCommitTimes();
        for (; rows.Keys.Any(key => times[key].Count() < 2); times = ReadCommitTimes())
        {
            await _connection.PauseShortlyAsync(); // a write may be acknowledged before any replica has applied it
        }

        long[] edges = [.. Random.GetItems([.. rows.Keys], 2)
            .Select(key => HybridTime.Milliseconds(times[key].Last())).Order()];
        RewindJob window = new() { FromMs = edges[0], ToMs = edges[1] + 1, AllowsPartial = true };
        window.Aim = isAimed ? new RewindAim { Attributes = { "v" } } : null;
        bool IsInWindow(ulong time) => time >= HybridTime.Of(window.FromMs) && time < HybridTime.Of(window.ToMs);

        Dictionary<RowKey, Row?> later = [];
        await (isAimed ? CountSomeAsync(rows, [.. rows.Keys]) : Task.CompletedTask);
        Job? job = await RewindAsync(window, () => isAimed ? AlterSomeAsync(rows, later) : Task.WhenAll(rows.Keys
            .Where(_ => Random.Next(6) == 0)
            .Select(key => WriteAsync(key, later[key] = Random.Next(2) == 0 ? rows[key] : null)).ToArray()));
        if (job is { Phase: JobPhase.Failed } && !s_excuses.Any(job.FailureMessage.Contains))
        {
            _report.Find(Checker.None, $"rewinds: one has failed: {job.FailureMessage}");
        }

        bool isComplete = job?.Phase == JobPhase.Completed;
        _report.RewoundCount += isComplete ? 1 : 0;
        _report.AimedCount += isComplete && isAimed ? 1 : 0;
        foreach (RowKey[] pair in pairs)
        {
            // Either both parts of a transaction are in the window, or it must have been rejected as inexact.
            bool isUndone = isComplete && pair.Any(key => IsInWindow(times[key].Last()));
            foreach (RowKey key in pair)
            {
                bool isCreated = IsInWindow(times[key].First());
                await CheckAsync(key, window, later.TryGetValue(key, out Row? written) ? written
                    : !isUndone ? rows[key]
                    : !isAimed ? (isCreated ? null : new Row(Good, 0))
                    : !isCreated && rows[key] is { } kept ? kept with { Value = Good }
                    : rows[key]);
            }
        }
    }

    /// <summary>Updates an attribute that the rewind does not restore, in half of the existing rows.</summary>
    private Task CountSomeAsync(Dictionary<RowKey, Row?> rows, RowKey[] keys) => Task.WhenAll(
        keys.Where(key => rows[key] is not null && Random.Next(2) == 0).Select(key =>
        {
            rows[key] = rows[key]! with { Count = rows[key]!.Count + 1 };
            return TransactAsync([key], _table.Count);
        }).ToArray());

    /// <summary>Deletes some rows, changes the value of some and changes it back, and counts in others.</summary>
    /// <param name="later">Receives the rows that the rewind must leave alone.</param>
    private Task AlterSomeAsync(Dictionary<RowKey, Row?> rows, Dictionary<RowKey, Row?> later)
    {
        RowKey[] altered = [.. rows.Keys.Where(key => rows[key] is not null && Random.Next(3) == 0)];
        return Task.WhenAll([CountSomeAsync(rows, [.. rows.Keys.Except(altered)]), .. altered.Select(async key =>
        {
            if ((later[key] = Random.Next(4) == 0 ? null : rows[key]) is null)
            {
                await WriteAsync(key, null);
                return;
            }

            await TransactAsync([key], one => _table.Add(one, Other, count: 0));
            await TransactAsync([key], one => _table.Add(one, Bad, count: 0));
        })]);
    }

    /// <param name="meanwhile">Runs when the job has fixed its time, so that its writes count after the window.</param>
    /// <returns>The ended job; null if it was rejected.</returns>
    private async Task<Job?> RewindAsync(RewindJob window, Func<Task> meanwhile)
    {
        await Task.Delay(4 * Limits.ClockOffsetMax, _cluster.World.Time); // virtual: slow clocks pass the window's end
        JobResponse begun = await _client.BeginRewindAsync(Name, window);
        if (begun.Error is { } error)
        {
            if (!s_excuses.Any(error.Message.Contains))
            {
                _report.Find(Checker.None, $"rewinds: one was rejected: {error.Message}");
            }

            return null;
        }

        await WaitAsync(begun.Job, JobPhase.Checking);
        await meanwhile();
        return await WaitAsync(begun.Job, JobPhase.Completed);
    }

    /// <summary>Faults may delay a job for as long as they last.</summary>
    private async Task<Job> WaitAsync(Job job, JobPhase phase)
    {
        while (job.Phase < phase)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(Random.Next(1, 20)), _cluster.World.Time); // virtual: polls
            job = (await _client.AskAsync(new JobRequest { Query = new JobQuery { Id = job.Id } })).Job;
        }

        return job;
    }

    /// <summary>Also brings the schema version up to date, which each rewind raises.</summary>
    private async Task UntilAsync(Func<TableDefinition, bool> isDone)
    {
        TableDefinition? table;
        while ((table = (await _connection.CatalogAsync(revisionMin: 0)).Find(Name)?.Definition) is null
            || !isDone(table))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), _cluster.World.Time); // virtual: polls
        }

        _table = new RowTable(table, _table.Map);
    }

    private WriteRequest Write(RowKey key, Row? row) => row is null ? _table.Delete(key) : _table.Put(key, row.Value);

    private async Task TransactAsync(RowKey[] keys, Func<RowKey, WriteRequest> write)
    {
        IItemStore client = _connection.Items();
        TransactRequest request = new()
        {
            Token = ByteString.CopyFromUtf8($"rewound-{++_tokens}"),
            Actions = { keys.Select(write) },
        };
        ulong[] hashes = [.. keys.Select(static key => RowTable.HashOf(key.Partition))];
        while (await client.TransactAsync(request, hashes, CancellationToken.None)
            is not { Error: null, Value.Verdict: TransactVerdict.Done or TransactVerdict.Repeated })
        {
            await _connection.PauseShortlyAsync();
        }
    }

    /// <summary>It is repeated until it is acknowledged, so a copy that arrives late changes nothing.</summary>
    private async Task WriteAsync(RowKey key, Row? row)
    {
        while (await _connection.WriteAsync(Write(key, row)) is not { Error: null })
        {
            await _connection.PauseShortlyAsync();
        }
    }

    /// <summary>The commit times of each row's changes, in log order.</summary>
    private ILookup<RowKey, ulong> ReadCommitTimes() => _cluster.DataGroups
        .SelectMany(group => _cluster.Changes.Of(group, _table.Schema.Id))
        .ToLookup(
            static one => RowTable.KeyOf(new ChangeRecord(one.Record).Keyed),
            static one => new ChangeRecord(one.Record).CommitTime);

    private async Task CheckAsync(RowKey key, RewindJob window, Row? expected)
    {
        Row? found = RowTable.RowOf((await _connection.GetAsync(_table.Get(key))).Item);
        _report.JudgedCount++;
        if (found != expected)
        {
            _report.Find(Checker.Rewinds, $"after the rewind {window}, {key} has '{found}' instead of '{expected}'");
        }
    }
}
