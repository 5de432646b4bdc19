using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Journals;
using DynaCluster.Archive.Reading;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Runs;
using Google.Protobuf;

namespace DynaCluster.Simulation.Workloads;

/// <summary>
/// Backs up the workloads' table while they run, and afterwards reads it from the archive as of many times. Each result
/// must follow from the change records that the groups ever had, and must agree with what the clients saw.
/// </summary>
public sealed class Restores(SimulatedCluster cluster, Connection connection, RunReport report)
{
    private const int TimesOfEachKind = 7;
    private const int BackupsMax = 30;

    private readonly BackupClient _client = new(cluster, connection);
    private readonly Random _random = cluster.World.Random;
    private readonly List<(JobResponse Begun, Action<Func<RowKey, ByteString>> Read)> _backups = [];
    private readonly Increments? _increments = cluster.Forms.HasIncrements ? new(cluster, connection, report) : null;
    private TableDefinition _table = new();
    private SortedDictionary<string, string> _final = [];
    private ChangeReplay _replay = null!; // set when the checks begin

    /// <summary>Enables point-in-time recovery, and returns the table with its new schema version.</summary>
    public async Task<RowTable> ProtectAsync(RowTable table)
    {
        await _client.RegisterNodesAsync();
        _table = await _client.ProtectAsync(table.Schema.Name, days: 1);
        await (_increments?.PrepareAsync() ?? Task.CompletedTask);
        return new RowTable(_table, table.Map);
    }

    public Task RunAsync(SharedRows shared, Func<Connection> connect, Func<bool> isOver) => Task.WhenAll(
        BackUpAsync(shared, isOver), new ArchiveNemesis(cluster).RunAsync(isOver),
        cluster.Forms.HasRewinds ? Rewinds.RunAsync(cluster, connect(), report, isOver) : Task.CompletedTask,
        _increments?.RunAsync(isOver) ?? Task.CompletedTask);

    private async Task BackUpAsync(SharedRows shared, Func<bool> isOver)
    {
        while (!isOver() && _backups.Count < BackupsMax)
        {
            await connection.PauseAsync();
            Func<Action<Func<RowKey, ByteString>>> respond = shared.BeginSnapshot();
            if (await _client.BeginBackupAsync(_table.Name) is { Error: null } begun)
            {
                await _client.WaitAsync(begun, JobPhase.Running, isExcused: () => !isOver());
                _backups.Add((begun, respond()));
            }

            // Faults may delay a backup for as long as they last. It must complete after they have ended.
            while (!isOver() && (await connection.CatalogAsync(revisionMin: 0)).Jobs.Any(
                job => job is { IsActive: true, Backup: not null } && job.Table.Id == _table.Id))
            {
                await Task.Delay(TimeSpan.FromMilliseconds(20), cluster.World.Time);
            }
        }
    }

    /// <summary>Must run before the shared rows' operation history is checked, because it adds the backups.</summary>
    public async Task CheckAllAsync(Transfers transfers, Appends appends)
    {
        // Writes with an unknown outcome may still take effect. The restore archives the journal up to its time.
        await _client.UntilAsync(catalog => catalog.Find(_table.Id)?.Definition.RecoveryWindow.CopiedAtMs > 0);
        await Task.Delay(TimeSpan.FromSeconds(3), cluster.World.Time);
        JobResponse restore = await _client.BeginRestoreAsync(_table, "restored", backup: null);
        SortedDictionary<string, string> restored = await _client.ReadRestoredAsync(restore);
        ulong latest = (await _client.WaitAsync(restore)).Time;
        _final = await _client.ReadTableAsync(_table.Id);
        _replay = new ChangeReplay(cluster, _table, report);
        _replay.Compare("the restored table", latest, restored);
        void CheckClients(string what, SortedDictionary<string, string> items)
        {
            report.RestoredCount++;
            if ((transfers.CheckSnapshot(Lookup(items)) ?? appends.CheckSnapshot(Lookup(items), Lookup(_final)))
                is { } wrong)
            {
                report.Find(Checker.Restores, $"{what}: {wrong}");
            }
        }

        await CheckBackupsAsync(CheckClients);
        await (_increments?.CheckAllAsync() ?? Task.CompletedTask);
        CatalogSnapshot catalog = await connection.CatalogAsync(revisionMin: 0);
        RecoveryWindow window = catalog.Find(_table.Id)!.Definition.RecoveryWindow; // it is never deleted
        if (window.Mismatch.Length > 0 || catalog.Recovery.ForkedAtMs != 0)
        {
            report.Find(Checker.Liveness, $"the window is {window}, and the archive's state is {catalog.Recovery}");
        }

        foreach (ulong time in ChooseTimes(catalog.Recovery.Timeline, window.Since, latest))
        {
            PointInTime point = new(catalog.Recovery.Timeline, _table, time);
            try
            {
                SortedDictionary<string, string> items = await _client.ReadAsOfAsync(point);
                CheckClients($"the table as of {time}", items);
                _replay.Compare("the table", time, items);
            }
            catch (ArchiveDamagedException rejected) when (IsInexact(rejected.Message))
            {
                // The manual promises no content for a rejected time that follows writes with times in the future.
                SortedDictionary<string, string> items =
                    await _client.ReadAsOfAsync(point with { AllowsInexact = true });
                if (!_replay.Changes.Any(change => change.CountsAt < time && time <= change.Time))
                {
                    _replay.Compare("the inexact table", time, items);
                }
            }
        }
    }

