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

    private readonly Lock _gate = new();
    private Task<TimeSpan>? _watchEnd;

    /// <summary>Whether the whole cluster has just started, on an archive that a copy of it could share.</summary>
    private bool IsColdStart
        => context.IsArchiveNamed && context.Host.ClusterUptime < context.Settings.SilenceOfStopped;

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
        (RecoveryState state, bool isOwned, _) = await WatchAsync(token);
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

    /// <summary>A cluster that was not stopped cleanly may be a snapshot of a running one. It gives that one time to
    /// write first, or the original would be the one to lose its timeline.</summary>
    private async Task<(RecoveryState State, bool IsOwned, IReadOnlyList<string> Files)> WatchAsync(
        CancellationToken token)
    {
        while (true)
        {
            (RecoveryState State, bool IsOwned, IReadOnlyList<string> Files) found = await InspectAsync(token);
            if (!found.IsOwned || !IsColdStart || context.Runs is not { WasInterrupted: true }
                || found.Files.LastOrDefault(static name => Parse(name) is not null) is not { } newest
                || context.Host.ClusterUptime
                    >= await FindWatchEndAsync($"{DirectoryOf(found.State.Timeline)}/{newest}"))
            {
                return found;
            }

            await context.DelayAsync(context.Settings.Tick, token);
        }
    }

    /// <returns>The cluster's uptime at which the first file that this process has seen is old enough.</returns>
    private Task<TimeSpan> FindWatchEndAsync(string file)
    {
        async Task<TimeSpan> ReadAsync()
        {
            TimeSpan left = context.Settings.SilenceOfStopped;
            try
            {
                ArchivedCatalog newest = await ArchivedCatalogs.ReadAsync(archive, file, CancellationToken.None);
                var age = TimeSpan.FromMilliseconds(Math.Max(0, context.NowMs - newest.WrittenAtMs));
                left = age < context.Host.ClusterUptime ? TimeSpan.Zero : left - age; // the watch preceded a newer file
            }
            catch (Exception unreadable) when (unreadable is IOException or ArchiveDamagedException)
            {
                // The file counts as new.
            }

            if (left > TimeSpan.Zero)
            {
                context.Log.ArchiveWatched(left.TotalSeconds);
            }

            return context.Host.ClusterUptime + left;
        }

        lock (_gate)
        {
            return _watchEnd ??= ReadAsync();
        }
    }

    private async Task RunAsync(CancellationToken token)
    {
        CatalogSnapshot? written = null;
        TwinWatch? twin = null;

        // A cluster that has written since its cold start is the original, and only forks (hazard X6).
        if (IsColdStart && !await IsRetiredAsync(token) && await WatchAsync(token) is { IsOwned: false } left)
        {
            twin = new TwinWatch(context, archive, left.State.Timeline, left.Files);
        }

        for (long writtenAt = 0; ; await context.DelayAsync(PollTicks * context.Settings.Tick, token))
        {
            CatalogSnapshot catalog = context.Catalog.Current;
            await (twin?.LookAsync(token) ?? Task.CompletedTask);
            if (written is null || context.Time.GetElapsedTime(writtenAt) >= context.Settings.Period
                || ArchivedCatalogs.Differ(catalog, written))
            {
                (written, writtenAt) = (await WriteAsync(token) ? catalog : null, context.Time.GetTimestamp());
            }
        }
    }

    private async Task<bool> IsRetiredAsync(CancellationToken token)
    {
        if (context.Runs is { } ledger
            && await RetirementFiles.FindAsync(archive, context.Catalog.Current.Cluster.ClusterId, token) is { } found)
        {
            ledger.Retire(found);
        }

        return context.Runs?.Current.Retirement is not null;
    }

    /// <returns>False if no file was written, because the timeline has changed or the cluster is retired.</returns>
    private async Task<bool> WriteAsync(CancellationToken token)
    {
        if (await IsRetiredAsync(token))
        {
            return false;
        }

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
