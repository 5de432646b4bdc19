using System.Globalization;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Journals;
using DynaCluster.Archive.Reading;
using DynaCluster.Archive.Stores;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Maintenance;

/// <summary>Deletes the base copies and journal files that no recovery window and no job needs, and the files that
/// crashed jobs left. It runs on the catalog's leader, and only within the cluster's current timeline.</summary>
internal sealed class ArchiveSweeper(JobContext context, ClusterArchive archive, TimelineGuard guard)
{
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
            .. catalog.Jobs.Where(static job => job.Source is null).SelectMany(static job => job.Parts)
                .Select(static part => (part.Group, part.StartIndex)),
        ];
        List<ArchiveManifest> copies = [];
        foreach (string name in await archive.ListDirectoriesAsync($"{timeline}/copies", token))
        {
            if (uint.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out uint table))
            {
                copies.AddRange(await SweepCopiesAsync(catalog, table, oldMs, token));
            }
        }

        // Only its manifest says where a window's journal begins. Until it is readable, no journal file is deleted.
        bool areWindowsKnown = context.Catalog.Current.Tables.Select(static table => table.Definition).All(
            table => table.RecoveryWindow is not { CopiedAtMs: > 0 } window
                || copies.Exists(copy => copy.Table.Id == table.Id && copy.Time <= window.Since));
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
            await SweepJournalAsync(JournalName.DirectoryOf(timeline, group), first, HybridTime.Of(oldMs), token);
        }

        await SweepLeftoversAsync(catalog, oldMs, token);
        string definitions = TimelineGuard.DirectoryOf(timeline);
        await guard.DeleteOldFilesAsync(definitions, await archive.ListAsync(definitions, token), token);
    }

    private async Task RunAsync(CancellationToken token)
    {
        await context.DelayAsync(2 * context.Settings.Period, token);
        while (true)
        {
            await SweepAsync(token);
            await context.DelayAsync(context.Settings.SweepInterval, token);
        }
    }

    /// <returns>The manifests of the copies that stay.</returns>
    private async Task<List<ArchiveManifest>> SweepCopiesAsync(
        CatalogSnapshot catalog, uint id, long oldMs, CancellationToken token)
    {
        string parent = BaseCopies.DirectoryOf(catalog.Recovery.Timeline, id);
        List<(string Name, ArchiveManifest? Manifest)> copies = [];
        foreach (string name in await archive.ListDirectoriesAsync(parent, token))
        {
            copies.Add((name, await FindManifestAsync($"{parent}/{name}/{Manifests.Copy}", token)));
        }

        // The window keeps the latest copy from before its period, and all later ones.
        (ulong since, ulong start) = (ulong.MaxValue, 0);
        if (catalog.Find(id)?.Definition is { RecoveryWindow: { } window } table)
        {
            long periodMs = (long)TimeSpan.FromDays(table.RecoveryPeriodDays).TotalMilliseconds;
            ulong retained = HybridTime.Of(catalog.Recovery.RetentionTimeMs - periodMs);
            start = Math.Min(retained, HybridTime.Of(Math.Max(0, context.NowMs - periodMs)));
            since = copies.Select(static copy => copy.Manifest?.Time ?? 0).Where(time => time <= retained)
                .Append(window.Since).Max();
            if (since > window.Since && !IsPinned(id))
            {
                WindowChange change = new() { TableName = table.Name, Table = id, Since = since };
                await context.AskCatalogAsync(new JobRequest { Window = change }, token);
            }
        }

        // The catalog now rejects earlier times, so no job can begin to read these copies.
        // A copy without a readable manifest may be the window's first one, which an operator can still repair.
        bool isFirstKnown = since == ulong.MaxValue || copies.Exists(copy => copy.Manifest?.Time == since);
        List<ArchiveManifest> kept = [];
        foreach ((string name, ArchiveManifest? manifest) in copies)
        {
            long createdMs = JobId.Parse(JobKind.BaseCopy, name)?.CreatedAtMs ?? long.MaxValue;
            bool hasExpired = createdMs < oldMs && (manifest is not null || isFirstKnown)
                && (manifest?.Time ?? HybridTime.Of(createdMs)) < since
                && !(context.Catalog.Current.Find(id)?.Definition.RecoveryWindow?.Since <= manifest?.Time);
            if ((hasExpired || copies.Exists(later => IsMisdated(manifest, later.Manifest, start))) && !IsPinned(id))
            {
                await archive.DiscardAsync($"{parent}/{name}", token);
            }
            else if (manifest is not null)
            {
                kept.Add(manifest);
            }
        }

        return kept;
    }

    /// <summary>Whether a copy is dated in the future, and one that was made later is from before the recovery period.
    /// It would keep the journal until its date. The later copy must be that old, because the present clock may be
    /// the wrong one.</summary>
    private bool IsMisdated(ArchiveManifest? copy, ArchiveManifest? later, ulong periodStart)
        => copy is { Ranges: [var range, ..] } && later?.Time <= periodStart
            && context.IsInFuture(HybridTime.Milliseconds(copy.Time))
            && later.Ranges.Any(other => other.Group == range.Group && other.StartIndex > range.StartIndex);

    private bool IsPinned(uint table) => context.Catalog.Current.Jobs.Any(
        job => job.IsActive && job.Table.Id == table && (job.BaseCopy is not null || job.Source?.Timeline.Length > 0));

    private async Task<ArchiveManifest?> FindManifestAsync(string file, CancellationToken token)
    {
        try
        {
            return await Manifests.FindAsync(archive, file, token);
        }
        catch (ArchiveDamagedException)
        {
            return null; // the copy cannot be used, and expires by its name
        }
    }

    private async Task SweepJournalAsync(string directory, long firstIndex, ulong oldTime, CancellationToken token)
    {
        // The further parts of a file, and what an interrupted write left, have its name and a suffix.
        IEnumerable<string> expired = (await archive.ListAsync(directory, token)).Where(name
            => JournalName.Parse(directory, name.Split('.')[0]) is { To: var end }
                && end.Index <= firstIndex && end.Time < oldTime);
        await archive.TryDeleteAsync(directory, expired, token);
    }

    /// <summary>A node that was paused can write files after their job was cleaned up. A directory with a manifest is
    /// deleted here only if it is marked as deleted.</summary>
    private async Task SweepLeftoversAsync(CatalogSnapshot catalog, long oldMs, CancellationToken token)
    {
        HashSet<string> known =
        [
            .. catalog.Jobs.Concat(await context.ListJobsAsync(JobKind.Backup, token))
                .Where(static job => job.Phase != JobPhase.Failed).Select(static job => job.Directory),
        ];
        foreach (string parent in (string[])["backups", "jobs"])
        {
            foreach (string name in await archive.ListDirectoriesAsync($"{catalog.Recovery.Timeline}/{parent}", token))
            {
                string directory = $"{catalog.Recovery.Timeline}/{parent}/{name}";
                if (!known.Contains(directory) && JobId.Parse(default, name)?.CreatedAtMs < oldMs
                    && (await archive.GetAsync($"{directory}/{Manifests.Backup}", 0, 1, token) is null
                        || await archive.GetAsync($"{directory}/{Manifests.Deleted}", token) is not null))
                {
                    await archive.DiscardAsync(directory, token);
                }
            }
        }
    }
}
