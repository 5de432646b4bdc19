using System.Buffers.Binary;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Reading;
using DynaCluster.Jobs.Backups;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Running;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Routing;

namespace DynaCluster.Jobs.Services;

/// <summary>The calls behind `dyna table rewind` and `dyna table history`. No job pins the files that they read.
/// </summary>
internal sealed class JournalService(JobContext context, ArchiveSources sources, BackupsService backups)
{
    /// <summary>Beyond this many bytes of items, ReadHistory leaves out the oldest changes.</summary>
    private const int HistoryBytesMax = 4 * 1024 * 1024;

    private static readonly long s_historyPeriodMs = (long)TimeSpan.FromDays(1).TotalMilliseconds;

    public Task<JobsResponse> BeginRewindAsync(AimedRewind request, RewindCaller caller, CancellationToken token)
        => backups.TryAsync(
            async () =>
            {
                TableDefinition table = await FindTableAsync(request.Window?.TableName ?? "", token);
                Job job = new() { Id = context.NewId(JobKind.Rewind), Origin = caller.Origin };
                (job.Table, job.Rewind) = (new() { Name = table.Name, Id = table.Id }, JobOf(request, table, caller));
                if (await FindSameAsync(job, token) is { } same)
                {
                    return new JobRequest { Begin = new BeginJob { Job = same } };
                }

                await CheckWindowAsync(table, job.Rewind, token);
                job.Rewind.DeniesDigest = new RewindDenies(context, job).Digest;
                return new JobRequest { Begin = new BeginJob { Job = job } };
            },
            token);

    public async Task ReadRewindAsync(
        AimedRewind request, RewindCaller caller, Func<RewindPage, Task> send, CancellationToken token)
        => await send(await BackupsService.TryAsync(
            async () =>
            {
                Job job = JobUpTo(0, await FindTableAsync(request.Window?.TableName ?? "", token));
                job.Rewind = JobOf(request, job.Table, caller);
                await CheckWindowAsync(job.Table, job.Rewind, token);
                Job? same = await FindSameAsync(job, token);
                bool isComplete = same?.Phase == JobPhase.Completed;
                job.Rewind.Caller = isComplete && same is { Rewind.HasDenials: false } ? null : job.Rewind.Caller;
                await send(new RewindPage { IsGlobal = job.Table.IsGlobal(), IsComplete = isComplete });
                (RewindPage page, int bytes) = (new(), 0);
                RewindListing listing = new(context.Router, job, request.Sample, isComplete);
                HashRangeAsOf source = await sources.OpenAsync(job, 0, ulong.MaxValue, token);
                await foreach ((ArchiveRecord change, RewindOutcome outcome) in
                    new RewindCandidates(context, job).ReadAsync(source, default, token))
                {
                    page.Entries.Add(listing.EntryOf(change, outcome));
                    bytes += change.Key.Length + (page.Entries[^1].Difference?.CalculateSize() ?? 0);
                    if (bytes >= Limits.ArchivePageBytes)
                    {
                        await send(page);
                        (page, bytes) = (new(), 0);
                    }
                }

                page.UnchangedAttributes.Add(listing.UnchangedAttributes);
                return page;
            },
            static refusal => new RewindPage { Refusal = refusal }));

    public Task<HistoryResponse> ReadHistoryAsync(HistoryRequest request, CancellationToken token)
        => BackupsService.TryAsync(
            async () =>
            {
                TableDefinition table = await FindTableAsync(request.TableName, token);
                Outcome<byte[]> key = context.Router.ToKey(table, request.Key ?? new AttributeMap());
                ThrowIfAny(key.Error ?? RecoveryFacts.CheckJournal(table));
                HistoryResponse history = PeriodOf(request, table);
                Job job = JobUpTo(history.ToMs, table);
                job.Export = new ExportJob { FromMs = history.FromMs }; // it reads what an incremental export would
                job.Source.AllowsInexact = true;
                ReadOnlyMemory<byte> rest = key.Value.AsMemory(sizeof(uint));
                ulong hash = BinaryPrimitives.ReadUInt64BigEndian(rest.Span);
                HashRangeAsOf source = await sources.OpenAsync(job, hash, hash, token);
                await KeepLatestAsync(
                    source.ReadHistoryAsync(rest, HybridTime.Of(history.FromMs), token), request.Limit, history);
                return history;
            },
            static refusal => new HistoryResponse { Refusal = refusal });

