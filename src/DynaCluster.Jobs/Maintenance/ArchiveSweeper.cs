using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Journals;
using DynaCluster.Archive.Stores;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Telemetry;

namespace DynaCluster.Jobs.Maintenance;

/// <summary>Deletes the base copies and journal files that no recovery window and no job needs, the files of full
/// backups that no backup needs, and the files that crashed jobs left. It runs on the catalog's leader, and only within
/// the cluster's current timeline.</summary>
internal sealed class ArchiveSweeper(JobContext context, ClusterArchive archive, TimelineGuard guard)
{
    /// <summary>For each journal directory, the first needed log index at its last complete sweep.</summary>
    private readonly Dictionary<string, long> _swept = [];

    private CopySweeper _copies = new(context, archive);

    public IEnumerable<JobTask> Tasks(CatalogSnapshot catalog)
        => catalog.Recovery.ArchiveId == 0 ? [] : [new JobTask("archive sweep", 0, RunAsync)];

    public async Task SweepAsync(CancellationToken token)
    {
        string timeline = await guard.ConfirmAsync(token);

        // A job that is not in this copy of the catalog is younger than anything that is deleted below.
        await context.AskCatalogAsync(new JobRequest { Query = new JobQuery() }, token);
        CatalogSnapshot catalog = context.Catalog.Current;
        if (context.Clock.PostponesDeletions)
        {
            return;
        }

        long oldMs = catalog.Recovery.RetentionTimeMs - (long)context.Settings.SweepInterval.TotalMilliseconds;
        List<(uint Group, long Index)> needed =
        [
            .. catalog.Jobs.Where(static job => job.Source is null)
                .SelectMany(static job => job.FullParts.Count > 0 ? job.FullParts : job.Parts)
                .Select(static part => (part.Group, part.StartIndex)),
        ];
        KeptWindows windows = await KeptWindows.ReadAsync(context, catalog, token);
        List<ArchiveManifest> copies = await _copies.SweepAsync(windows, oldMs, token);
        ILookup<uint, ulong> times = copies.ToLookup(static copy => copy.Table.Id, static copy => copy.Time);

        // Only its manifest says where a window's journal begins. Until it is readable, no journal file is deleted.
        bool areWindowsKnown = context.Catalog.Current.Tables.Select(static table => table.Definition)
            .Concat(windows.DeletedTables).All(table => table.RecoveryWindow is not { HasCopy: true } window
                || times[table.Id].Any(time => time <= window.Since));
        needed.AddRange(
            copies.SelectMany(static copy => copy.Ranges).Select(static range => (range.Group, range.StartIndex)));
        foreach (GroupSplit split in catalog.Cluster.Splits)
        {
            if (needed.Exists(one => one.Group == split.Parent && one.Index <= split.Index))
            {
                needed.Add((split.Child, split.Index));
            }
        }

        foreach (uint group in areWindowsKnown ? catalog.Cluster.Groups.Select(static range => range.Group) : [])
        {
            long first = needed.Where(one => one.Group == group).Select(static one => one.Index)
                .Append(long.MaxValue).Min();
            IEnumerable<ArchiveRange> kept = copies.SelectMany(copy => copy.Ranges).Where(one => one.Group == group);
            await SweepJournalAsync(JournalName.DirectoryOf(timeline, group), first, HybridTime.Of(oldMs), kept, token);
        }

        await SweepLeftoversAsync(catalog, oldMs, token);
        await (catalog.Recovery.HasUsedFulls ? SweepFullsAsync(timeline, oldMs, token) : Task.CompletedTask);
        string definitions = TimelineGuard.DirectoryOf(timeline);
        await guard.DeleteOldFilesAsync(definitions, await archive.ListAsync(definitions, token), token);
    }

    private async Task RunAsync(CancellationToken token)
    {
        _copies = new CopySweeper(context, archive); // another leader may have changed the archive
        _swept.Clear();
        await context.DelayAsync(2 * context.Settings.Period, token);
        while (true)
        {
            await SweepAsync(token);
            await context.DelayAsync(context.Settings.SweepInterval, token);
        }
    }

