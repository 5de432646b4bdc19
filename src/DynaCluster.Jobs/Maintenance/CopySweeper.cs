using System.Globalization;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Reading;
using DynaCluster.Archive.Stores;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Maintenance;

/// <summary>
/// Deletes the base copies that no recovery window needs. It remembers each table's copies while its window is
/// unchanged. Before it moves a window or deletes a copy, it reads that table's manifests again, because the copy that
/// is to stay may have been damaged. Not thread-safe.
/// </summary>
internal sealed class CopySweeper(JobContext context, ClusterArchive archive)
{
    /// <summary>The copies of every table are listed at least once in this many sweeps.</summary>
    private const uint SweepsPerListing = 7 * 24;

    private Dictionary<string, (RecoveryWindow Window, List<Copy> Copies)> _known = [];
    private uint _sweeps;

    /// <param name="oldMs">Copies that were begun later stay.</param>
    /// <returns>The manifests of the copies that stay, without their lists of files.</returns>
    public async Task<List<ArchiveManifest>> SweepAsync(KeptWindows windows, long oldMs, CancellationToken token)
    {
        CatalogSnapshot catalog = windows.Catalog;
        Dictionary<string, (RecoveryWindow, List<Copy>)> known = [];
        List<ArchiveManifest> kept = [];
        _sweeps++;
        foreach (string name in await archive.ListDirectoriesAsync($"{catalog.Recovery.Timeline}/copies", token))
        {
            if (!uint.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out uint id))
            {
                continue;
            }

            string parent = BaseCopies.DirectoryOf(catalog.Recovery.Timeline, id);
            RecoveryWindow? window = windows.Find(id)?.RecoveryWindow;
            (RecoveryWindow? before, List<Copy>? copies) = _known.GetValueOrDefault(parent);
            if (copies is null || !Equals(window, before) || (_sweeps + id) % SweepsPerListing == 0)
            {
                copies = await ListAsync(parent, copies ?? [], token);
            }

            if (HasWork(windows, id, copies, oldMs))
            {
                copies = await DeleteAsync(windows, id, await ListAsync(parent, [], token), oldMs, token);
            }

            kept.AddRange(copies.Select(static copy => copy.Manifest).OfType<ArchiveManifest>());
            if (window is not null && !IsPinned(id) && copies.TrueForAll(static copy => copy.Manifest is not null)
                && copies.Exists(copy => copy.Manifest?.Time <= window.Since))
            {
                known[parent] = (window, copies);
            }
        }

