using System.Globalization;
using DynaCluster.Archive.Formats;
using DynaCluster.Jobs.Driving;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Jobs.Timelines;

/// <summary>
/// Keeps an older copy or a clone of the data directory from damaging the original's archive. The catalog's leader
/// regularly writes the table definitions to a file whose number and random id the catalog has issued. A file that this
/// catalog has not issued shows that another cluster uses the timeline, and this one then moves to a new timeline.
/// </summary>
internal sealed class TimelineGuard(JobContext context, ClusterArchive archive)
{
    /// <summary>After a table changes, the next file is written within this many ticks.</summary>
    private const int PollTicks = 5;

    /// <summary>Earlier files stay too, because listings may lag and a file may be damaged.</summary>
    private const int KeptFiles = 3;

    public static string DirectoryOf(string timeline) => $"{timeline}/catalog";

    public static string NameOf(long sequence, ulong id) => $"{sequence:D12}-{id:x16}";

    /// <returns>Null if the name is not that of a catalog file.</returns>
    public static (long Sequence, ulong Id)? Parse(string name)
        => name.Split('-') is [var first, var second]
            && long.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out long sequence)
            && ulong.TryParse(second, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong id)
                ? (sequence, id)
                : null;

    public IEnumerable<JobTask> Tasks(CatalogSnapshot catalog)
        => catalog.Recovery.ArchiveId == 0 ? [] : [new JobTask("catalog archiving", 0, RunAsync)];

    /// <summary>Must be called before a journal file is written, and before anything is deleted.</summary>
    /// <returns>The timeline in which this cluster may do so.</returns>
    /// <exception cref="IOException">The cluster is about to move to a new timeline.</exception>
    public async Task<string> ConfirmAsync(CancellationToken token)
    {
        (RecoveryState state, bool isOwned, _) = await InspectAsync(token);
        return isOwned
            ? state.Timeline
            : throw new IOException($"Another cluster with the same identity uses {state.Timeline} in the archive.");
    }

    /// <summary>What an interrupted write has left does not count as one of the files that are kept.</summary>
    /// <param name="files">In ascending order.</param>
    public Task DeleteOldFilesAsync(string directory, IReadOnlyList<string> files, CancellationToken token)
    {
        string? first = files.Where(static name => Parse(name) is not null).TakeLast(KeptFiles).FirstOrDefault();
        return archive.TryDeleteAsync(directory, files.Where(name => string.CompareOrdinal(name, first) < 0), token);
    }

    private static bool IsForeign(string name, RecoveryState state) => Parse(name) is var (sequence, id)
        && state.Sequence - sequence is var age && age < state.RecentIds.Count
        && (age < 0 || state.RecentIds[^((int)age + 1)] != id);

    private async Task<(RecoveryState State, bool IsOwned, IReadOnlyList<string> Files)> InspectAsync(
        CancellationToken token)
    {
        RecoveryState state = context.Catalog.Current.Recovery;

        // Older files prove nothing, and a bucket that rejects deletes has any number of them.
        IReadOnlyList<string> files = await archive.ListAfterAsync(
            DirectoryOf(state.Timeline), $"{state.Sequence - state.RecentIds.Count:D12}", token);
        if (!files.Any(name => IsForeign(name, state)))
        {
            return (state, true, files);
        }

        // The file may only be newer than this node's copy of the catalog.
        await context.AskCatalogAsync(new JobRequest { Query = new JobQuery() }, token);
        RecoveryState latest = context.Catalog.Current.Recovery;
        return latest.Timeline == state.Timeline
            ? (latest, !files.Any(name => IsForeign(name, latest)), files)
            : throw new ApiException(ApiErrors.NotApplied);
    }

    private async Task RunAsync(CancellationToken token)
    {
        CatalogSnapshot? written = null;
        for (long writtenAt = 0; ; await context.DelayAsync(PollTicks * context.Settings.Tick, token))
        {
            CatalogSnapshot catalog = context.Catalog.Current;
            if (written is null || context.Time.GetElapsedTime(writtenAt) >= context.Settings.Period
                || ArchivedCatalogs.Differ(catalog, written))
            {
                (written, writtenAt) = (await WriteAsync(token) ? catalog : null, context.Time.GetTimestamp());
            }
        }
    }

    /// <returns>False if no file was written, because the timeline has changed.</returns>
    private async Task<bool> WriteAsync(CancellationToken token)
    {
        (RecoveryState before, bool isOwned, IReadOnlyList<string> files) = await InspectAsync(token);
        TimelineChange change = new() { Timeline = before.Timeline, Sequence = before.Sequence, Forks = !isOwned };
        await context.AskCatalogAsync(new JobRequest { Timeline = change }, token);
        CatalogSnapshot catalog = context.Catalog.Current;
        RecoveryState state = catalog.Recovery;
        if (state.Timeline != before.Timeline)
        {
            context.Log.TimelineForked(before.Timeline);
        }

        if (state.Timeline != before.Timeline || !isOwned || state.RecentIds.Count == 0)
        {
            return false;
        }

        ArchivedCatalog content = await ArchivedCatalogs.CreateAsync(context, catalog, token);
        (string directory, string name) = (DirectoryOf(state.Timeline), NameOf(state.Sequence, state.RecentIds[^1]));
        await archive.PutAsync($"{directory}/{name}", Blocks.Encode(content.ToByteArray()), token);
        await DeleteOldFilesAsync(directory, [.. files, name], token);
        return true;
    }
}
