using DynaCluster.Archive.Formats;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Disks;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Runs;
using Google.Protobuf;

namespace DynaCluster.Simulation.Workloads;

/// <summary>
/// Backs up a slowly changing table with an incremental schedule during the faults, while its backups expire and are
/// deleted. After each backup, every listed one must have exactly the items of its time. At the end, each is restored,
/// and once all are deleted, none of their files may be left.
/// </summary>
public sealed class Increments(SimulatedCluster cluster, Connection connection, RunReport report)
{
    private const string Name = "increments";
    private const int Rows = 120;
    private const int RoundsMin = 10;
    private const int RoundsMax = 40;
    private const int SweepSecondsMax = 120;

    private readonly BackupClient _client = new(cluster, connection);
    private readonly Random _random = cluster.World.Random;
    private readonly List<(Job Backup, SortedDictionary<string, string> Items)> _read = [];
    private TableDefinition _definition = new();
    private RowTable _table = null!; // set when the run begins
    private long _writes;

    /// <summary>Makes the full backups, so that most of those during the other workloads can be incremental.</summary>
    public async Task PrepareAsync()
    {
        RowTable created = await SimulationRun.CreateTableAsync(connection, RowTable.Create(Name));
        _table = new RowTable(_definition = await _client.ProtectAsync(Name, days: 1), created.Map);
        while ((await connection.CatalogAsync(revisionMin: 0)).Find(Name)?.Definition.RecoveryWindow
            is not { CopiedAtMs: > 0 }
            || cluster.DataGroups.Sum(one => cluster.Changes.Of(one, _definition.Id).Count()) < Rows)
        {
            await ChangeAsync(Rows);
        }

        await ScheduleAsync(
            new() { IntervalMs = TimeSpan.MillisecondsPerHour, Keep = _random.Next(1, 6), IsIncremental = true });
        await BackUpAsync();
        await BackUpAsync();
    }

    /// <summary>The last rounds may outlast the faults.</summary>
    public async Task RunAsync(Func<bool> isOver)
    {
        for (int round = 0; round < RoundsMax && (round < RoundsMin || !isOver()); round++)
        {
            await Task.WhenAll(BackUpAsync(), ChangeAsync(_random.Next(25) == 0 ? Rows : 6), TransactAsync());
            List<Job> backups = await ReadListedAsync();
            if (backups.Count > 0 && _random.Next(5) == 0)
            {
                Task deletion = _client.AskAsync(new JobRequest { Delete = backups[_random.Next(backups.Count)].Id });
                await (_random.Next(2) == 0 ? deletion : Task.WhenAll(deletion, _client.BeginScheduledAsync(Name)));
            }

            await PauseAsync(200);
        }
    }

    public async Task CheckAllAsync()
    {
        await ScheduleAsync(null);
        await _client.UntilAsync(static catalog => !catalog.Jobs.Any(static job => job.Backup is not null));
        TimeSpan sweep = cluster.Forms.Backups!.Jobs.SweepInterval; // the run has backups
        await Task.Delay(2 * sweep, cluster.World.Time); // virtual: a sweep must get its chance to delete a needed file
        List<Job> backups = await ReadListedAsync();
        foreach (Job backup in backups)
        {
            JobResponse restore = await _client.BeginRestoreAsync(_definition, $"from-{backup.Id.Name}", backup.Id);
            _read.Add((backup, await _client.ReadRestoredAsync(restore)));
        }

        ChangeReplay replay = new(cluster, _definition, report);
        _read.ForEach(one => replay.Compare($"backup {one.Backup.Id.Name}", one.Backup.Time, one.Items));
        report.IncrementCount = _read.DistinctBy(one => one.Backup.Id).Count(one => one.Backup.Backup.IsIncremental);
        foreach (Job job in (await ListAsync(JobKind.Backup)).Concat(await ListAsync(JobKind.Verify)).Where(static one
            => one.FailureMessage.Length > 0 && !Restores.IsInexact(one.FailureMessage)
                && one.FailureMessage != ApiErrors.ClockTooFarAhead.Message))
        {
            report.Find(Checker.None, $"increments: {job.Id.Kind} {job.Id.Name} failed: {job.FailureMessage}");
        }

        await CheckErasedAsync(backups);
    }

    private async Task BackUpAsync()
    {
        await PauseAsync(20);
        while ((await _client.BeginScheduledAsync(Name)).Error is not null)
        {
            await PauseAsync(200); // a node cannot use the archive, or another backup is open
        }

        while ((await ListAsync(JobKind.Backup)).Exists(static job => job.IsActive))
        {
            await PauseAsync(80);
        }
    }

