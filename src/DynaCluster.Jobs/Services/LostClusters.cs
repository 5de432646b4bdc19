using System.Text.RegularExpressions;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Journals;
using DynaCluster.Archive.Reading;
using DynaCluster.Archive.Stores;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf.Collections;

namespace DynaCluster.Jobs.Services;

/// <summary>Describes the other clusters and timelines in the archive from their files alone.</summary>
internal sealed partial class LostClusters(ClusterArchive archive, CatalogSnapshot own)
{
    private readonly Dictionary<string, ulong> _resolved = [];

    [GeneratedRegex(@"\A[0-9a-zA-Z-]{1,64}/\d{14}-[0-9a-f]{8}\z")]
    private static partial Regex TimelineName { get; }

    public static bool IsClusterId(string name)
        => name.Length is > 0 and <= 64 && name.All(static c => char.IsAsciiLetterOrDigit(c) || c == '-');

    public async Task<List<LostCluster>> ListAsync(CancellationToken token)
    {
        List<LostCluster> clusters = [];
        foreach (string cluster in (await archive.ListDirectoriesAsync("", token)).Where(IsClusterId))
        {
            List<LostCluster> timelines = [];
            foreach (string timeline in await ListTimelinesAsync(cluster, token))
            {
                timelines.Add(await DescribeAsync(timeline, timelines, token));
            }

            clusters.AddRange(timelines);
        }

        return clusters;
    }

    /// <summary>Returns a job with the table, time and source that a selection of a lost cluster names.</summary>
    /// <exception cref="ArchiveDamagedException">The archive does not have it.</exception>
    public async Task<Job> SelectAsync(ArchiveSelection selection, CancellationToken token)
    {
        string timeline = TimelineName.IsMatch(selection.Timeline)
            ? selection.Timeline
            : throw new ArchiveDamagedException("There is no such timeline. `dyna backup list --lost` shows them.");
        if (selection.Backup is { } backup)
        {
            return await SelectBackupAsync(timeline, backup, token);
        }

        if (selection.Deleted is { } deleted)
        {
            return await SelectHistoryAsync(timeline, deleted, selection, token);
        }

        ArchivedCatalog? catalog = await ReadCatalogAsync(timeline, [], token);
        LostTable? lost = catalog?.Tables.FirstOrDefault(table => table.Name == selection.TableName) is { } table
            ? await DescribeAsync(timeline, table, token)
            : null;
        long time = selection.TimeMs == 0 ? lost?.LatestMs ?? 0 : selection.TimeMs;
        return lost is not { EarliestMs: > 0 }
                ? throw new ApiException(ApiErrors.RecoveryUnavailable(selection.TableName))
            : time < lost.EarliestMs || time > lost.LatestMs
                ? throw new ApiException(ApiErrors.InvalidRecoveryTime(false, lost.EarliestMs, lost.LatestMs))
            : RecoveryFacts.CheckGaps(lost.Table, time, isExport: false) is { } gap ? throw new ApiException(gap)
            : new Job
            {
                Table = lost.Table,
                Time = HybridTime.Of(time),
                Source = new JobSource { Timeline = timeline, IsLost = true, AllowsInexact = selection.AllowsInexact },
            };
    }

    /// <returns>Null if the timeline has no catalog file that can be read.</returns>
    public async Task<LostSettings?> ReadSettingsAsync(string timeline, CancellationToken token)
        => await ReadCatalogAsync(timeline, [], token) is { } catalog ? new LostSettings(catalog, own) : null;

    /// <param name="encrypted">The archive without its plain files, so that nobody can plant a user.</param>
    /// <exception cref="ArchiveDamagedException">The archive does not have them.</exception>
    public async Task<LostSettings> ReadIdentitiesAsync(
        string timeline, IObjectStore encrypted, CancellationToken token)
        => TimelineName.IsMatch(timeline)
            && await ReadCatalogAsync(timeline, [], token, encrypted) is { Identities: not null } catalog
            ? new LostSettings(catalog, own)
            : throw new ArchiveDamagedException(
                "The archive has no identities of that cluster that this master key can decrypt. Use `dyna users "
                + "import`, or create the users again.");