    /// <param name="kept">The group's ranges in the base copies that stay.</param>
    private async Task SweepJournalAsync(
        string directory, long firstIndex, ulong oldTime, IEnumerable<ArchiveRange> kept, CancellationToken token)
    {
        if (_swept.GetValueOrDefault(directory, -1) == firstIndex)
        {
            return;
        }

        // The further parts of a file, and what an interrupted write left, have its name and a suffix.
        (string Name, JournalMarker End)[] files =
        [
            .. from name in await archive.ListAsync(directory, token)
               let file = JournalName.Parse(directory, name.Split('.')[0])
               where file is not null
               select (name, file.To),
        ];
        (string Name, JournalMarker End)[] old =
            [.. files.Where(file => file.End.Index <= firstIndex && file.End.Time < oldTime)];
        if (old.Max(static file => (long?)file.End.Index) is { } last && context.Log.Allows(
            kept.All(range => last <= range.StartIndex), $"sweep {directory}", "a base copy keeps its journal"))
        {
            await archive.TryDeleteAsync(directory, old.Select(static file => file.Name), token);
        }

        // If every file is needed, so are all later ones.
        _swept[directory] = files.Length > 0 && files.All(file => file.End.Index > firstIndex) ? firstIndex : -1;
    }

    /// <summary>A node that was paused can write files after their job was cleaned up. A directory with a manifest is
    /// deleted here only if it is marked as deleted.</summary>
    private async Task SweepLeftoversAsync(CatalogSnapshot catalog, long oldMs, CancellationToken token)
    {
        // The catalog is read after the listings, because a slow clock can make a job that begins meanwhile look old.
        List<string> directories = [];
        foreach (string kind in (string[])["backups", "jobs"])
        {
            string parent = $"{catalog.Recovery.Timeline}/{kind}";
            directories.AddRange((await archive.ListDirectoriesAsync(parent, token)).Select(one => $"{parent}/{one}"));
        }

        List<Job> backups = await context.Summaries.ListAsync(JobKind.Backup, token); // also refreshes the catalog
        IEnumerable<string> known = catalog.Jobs.Concat(context.Catalog.Current.Jobs).Concat(backups)
            .Where(static job => job.Phase != JobPhase.Failed).Select(static job => job.Directory);
        foreach (string directory in directories.Except(known))
        {
            if (JobId.Parse(default, directory.Split('/')[^1])?.CreatedAtMs < oldMs
                && (await archive.GetAsync($"{directory}/{Manifests.Backup}", 0, 1, token) is null
                    || await archive.GetAsync($"{directory}/{Manifests.Deleted}", token) is not null))
            {
                await archive.DiscardAsync(directory, token);
            }
        }
    }

    /// <summary>Once no backup needs a full one's files, none can begin to need them.</summary>
    private async Task SweepFullsAsync(string timeline, long oldMs, CancellationToken token)
    {
        (string fulls, string backups) = ($"{timeline}/{BackupJob.FullsName}", $"{timeline}/backups");
        List<JobId> unneeded =
        [
            .. (await archive.ListDirectoriesAsync(fulls, token))
                .Select(static name => JobId.Parse(JobKind.Backup, name)).OfType<JobId>()
                .Where(id => id.CreatedAtMs < oldMs),
        ];

        // A first list is read in pages, so it can miss both a backup and the one that has replaced it meanwhile.
        Job[] jobs =
        [
            .. await context.Summaries.ListAsync(JobKind.Backup, token),
            .. await context.Summaries.ListAsync(JobKind.Backup, token), .. context.Catalog.Current.Jobs,
        ];
        jobs = Array.FindAll(jobs, static job => job.Phase != JobPhase.Failed);
        HashSet<JobId?> needed = [.. jobs.Select(static job => job.Backup?.Full ?? job.Source?.Full)];
        unneeded.RemoveAll(needed.Contains);

        // The catalog does not know a backup that an operator has put back, or that a rollback has left.
        foreach (string name in (unneeded.Count == 0 ? [] : await archive.ListDirectoriesAsync(backups, token))
            .Except(jobs.Where(static job => job.Backup is not null).Select(static job => job.Id.Name)))
        {
            if (unneeded.RemoveAll(await ReadNeedsAsync(backups, name, token)) > 0)
            {
                context.Log.FullBackupKept($"{backups}/{name}");
            }
        }

        foreach (JobId id in unneeded)
        {
            await archive.DiscardAsync($"{fulls}/{id.Name}", token);
        }
    }

    /// <returns>Whether a backup needs a full one. A damaged manifest may be repaired, and then need any older one.
    /// </returns>
    private async Task<Predicate<JobId>> ReadNeedsAsync(string parent, string name, CancellationToken token)
    {
        try
        {
            ArchiveManifest? found = await Manifests.FindAsync(archive, $"{parent}/{name}/{Manifests.Backup}", token);
            return full => full.Equals(found?.Backup?.Full);
        }
        catch (ArchiveDamagedException)
        {
            return full => string.CompareOrdinal(full.Name, name) <= 0;
        }
    }
}