    private RewindJob JobOf(AimedRewind request, TableDefinition table, RewindCaller caller)
    {
        Outcome<RewindAim?> aim = RewindAims.Compile(context, request, table);
        ThrowIfAny(aim.Error);
        return new()
        {
            FromMs = request.Window.FromMs,
            ToMs = request.Window.ToMs,
            AllowsGlobal = request.Window.AllowsGlobal,
            AllowsPartial = request.Window.AllowsPartial,
            Caller = caller.Policies,
            Aim = aim.Value,
        };
    }

    private static void ThrowIfAny(ApiError? error)
    {
        if (error is not null)
        {
            throw new ApiException(error);
        }
    }

    private async Task<TableDefinition> FindTableAsync(string name, CancellationToken token)
    {
        await context.AskCatalogAsync(new JobRequest { Query = new JobQuery() }, token); // it updates this node's copy
        return name != SystemTables.AttributeLists
            && context.Catalog.Current.Find(name)?.Definition is { Status: not TableStatus.Deleting } table
            ? table
            : throw new ApiException(ApiErrors.BackupTableNotFound(name));
    }

    /// <summary>A group may learn only later that a time is inexact, so the journal's reader checks that again.
    /// </summary>
    private async Task CheckWindowAsync(TableDefinition table, RewindJob window, CancellationToken token)
    {
        ThrowIfAny(RecoveryFacts.CheckRewind(table, window, context.Time.GetUtcNow()));
        RecoveryState recovery = context.Catalog.Current.Recovery;
        ThrowIfAny((await JournalStatus.ReadAsync(context.Partitions, recovery, token)).CheckExact(window));
    }

    /// <summary>A rewind does not run twice, so that a repeated command only waits for it. The exception is a job that
    /// was denied items, if the caller or the policies differ now.</summary>
    private async Task<Job?> FindSameAsync(Job job, CancellationToken token)
        => (await context.ListJobsAsync(JobKind.Rewind, token)).FindLast(other
            => (other.IsActive || other.Phase == JobPhase.Completed) && other.Table.Id == job.Table.Id
                && other.Rewind.Identity == job.Rewind.Identity
                && (!other.Rewind.HasDenials || other.Rewind.DeniesDigest == new RewindDenies(context, job).Digest));

    /// <param name="timeMs">0 for the present.</param>
    private Job JobUpTo(long timeMs, TableDefinition table) => new()
    {
        Table = table,
        Time = HybridTime.Of(timeMs == 0 ? context.NowMs + 1 : timeMs),
        Source = new JobSource { Timeline = context.Catalog.Current.Recovery.Timeline, IsLatest = true },
    };

    private HistoryResponse PeriodOf(HistoryRequest request, TableDefinition table)
    {
        long earliest = RecoveryFacts.ContinuousMs(table, context.Time.GetUtcNow());
        long latest = context.NowMs + 1;
        long to = request.ToMs == 0 ? latest : Math.Min(request.ToMs, latest);
        ThrowIfAny(request is { FromMs: not 0, ToMs: not 0 } && request.FromMs >= request.ToMs ? ApiErrors.WindowEmpty
            : to <= earliest || request.FromMs >= latest ? ApiErrors.WindowNotRecorded(earliest, latest)
            : request.Limit > Limits.HistoryChangesMax
                ? ApiErrors.Validation($"The limit must be at most {Limits.HistoryChangesMax}.")
            : null);
        long from = request.FromMs == 0 ? to - s_historyPeriodMs : request.FromMs;
        return new HistoryResponse { FromMs = Math.Max(from, earliest), ToMs = to };
    }

    private async Task KeepLatestAsync(IAsyncEnumerable<ArchiveRecord> changes, uint limit, HistoryResponse history)
    {
        Queue<ArchiveRecord> latest = new();
        long bytes = 0;
        await foreach (ArchiveRecord change in changes)
        {
            latest.Enqueue(change with { Old = change.Old.ToArray(), New = change.New.ToArray() });
            bytes += change.New.Length;
            while (latest.Count > (limit == 0 ? Limits.HistoryChangesDefault : limit) || bytes > HistoryBytesMax)
            {
                bytes -= latest.Dequeue().New.Length;
                history.Omitted++;
            }
        }

        AttributeMap? MessageOf(ReadOnlyMemory<byte> image) => image.IsEmpty ? null : context.Router.ToMessage(image);
        history.Before = MessageOf(latest.FirstOrDefault().Old);
        history.Changes.Add(latest.Select(change
            => new HistoryEntry { TimeMs = HybridTime.Milliseconds(change.Time), Item = MessageOf(change.New) }));
    }
}

/// <summary>Who has requested a rewind or its report.</summary>
/// <param name="Policies">Null if none are enforced.</param>
internal readonly record struct RewindCaller(RequestOrigin? Origin, JobCaller? Policies);
