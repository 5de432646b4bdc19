using DynaCluster.Archive.Reading;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Runs;

namespace DynaCluster.Simulation.Workloads;

/// <summary>
/// All disks run low while the archive is away. The table with point-in-time recovery must then reject writes, and the
/// other one must not. Afterwards every earlier time is restorable, and so are the later ones unless an operator has
/// given up the journal.
/// </summary>
public sealed class LowDisks(SimulatedCluster cluster, Connection connection, RunReport report)
{
    private const string Recorded = "recorded", Unrecorded = "unrecorded";
    private const int AttemptsMax = 200;

    private readonly BackupClient _client = new(cluster, connection);
    private int _number;

    public async Task RunAsync()
    {
        await CreateAsync(Recorded);
        await CreateAsync(Unrecorded);
        TableDefinition table = await _client.ProtectAsync(Recorded, days: 1);
        await WriteUntilAsync(Recorded, null);
        (ulong earlier, SortedDictionary<string, string> items) = await RestoreAsync(table, "before-low-disks");

        bool isGivenUp = cluster.World.Random.Next(2) == 0;
        SetFault(true);
        await WriteUntilAsync(Recorded, ApiErrors.JournalWaits(Recorded).Message);
        await WriteUntilAsync(Unrecorded, null);
        foreach (uint group in isGivenUp ? cluster.DataGroups : [])
        {
            await _client.AskAsync(new DiscardRequest { Group = group, Consumer = ChangeConsumer.Journal });
        }

        await Task.Delay(TimeSpan.FromSeconds(2), cluster.World.Time);
        SetFault(false);
        await WriteUntilAsync(Recorded, null);
        await Task.Delay(TimeSpan.FromSeconds(2), cluster.World.Time); // the catalog's leader notices any gap
        SortedDictionary<string, string> latest = (await RestoreAsync(table, "after-low-disks")).Items;
        Check(latest.SequenceEqual(await _client.ReadTableAsync(table.Id)), "the latest time lacks writes");
        await CheckWindowAsync(table, earlier, items, isGivenUp);
    }

    private async Task CheckWindowAsync(
        TableDefinition table, ulong earlier, SortedDictionary<string, string> items, bool isGivenUp)
    {
        CatalogSnapshot catalog = await connection.CatalogAsync(revisionMin: 0);
        RecoveryWindow window = catalog.Find(table.Id)!.Definition.RecoveryWindow; // it is never deleted
        Check(isGivenUp || window.Gaps.Count == 0, $"changes were discarded unasked: {window}");
        Check(window.Since <= earlier && window.FindGap(earlier) is null, $"{earlier} has left the window {window}");
        PointInTime point = new(catalog.Recovery.Timeline, table, earlier, AllowsInexact: true);
        Check(items.SequenceEqual(await _client.ReadAsOfAsync(point)), "an earlier time has other items than before");
    }

    private void SetFault(bool isOn)
    {
        cluster.Archive.IsUnreachable = isOn;
        foreach (SimulatedNode node in cluster.Nodes)
        {
            node.IsDiskLow = isOn;
        }
    }

    private Task CreateAsync(string name) => _client.ChangeAsync(
        RowTable.Create(name), catalog => catalog.Find(name)?.Definition.Status == TableStatus.Active);

    private async Task<(ulong Time, SortedDictionary<string, string> Items)> RestoreAsync(
        TableDefinition table, string target)
    {
        JobResponse begun = await _client.BeginRestoreAsync(table, target, backup: null);
        SortedDictionary<string, string> items = await _client.ReadRestoredAsync(begun);
        return ((await _client.WaitAsync(begun)).Time, items);
    }

    /// <param name="rejection">The message that a write must get; null for success.</param>
    private async Task WriteUntilAsync(string name, string? rejection)
    {
        for (int attempt = 0; attempt < AttemptsMax; attempt++)
        {
            CatalogSnapshot catalog = await connection.CatalogAsync(revisionMin: 0);
            if (catalog.Find(name) is { } table && await connection.WriteAsync(
                    new RowTable(table.Definition, catalog.Map!).Put(new($"low-{++_number}", 0), _number)) is { } answer
                && answer.Error?.Message == rejection)
            {
                return;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(50), cluster.World.Time);
        }

        Check(false, $"no write of {name} was answered with: {rejection ?? "success"}");
    }

    private void Check(bool holds, string otherwise)
    {
        if (!holds)
        {
            report.Find(Checker.Restores, $"low disks: {otherwise}");
        }
    }
}