    internal static bool IsInexact(string message)
        => message.StartsWith(ApiErrors.InexactRecoveryTime(false, 0, 0).Message[..30], StringComparison.Ordinal)
            || message.Contains("a clock was wrong and was set back", StringComparison.Ordinal);

    private async Task CheckBackupsAsync(Action<string, SortedDictionary<string, string>> checkClients)
    {
        Job? last = null;
        foreach ((JobResponse begun, Action<Func<RowKey, ByteString>> read) in _backups)
        {
            Job backup = await _client.WaitAsync(begun);
            if (backup.Phase == JobPhase.Completed)
            {
                SortedDictionary<string, string> items = await _client.ReadBackupAsync(last = backup);
                checkClients($"backup {backup.Id.Name}", items);
                _replay.Compare($"backup {backup.Id.Name}", backup.Time, items);
                read(Lookup(items));
            }
            else if (backup.FailureMessage != ApiErrors.ClockTooFarAhead.Message && !IsInexact(backup.FailureMessage))
            {
                report.Find(Checker.None, $"restores: backup {backup.Id.Name} failed: {backup.FailureMessage}");
            }
        }

        if (last is not null)
        {
            JobResponse restore = await _client.BeginRestoreAsync(_table, "restored-backup", last.Id);
            _replay.Compare("the restored backup", last.Time, await _client.ReadRestoredAsync(restore));
        }
    }

    /// <summary>Random times, the ticks at and after changes, and the limits that journal files claim to cover.
    /// </summary>
    private IEnumerable<ulong> ChooseTimes(string timeline, ulong since, ulong latest)
    {
        IEnumerable<ulong> Some(IEnumerable<ulong> times) => times.Where(time => time >= since && time <= latest)
            .OrderBy(_ => _random.Next()).Take(TimesOfEachKind);
        IEnumerable<ulong> resolved = cluster.Archive.Files.Keys
            .Select(key => JournalName.Parse(timeline, Path.GetFileName(key))?.To.Resolved).OfType<ulong>();
        ulong end = _replay.Changes.Select(static change => change.Time).Append(since).Max();
        return
        [
            .. Some(_replay.Changes.Select(
                change => HybridTime.Of(HybridTime.Milliseconds(change.Time) + _random.Next(30)))),
            .. Some(_replay.Changes.Select(change => change.Time + (ulong)_random.Next(2))),
            .. Some(resolved.Where(time => time <= end)),
        ];
    }

    private static Func<RowKey, ByteString> Lookup(SortedDictionary<string, string> items)
    {
        Dictionary<RowKey, ByteString> rows = items.Values.Select(Convert.FromHexString)
            .ToDictionary(static item => RowTable.KeyOf(new MapView(item)), static item => ByteString.CopyFrom(item));
        return key => rows.GetValueOrDefault(key, ByteString.Empty);
    }
}