        _known = known;
        return kept;
    }

    private async Task<List<Copy>> ListAsync(string parent, List<Copy> known, CancellationToken token)
    {
        List<Copy> copies = [];
        foreach (string name in await archive.ListDirectoriesAsync(parent, token))
        {
            copies.Add(known.Find(copy => copy.Name == name)
                ?? new Copy(name, await FindManifestAsync($"{parent}/{name}/{Manifests.Copy}", token)));
        }

        return copies;
    }

    private bool HasWork(KeptWindows windows, uint id, List<Copy> copies, long oldMs)
    {
        (ulong since, ulong start) = FindWindow(windows, id, copies);
        return !IsPinned(id) && (since > windows.Find(id)?.RecoveryWindow.Since
            || copies.Exists(copy => IsUnneeded(id, copy, copies, (since, start), oldMs)));
    }

    /// <returns>The copies that stay.</returns>
    private async Task<List<Copy>> DeleteAsync(
        KeptWindows windows, uint id, List<Copy> copies, long oldMs, CancellationToken token)
    {
        (ulong Since, ulong Start) window = FindWindow(windows, id, copies);
        if (windows.Find(id) is { } table && window.Since > table.RecoveryWindow.Since && !IsPinned(id))
        {
            await context.AskCatalogAsync(new JobRequest { Window = windows.MoveOf(table, window.Since) }, token);
        }

        // The catalog now rejects earlier times, so no job can begin to read these copies.
        List<Copy> kept = [];
        foreach (Copy copy in copies)
        {
            if (IsUnneeded(id, copy, copies, window, oldMs) && !IsPinned(id))
            {
                string parent = BaseCopies.DirectoryOf(windows.Catalog.Recovery.Timeline, id);
                await archive.DiscardAsync($"{parent}/{copy.Name}", token);
            }
            else
            {
                kept.Add(copy);
            }
        }

        return kept;
    }

    /// <summary>The window keeps the latest copy from before its period, and all later ones.</summary>
    /// <returns>The time of that copy, and the start of the period.</returns>
    private (ulong Since, ulong Start) FindWindow(KeptWindows windows, uint id, List<Copy> copies)
    {
        if (windows.Find(id) is not { RecoveryWindow: { } window } table)
        {
            return (ulong.MaxValue, 0);
        }

        long periodMs = (long)TimeSpan.FromDays(table.RecoveryPeriodDays).TotalMilliseconds;
        ulong retained = HybridTime.Of(windows.Catalog.Recovery.RetentionTimeMs - periodMs);
        return (
            copies.Select(static copy => copy.Manifest?.Time ?? 0).Where(time => time <= retained)
                .Append(window.Since).Max(),
            Math.Min(retained, HybridTime.Of(Math.Max(0, context.NowMs - periodMs))));
    }

    private bool IsUnneeded(uint id, Copy copy, List<Copy> all, (ulong Since, ulong Start) window, long oldMs)
    {
        // A copy without a readable manifest may be the window's first one, which an operator can still repair.
        bool isFirstKnown = window.Since == ulong.MaxValue || all.Exists(one => one.Manifest?.Time == window.Since);
        long createdMs = JobId.Parse(JobKind.BaseCopy, copy.Name)?.CreatedAtMs ?? long.MaxValue;
        bool hasExpired = createdMs < oldMs && (copy.Manifest is not null || isFirstKnown)
            && (copy.Manifest?.Time ?? HybridTime.Of(createdMs)) < window.Since
            && !(context.Catalog.Current.Find(id)?.Definition.RecoveryWindow?.Since <= copy.Manifest?.Time);
        return hasExpired || all.Exists(later => IsMisdated(copy.Manifest, later.Manifest, window.Start));
    }

    /// <summary>Whether a copy is dated in the future, and one that was made later is from before the recovery period.
    /// It would keep the journal until its date. The later copy must be that old, because the present clock may be
    /// the wrong one.</summary>
    private bool IsMisdated(ArchiveManifest? copy, ArchiveManifest? later, ulong periodStart)
        => copy is { Ranges: [var range, ..] } && later?.Time <= periodStart
            && context.IsInFuture(HybridTime.Milliseconds(copy.Time))
            && later.Ranges.Any(other => other.Group == range.Group && other.StartIndex > range.StartIndex);

    private bool IsPinned(uint table) => context.Catalog.Current.Jobs.Any(
        job => job.IsActive && job.Table.Id == table
            && (job.BaseCopy is not null || job.Source?.Timeline.Length > 0 || job.Backup is { IsIncremental: true }));

    private async Task<ArchiveManifest?> FindManifestAsync(string file, CancellationToken token)
    {
        try
        {
            return await Manifests.FindAsync(archive, file, token) is not { } whole ? null : new ArchiveManifest
            {
                Time = whole.Time,
                Table = new TableDefinition { Id = whole.Table.Id },
                Ranges =
                {
                    from range in whole.Ranges
                    select new ArchiveRange { Group = range.Group, StartIndex = range.StartIndex },
                },
            };
        }
        catch (ArchiveDamagedException)
        {
            return null; // the copy cannot be used, and expires by its name
        }
    }

    /// <param name="Manifest">Null if it is missing or damaged.</param>
    private sealed record Copy(string Name, ArchiveManifest? Manifest);
}