    /// <summary>The last catalog file of each timeline of the cluster that a timeline belongs to.</summary>
    public async Task<Dictionary<string, ArchivedCatalog>> ReadCatalogsAsync(string timeline, CancellationToken token)
    {
        Dictionary<string, ArchivedCatalog> catalogs = [];
        string cluster = timeline.Split('/')[0];
        foreach (string one in TimelineName.IsMatch(timeline) ? await ListTimelinesAsync(cluster, token) : [])
        {
            if (await ReadCatalogAsync(one, [], token) is { } catalog)
            {
                catalogs[one] = catalog;
            }
        }

        return catalogs;
    }

    /// <returns>Oldest first, without the one that this cluster writes to.</returns>
    private async Task<IEnumerable<string>> ListTimelinesAsync(string cluster, CancellationToken token)
        => (await archive.ListDirectoriesAsync(cluster, token)).Select(name => $"{cluster}/{name}")
            .Where(name => name != own.Recovery.Timeline && TimelineName.IsMatch(name));

    private async Task<Job> SelectBackupAsync(string timeline, JobId backup, CancellationToken token)
    {
        foreach (string directory in (await ListTimelinesAsync(timeline.Split('/')[0], token)).Prepend(timeline)
            .Distinct().Select(home => $"{home}/backups/{backup.Name}"))
        {
            if (await Manifests.FindAsync(archive, $"{directory}/{Manifests.Backup}", token) is { } manifest)
            {
                JobSource source = new() { Directory = directory, IsLost = true };
                return new Job { Table = manifest.Table, Time = manifest.Time, Source = source };
            }
        }

        throw ArchiveDamagedException.Missing($"{timeline}/backups/{backup.Name}/{Manifests.Backup}");
    }

    /// <summary>Nothing in a lost cluster expires, so the history is as old as the files that it had left.</summary>
    private async Task<Job> SelectHistoryAsync(
        string timeline, JobId id, ArchiveSelection selection, CancellationToken token)
    {
        string directory = (await SelectBackupAsync(timeline, id, token)).Source.Directory;
        ArchiveManifest manifest = await Manifests.ReadAsync(archive, $"{directory}/{Manifests.Backup}", token);
        Job backup = new() { Id = id, Phase = JobPhase.Completed, Table = manifest.Table, Time = manifest.Time };
        backup.Backup = manifest.Backup;
        return manifest.Table.Name == selection.TableName && DeletedHistory.Of(backup, nowMs: 0) is { } history
            ? DeletedTables.Select(history, selection, string.Join('/', directory.Split('/')[..2]))
            : throw new ApiException(ApiErrors.HistoryMissing(selection.TableName, id.Name));
    }

    private async Task<LostCluster> DescribeAsync(string timeline, List<LostCluster> earlier, CancellationToken token)
    {
        LostCluster cluster = new() { Timeline = timeline };
        ArchivedCatalog? catalog = await ReadCatalogAsync(timeline, cluster.Problems, token);
        cluster.HasNewerCatalog = cluster.Problems.Count > 0;
        await LostBackups.DescribeAsync(archive, cluster, catalog, earlier, token);
        if (catalog is null)
        {
            return cluster;
        }

        (cluster.Region, cluster.WrittenAtMs) = (catalog.Cluster.Region, catalog.WrittenAtMs);
        cluster.Problems.Add(catalog.SalvageWarnings);
        cluster.HasIdentities = catalog.Identities is { Records.Count: > 0 };

        // A table that was created after the last catalog file is known only from its backups. A restore to a point in
        // time needs that file.
        foreach (TableDefinition table in cluster.Backups.Reverse()
            .Select(static job => new TableDefinition(job.Table) { RecoveryWindow = null })
            .Where(table => table.CreatedAtMs >= catalog.WrittenAtMs && catalog.Tables.All(one => one.Id != table.Id))
            .UnionBy(catalog.Tables, static table => table.Name)
            .Where(static table => table.Status != TableStatus.Deleting))
        {
            try
            {
                cluster.Tables.Add(await DescribeAsync(timeline, table, token));
            }
            catch (ArchiveDamagedException damage)
            {
                cluster.Tables.Add(new LostTable { Table = table });
                cluster.Problems.Add(damage.Message);
            }
        }

        new LostSettings(catalog, own).Describe(cluster);
        cluster.DeletingTables.Add(catalog.Tables
            .Where(table => table is { Status: TableStatus.Deleting, RecoveryWindow.CopiedAtMs: > 0 }
                && !cluster.Backups.Any(backup => backup.Backup.IsSystem && backup.Table.Id == table.Id)));
        cluster.Problems.Add(cluster.DeletingTables
            .Select(static table => $"The table {table.Name} was being deleted and has no system backup yet. It is "
                + "not part of --all, but you can restore it by its name, with --at and a time before the deletion."));
        return cluster;
    }

