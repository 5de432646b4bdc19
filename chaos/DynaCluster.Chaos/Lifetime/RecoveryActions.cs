using System.Text.Json;
using DynaCluster.Processes;

namespace DynaCluster.Chaos.Lifetime;

/// <summary>The manual's procedures that bring data back. Each result is compared with the record.</summary>
internal sealed class RecoveryActions(AppAccess access, AppAccess other, DataCheck check, Random random)
{
    private readonly List<long> _loadTimes = [];

    public Incident[] All =>
    [
        new("restore backups", RestoreBackupsAsync), new("restore a point in time", RestoreTimeAsync),
        new("back up and restore", () => Task.WhenAll(BackUpAsync(Tables.Orders), BackUpAsync(Tables.Accounts))),
    ];

    private Fleet Home => access.Fleet;

    private SteppedClock Clock => Home.Site.Clock;

    /// <summary>A restore chooses a time at which the application was writing.</summary>
    public void NoteLoad(TimeRange time) => _loadTimes.Add(random.NextInt64(time.FromMs, time.ToMs + 1));

    /// <summary>Destroys all nodes, and restores the tables and the application's user into a new cluster.</summary>
    public async Task RestoreEverythingAsync()
    {
        string cluster = (await Home.UntilWholeAsync()).ClusterId;
        foreach (Member lost in Home.Nodes)
        {
            await Home.DiscardAsync(lost, Signals.Kill);
        }

        Member node = Home.Add("z1");
        await Home.Site.UntilAsync(() => Task.FromResult(
            File.Exists(node.Setup.Log) && node.CountOf("Listening") > 0 ? null : "The new cluster does not start."));
        await Home.Dyna.RunAloneAsync("backup", "restore", "--cluster", cluster, "--all", "--data", node.Setup.Data);
        foreach (string table in Tables.All)
        {
            await check.CheckRestoredAsync(access.Caller, table, table, Clock.NowMs);
        }
    }

    /// <summary>Restores the replica from the other region's archive, which must have all writes.</summary>
    public Task RestoreAbroadAsync()
        => RestoreAsync(other, Tables.Orders, Clock.NowMs, Tables.Orders, "--at", "latest");

    public async Task RestoreIncrementalAsync()
    {
        string list = await Home.Dyna.RunAsync("backup", "list", Tables.Accounts);
        string id = list.Split('\n').LastOrDefault(static row => row.Contains("incremental", StringComparison.Ordinal))
            ?.Split(' ')[0] ?? throw new ViolationException($"No backup is incremental: {list}");
        await RestoreAsync((await ListAsync(Tables.Accounts))
            .Single(backup => ArnOf(backup).EndsWith(id, StringComparison.Ordinal)));
    }

    private static string ArnOf(JsonElement backup) => $"{backup.GetProperty("BackupArn")}";

    private async Task<JsonElement[]> ListAsync(string table) =>
    [
        .. (await Home.Administrator.CallAsync("ListBackups", $$"""{"TableName":"{{table}}"}"""))
            .GetProperty("BackupSummaries").EnumerateArray()
            .Where(static backup => backup.GetProperty("BackupStatus").ValueEquals("AVAILABLE")),
    ];

    /// <summary>The scheduled backups are made between two loads. This one is made while the table changes.</summary>
    private async Task BackUpAsync(string table)
    {
        await Home.Dyna.RunAsync("backup", "create", table, "--name", "busy");
        JsonElement made = (await ListAsync(table))
            .Single(static one => one.GetProperty("BackupName").ValueEquals("busy"));
        await RestoreAsync(made);
        await Home.Dyna.RunAsync("backup", "delete", ArnOf(made), "--yes");
    }

    /// <summary>Restores one of each table's scheduled backups.</summary>
    private Task RestoreBackupsAsync()
        => Task.WhenAll(Tables.All.Select(table => RestoreBackupAsync(table, random.NextDouble())));

    /// <param name="choice">From 0 for the oldest backup, to below 1.</param>
    private async Task RestoreBackupAsync(string table, double choice)
    {
        JsonElement[] backups = await ListAsync(table);
        ViolationException.ThrowIfAny(backups.Length >= Math.Min(Clock.Day / 2, LifetimeRun.RetentionDays)
            ? null
            : $"{table} has only {backups.Length} backups.");
        await RestoreAsync(backups[(int)(choice * backups.Length)]);
    }

    /// <summary>Restores all tables as of one time within the recovery period.</summary>
    private Task RestoreTimeAsync()
    {
        long earliestMs =
            Clock.NowMs - (long)(TimeSpan.FromDays(LifetimeRun.RetentionDays) - Home.Site.Step).TotalMilliseconds;
        _loadTimes.RemoveAll(time => time < earliestMs);
        long timeMs = _loadTimes[random.Next(_loadTimes.Count)];
        return Task.WhenAll(
            Tables.All.Select(table => RestoreAsync(access, table, timeMs, table, "--at", Dyna.TextOf(timeMs))));
    }

    private Task RestoreAsync(JsonElement backup) => RestoreAsync(
        access, $"{backup.GetProperty("TableName")}",
        (long)(1000 * backup.GetProperty("BackupCreationDateTime").GetDouble()), ArnOf(backup));

    private async Task RestoreAsync(AppAccess region, string table, long timeMs, params string[] source)
    {
        (Fleet fleet, string copy) = (region.Fleet, $"{table}-restored");
        await fleet.Dyna.RunAsync(["backup", "restore", .. source, "--to", copy]);
        await check.CheckRestoredAsync(region.Caller, table, copy, timeMs);
        await fleet.Dyna.RunAsync("backup", "protect", copy, "--off", "--yes"); // else a backup would stay for 35 days
        await fleet.Administrator.CallAsync("DeleteTable", $$"""{"TableName":"{{copy}}"}""");
    }
}
