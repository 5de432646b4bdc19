using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Journals;
using DynaCluster.Archive.Reading;
using DynaCluster.Archive.Stores;
using DynaCluster.Jobs.Backups;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Services;

/// <summary>Checks once that the archive has the files which the catalog relies on. It reads listings and manifests,
/// but no items.</summary>
internal sealed class ArchiveFileCheck(JobContext context, ClusterArchive archive)
{
    private readonly Dictionary<uint, JournalName[]> _journals = [];
    private readonly Dictionary<string, JournalSplit[]> _splits = [];

    /// <returns>What cannot be restored, and what to do about it.</returns>
    public async Task<List<string>> RunAsync(ArchiveStatusResponse status, CancellationToken token)
    {
        List<string> problems = [];
        try
        {
            foreach (TableProtection table in status.Tables.Where(static one => one.Window?.CopiedAtMs > 0))
            {
                if (await FindDamageAsync(CheckLatestAsync(status.Timeline, table, token)) is { } damage)
                {
                    problems.Add($"The latest time of {table.TableName} cannot be restored. {damage} To make a new "
                        + $"base copy, run `dyna backup verify --live {table.TableName}` until it succeeds.");
                }
            }

            problems.AddRange(status.Timeline.Length == 0 ? [] : await CheckBackupsAsync(token));
        }
        catch (IOException failure)
        {
            problems.Add($"The archive's files cannot be checked: {failure.Message}");
        }

        return problems;
    }

    private static async Task<string?> FindDamageAsync(Task check)
    {
        try
        {
            await check;
            return null;
        }
        catch (ArchiveDamagedException damage)
        {
            return damage.Message;
        }
    }

    /// <summary>A system backup can be neither deleted nor made again, so it would fail the check for weeks.</summary>
    private async Task<Job[]> ListBackupsAsync(CancellationToken token) =>
    [
        .. (await context.ListJobsAsync(JobKind.Backup, token))
            .Where(static job => job is { Phase: JobPhase.Completed, Backup.IsSystem: false }),
    ];

    private async Task<IEnumerable<string>> CheckBackupsAsync(CancellationToken token)
    {
        static IEnumerable<string> DirectoriesOf(Job job)
            => new[] { job.Directory, job.Backup.FindFullDirectory(job.Directory) }.OfType<string>();
        async Task CheckAsync(string directory) => await CheckDataAsync(
            directory, await Manifests.ReadAsync(archive, $"{directory}/{Manifests.Backup}", token), token);
        Dictionary<string, string?> found = await (await ListBackupsAsync(token)).SelectMany(DirectoriesOf).Distinct()
            .ToAsyncEnumerable().LoadAheadAsync(async one => (one, await FindDamageAsync(CheckAsync(one))))
            .ToDictionaryAsync(cancellationToken: token);
        BackupVerdicts verdicts = new(await VerifyHandler.ListAsync(context, token));

        // A backup that was deleted meanwhile is no longer listed.
        return from job in await ListBackupsAsync(token)
               let damage = verdicts.FindDamage(job) is null
                   ? DirectoriesOf(job).Select(one => found.GetValueOrDefault(one)).OfType<string>().FirstOrDefault()
                   : $"It failed its verification. Repair it, and run `dyna backup verify {job.Id.Name}`."
               where damage is not null
               select $"The backup {job.Id.Name} of {job.Table.Name} cannot be restored. {damage} If a file "
                   + $"is lost, create a new backup and run `dyna backup delete {job.Id.Name}`.";
    }

    private async Task CheckLatestAsync(string timeline, TableProtection status, CancellationToken token)
    {
        if (context.Catalog.Current.Find(status.TableName)?.Definition is not { RecoveryWindow.CopiedAtMs: > 0 } table)
        {
            return;
        }

        (string directory, ArchiveManifest copy) = await BaseCopies.FindAsync(
            archive, new PointInTime(timeline, table, HybridTime.Of(DateTimeOffset.MaxValue)), [], token);
        await CheckDataAsync(directory, copy, token);
        ulong time = HybridTime.Of(Math.Max(0, status.LatestMs - 1)); // the latest time may be rounded up
        Queue<ArchiveRange> ranges = new(copy.Ranges);
        while (ranges.TryDequeue(out ArchiveRange? range))
        {
            string journal = JournalName.DirectoryOf(timeline, range.Group);
            if (!_journals.TryGetValue(range.Group, out JournalName[]? files)
                || !(files.LastOrDefault()?.To.Index > range.EndIndex)) // the copy may be newer than the listing
            {
                _journals[range.Group] = files = await JournalName.ListAsync(archive, journal, token);
            }

            JournalName last = JournalChain.Find(
                Array.FindAll(files, file => file.To.Index > range.StartIndex), journal, range, time)[^1];
            if (!_splits.TryGetValue(last.Key, out JournalSplit[]? splits))
            {
                _splits[last.Key] = splits = [.. await JournalReader.ReadSplitsAsync(archive, last, token)];
            }

            JournalChain.ChildrenOf(range, splits, time).ToList().ForEach(ranges.Enqueue);
        }
    }

    private async Task CheckDataAsync(string directory, ArchiveManifest manifest, CancellationToken token)
    {
        if (manifest.Ranges.SelectMany(static range => range.Files.Concat(range.Corrections))
            .Select(static file => file.Name).Except(await archive.ListAsync(directory, token)).FirstOrDefault()
            is { } name)
        {
            throw ArchiveDamagedException.Missing($"{directory}/{name}");
        }
    }
}