    /// <summary>The latest time comes from the newest journal files, not from those before the first gap. A restore
    /// then names a missing file instead of silently giving an older table.</summary>
    private async Task<LostTable> DescribeAsync(string timeline, TableDefinition table, CancellationToken token)
    {
        LostTable lost = new() { Table = table };
        if (table.RecoveryWindow is not { HasCopy: true } window)
        {
            return lost;
        }

        PointInTime point = new(timeline, table, HybridTime.Of(DateTimeOffset.MaxValue));
        ulong latest = ulong.MaxValue;
        foreach (ArchiveRange range in (await BaseCopies.FindAsync(archive, point, [], token)).Manifest.Ranges)
        {
            latest = Math.Min(latest, await FindResolvedAsync(timeline, range.Group, token)
                ?? throw ArchiveDamagedException.Missing(JournalName.DirectoryOf(timeline, range.Group) + "/*"));
        }

        lost.EarliestMs = HybridTime.CeilingMilliseconds(window.Since);
        lost.LatestMs = Math.Max(lost.EarliestMs, RecoveryFacts.LatestMs(table, HybridTime.Milliseconds(latest)));
        return lost;
    }

    /// <returns>The time that the journals of a group and its descendants reach; null if it has no file.</returns>
    private async Task<ulong?> FindResolvedAsync(string timeline, uint group, CancellationToken token)
    {
        string directory = JournalName.DirectoryOf(timeline, group);
        if (_resolved.TryGetValue(directory, out ulong resolved))
        {
            return resolved;
        }

        JournalName[] files = await JournalName.ListAsync(archive, directory, token);
        if (files.MaxBy(static file => (file.To.Index, file.To.Resolved)) is not { } last)
        {
            return null;
        }

        resolved = last.To.Resolved;
        try
        {
            foreach (JournalSplit split in await JournalReader.ReadSplitsAsync(archive, last, token))
            {
                resolved = Math.Min(resolved, await FindResolvedAsync(timeline, split.Child, token) ?? split.Resolved);
            }
        }
        catch (ArchiveDamagedException)
        {
            // Earlier times can still be restored. A restore that needs this file names it.
        }

        return _resolved[directory] = resolved;
    }

    /// <summary>Reads the newest catalog file that is intact.</summary>
    private async Task<ArchivedCatalog?> ReadCatalogAsync(
        string timeline, RepeatedField<string> problems, CancellationToken token, IObjectStore? source = null)
    {
        string directory = TimelineGuard.DirectoryOf(timeline);
        foreach (string file in (await archive.ListAsync(directory, token)).Reverse()
            .Where(static name => TimelineGuard.Parse(name) is not null).Select(name => $"{directory}/{name}"))
        {
            try
            {
                return await ArchivedCatalogs.ReadAsync(source ?? archive, file, token);
            }
            catch (ArchiveDamagedException damage)
            {
                problems.Add(damage.Message);
            }
        }

        return null;
    }
}