    private async Task CheckErasedAsync(List<Job> backups)
    {
        foreach (Job backup in backups)
        {
            await _client.AskAsync(new JobRequest { Delete = backup.Id });
        }

        // Files stay while a clock that has jumped is not trusted, and until the time in their name.
        long nowMs = cluster.World.Time.GetUtcNow().AddSeconds(SweepSecondsMax / 2).ToUnixTimeMilliseconds();
        string? FindFile() => cluster.Archive.Files.Keys.FirstOrDefault(key
            => key.Split('/') is [_, _, BackupJob.FullsName, var name, _]
                && JobId.Parse(default, name)?.CreatedAtMs < nowMs
                && !cluster.Nodes.Any(static node => node.Serving?.Host?.Clock.PostponesDeletions == true));
        for (int second = 0; second < SweepSecondsMax && FindFile() is not null; second++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), cluster.World.Time); // virtual: polls
        }

        if (FindFile() is { } file)
        {
            report.Find(Checker.Liveness, $"increments: no backup needs {file}, but it is not deleted");
        }
    }

    /// <summary>Reads the backups from a copy of the archive, which has no faults. Those that are listed both before
    /// and after the copy must be complete in it.</summary>
    private async Task<List<Job>> ReadListedAsync()
    {
        static bool IsAvailable(Job job) => job.Phase == JobPhase.Completed;
        List<Job> before = (await ListAsync(JobKind.Backup)).FindAll(IsAvailable);
        SimulatedArchive copy = new(cluster.World) { DelayMax = TimeSpan.Zero };
        cluster.Archive.Files.ToList().ForEach(file => copy.Files.Add(file.Key, file.Value));
        List<Job> listed = (await ListAsync(JobKind.Backup)).FindAll(before.Contains);
        foreach (Job backup in listed)
        {
            try
            {
                SortedDictionary<string, string> items =
                    await _client.ReadBackupAsync(backup, copy.Open(cluster.World.Time));
                _read.Add((backup, items));
                long bytes = items.Values.Sum(static item => (long)ItemSize.OfItem(new(Convert.FromHexString(item))));
                if ((items.Count, bytes) != (backup.Items, backup.Bytes))
                {
                    report.Find(Checker.Restores, $"{items.Count} items of {bytes} bytes are in {backup}");
                }
            }
            catch (ArchiveDamagedException damage)
            {
                report.Find(Checker.Restores, $"backup {backup.Id.Name} is listed: {damage.Message}");
            }
        }

        return listed;
    }

    private Task<List<Job>> ListAsync(JobKind kind) => _client.ListAsync(kind, Name);

    private Task PauseAsync(int millisecondsMax)
        => Task.Delay(TimeSpan.FromMilliseconds(_random.Next(1, millisecondsMax)), cluster.World.Time);

    private async Task ScheduleAsync(BackupSchedule? schedule)
    {
        JobRequest request = new() { Schedule = new ScheduleChange { TableName = Name, Schedule = schedule } };
        while ((await _client.AskAsync(request)).Error is not null)
        {
            await PauseAsync(100); // a node cannot use the archive
        }
    }

    /// <summary>A few keys change often, so that they are created, deleted and brought back between backups.</summary>
    private RowKey ChooseKey() => new($"{_random.Next(_random.Next(2) == 0 ? 6 : Rows + 10)}", 0);

    private WriteRequest ChooseWrite(RowKey key)
        => _random.Next(3) == 0 ? _table.Delete(key) : _table.Put(key, _random.Next(3));

    /// <summary>Outcomes do not matter, because the change records show what has happened.</summary>
    private async Task ChangeAsync(int count)
    {
        foreach (int[] rows in Enumerable.Range(0, count).Chunk(30))
        {
            await Task.WhenAll(rows.Select(row => connection.WriteAsync(
                count == Rows ? _table.Put(new RowKey($"{row}", 0), ++_writes) : ChooseWrite(ChooseKey()))));
        }
    }

    private async Task TransactAsync()
    {
        await PauseAsync(30);
        RowKey[] keys = [.. new[] { ChooseKey(), ChooseKey() }.Distinct()];
        TransactRequest request = new()
        {
            Token = ByteString.CopyFromUtf8($"{Name}-{++_writes}"),
            Actions = { keys.Select(ChooseWrite) },
        };
        await connection.Items().TransactAsync(
            request, [.. keys.Select(static key => RowTable.HashOf(key.Partition))], CancellationToken.None);
    }
}
