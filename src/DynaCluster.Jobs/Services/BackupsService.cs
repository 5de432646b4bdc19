using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Reading;
using DynaCluster.Archive.S3;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Running;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Routing;
using Google.Protobuf;

namespace DynaCluster.Jobs.Services;

/// <summary>The gRPC service behind `dyna backup` and the console's Backups tab.</summary>
internal sealed class BackupsService(JobContext context, ClusterArchive archive, ArchiveSources sources)
{
    private LostClusters Lost => new(archive, context.Catalog.Current);

    private string Timeline => context.Catalog.Current.Recovery.Timeline;

    public Task<ArchiveStatusResponse> StatusAsync(CancellationToken token) => TryAsync(
        async () =>
        {
            await context.Partitions.RefreshCatalogAsync(token); // without a leader, the last known state is shown
            CatalogSnapshot catalog = context.Catalog.Current;
            RecoveryState state = catalog.Recovery;
            ulong id = RecoveryFacts.ArchiveIdOf(state, catalog.Nodes.Values);
            JournalStatus journals = await JournalStatus.ReadAsync(context.Partitions, catalog.Recovery, token);
            return new ArchiveStatusResponse
            {
                Location = archive.Location,
                Timeline = state.Timeline,
                DefaultProtection = catalog.Cluster.DefaultProtection,
                AllowsIncremental = true,
                Problem = RecoveryFacts.CheckArchive(state, catalog.Nodes.Values)?.Message ?? "",
                Nodes = { RecoveryFacts.StorageNodes(catalog.Nodes.Values).Select(node => Report(state, id, node.Id)) },
                Tables =
                {
                    catalog.Tables.Select(static table => table.Definition)
                        .Where(static table => table.RecoveryPeriodDays > 0 || table.BackupSchedule is not null)
                        .Select(table => Describe(table, journals)),
                },
                OpenJobs = { catalog.Jobs.Select(WithoutKeys) },
                RestoringTables =
                {
                    from table in catalog.Tables
                    where table.Definition is { Restore: not null, Status: TableStatus.Creating }
                    select table.Definition.Id,
                },
                S3Options = { context.S3 is { } s3 ? OptionsOf(s3) : [] },
            };
        },
        static refusal => new ArchiveStatusResponse { Refusal = refusal });

    public Task<ArchiveStatusResponse> CheckAsync(CancellationToken token) => TryAsync(
        async () =>
        {
            ArchiveStatusResponse status = await StatusAsync(token);
            status.MissingFiles.Add(await new ArchiveFileCheck(context, archive).RunAsync(status, token));
            status.CheckedFiles = true;
            status.ObjectLockDays = await context.FindObjectLockDaysAsync(token);
            return status;
        },
        static refusal => new ArchiveStatusResponse { Refusal = refusal });

    public Task<JobsResponse> AskAsync(JobRequest request, CancellationToken token)
        => TryAsync(() => Task.FromResult(request), token);

    public Task<JobsResponse> BeginVerifyAsync(
        BeginVerifyRequest request, RequestOrigin? origin, CancellationToken token)
    {
        Job job = request.Backup is { } backup
            ? new Job { Id = context.NewId(JobKind.Verify), Source = new JobSource { Backup = backup } }
            : new Job { Id = context.NewId(JobKind.BaseCopy), BaseCopy = new BaseCopyJob { Compares = true } };
        job.Table = new TableDefinition { Name = request.LiveTable };
        job.Origin = origin;
        return AskAsync(new JobRequest { Begin = new BeginJob { Job = job } }, token);
    }

    public Task<JobsResponse> BeginRestoreAsync(
        BeginRestoreRequest request, RequestOrigin? origin, SourceCheck? authorize,
        CancellationToken token) => TryAsync(
        async () =>
        {
            if (request.TargetName.Length is < 3 or > Limits.TableNameLengthMax
                || !request.TargetName.All(static c => char.IsAsciiLetterOrDigit(c) || c is '_' or '.' or '-'))
            {
                throw new ApiException(ApiErrors.InvalidTableName);
            }

            Job job = await SelectAsync(request.Source ?? new(), request.TargetName, authorize, token);
            job.Id = context.NewId(JobKind.Restore);
            job.Time = job.Source.IsLatest ? 0 : job.Time;
            job.Restore = new RestoreJob { TargetName = request.TargetName };
            job.Origin = origin;
            BeginJob begin = new() { Job = job, Target = RecoveryFacts.DraftOf(job.Table, request.TargetName) };
            if (request.Source is { Timeline: { Length: > 0 } timeline })
            {
                (await Lost.ReadSettingsAsync(timeline, token))?.Complete(begin, request.WithSettings);
            }
            else if (request.WithSettings)
            {
                throw new ApiException(ApiErrors.Validation("with_settings requires the timeline of a lost cluster."));
            }

            return new JobRequest { Begin = begin };
        },
        token);

    /// <summary>The new timeline comes first, so that no recovery window ever claims times that the empty archive
    /// lacks. The archive keeps its id, so the other nodes accept it at once.</summary>
    public Task<JobsResponse> ReplaceArchiveAsync(CancellationToken token) => TryAsync(
        async () =>
        {
            await context.AskCatalogAsync(new JobRequest { Query = new JobQuery() }, token);
            CatalogSnapshot catalog = context.Catalog.Current;
            RecoveryState state = catalog.Recovery;
            ulong[] nodes = [.. RecoveryFacts.StorageNodes(catalog.Nodes.Values).Select(static node => node.Id)];
            string? refusal = state.ArchiveId == 0 ? "The cluster has never used an archive, so none is lost."
                : !context.IsArchiveNamed && !nodes.SequenceEqual([context.Node])
                    ? $"Node {context.Node} was started without --archive. Connect to a node that has the option."
                : await archive.ReadIdAsync(token) != 0
                    ? $"{archive.Location} already contains an archive. Start the nodes with an empty --archive."
                : null;
            if (refusal is not null)
            {
                return new JobsResponse { Refusal = refusal };
            }

            TimelineChange fork = new() { Timeline = state.Timeline, Sequence = state.Sequence, Forks = true };
            await context.AskCatalogAsync(new JobRequest { Timeline = fork }, token);
            if (context.Catalog.Current.Recovery.Timeline == state.Timeline)
            {
                return new JobsResponse { Refusal = "Another node still writes to the archive. Check its --archive." };
            }

            await ArchiveIdentity.WriteAsync(context.Store, state.ArchiveId, token);
            return new JobsResponse();
        },
        static refusal => new JobsResponse { Refusal = refusal });

    public Task<JobsResponse> TakeOverAsync(string cluster, CancellationToken token) => TryAsync(
        async () =>
        {
            await new ArchiveKeyService(context, archive).TakeOverAsync(cluster, token);
            return new JobsResponse();
        },
        static refusal => new JobsResponse { Refusal = refusal });

    public Task<JobsResponse> RetireAsync(string timeline, CancellationToken token) => TryAsync(
        async () =>
        {
            await new ClusterRetirement(context, archive).RunAsync(timeline, token);
            return new JobsResponse();
        },
        static refusal => new JobsResponse { Refusal = refusal });

    public Task<ListLostClustersResponse> ListLostAsync(CancellationToken token) => TryAsync(
        async () => new ListLostClustersResponse
        {
            Clusters = { await Lost.ListAsync(token) },
        },
        static refusal => new ListLostClustersResponse { Refusal = refusal });

    public Task<RestoreIdentitiesResponse> RestoreIdentitiesAsync(
        string timeline, RequestOrigin? origin, CancellationToken token) => TryAsync(
        async () =>
        {
            if (context.Store is not EncryptedStore store)
            {
                throw new ApiException(ApiErrors.OperationNotSupported("RestoreIdentities"));
            }

            (IdentityExport identities, RestoreIdentitiesResponse result) =
                (await Lost.ReadIdentitiesAsync(timeline, store.WithoutPlainFiles(), token)).PlanIdentities();
            Outcome<AccessChangeResponse> imported =
                await context.Host.ImportIdentitiesAsync(identities, origin, token);
            AccessChangeResponse done = imported.Error is { } error ? throw new ApiException(error) : imported.Value;
            result.Keys -= (uint)identities.Keys.Count(
                key => key.Secret.Length > 0 && done.SkippedKeys.Contains(key.KeyId));
            result.Warnings.Add(done.Warnings);
            return result;
        },
        static refusal => new RestoreIdentitiesResponse { Refusal = refusal });

    /// <summary>No job pins the files. If they are deleted meanwhile, the last page names the missing one.</summary>
    public async Task ReadAsync(
        ArchiveSelection selection, Func<ArchivePage, Task> send, SourceCheck? authorize, CancellationToken token)
        => await send(await TryAsync(
            async () =>
            {
                Job job = await SelectAsync(selection, null, authorize, token);
                ArchiveManifest manifest = (await sources.FindAsync(job, token)).Manifest;
                Outcome<ExportFilter> compiled =
                    selection.Filter is { } given ? context.Router.CompileFilter(given, job.Table) : new ExportFilter();
                ExportFilter filter = compiled.Error is { } invalid ? throw new ApiException(invalid) : compiled.Value;
                ArchivePage page = new() { Table = job.Table, IsFiltered = selection.Filter is not null };
                page.ExpectedItems = manifest.Ranges.Sum(static range => range.Items);
                int bytes = Limits.ArchivePageBytes;
                foreach (ArchiveRange range in manifest.Ranges)
                {
                    HashRangeAsOf source = await sources.OpenAsync(job, range.LowHash, range.HighHash, token);
                    await foreach (ArchiveRecord item in
                        filter.SelectAsync(default, after => source.ReadAsync(after, token)))
                    {
                        if (bytes >= Limits.ArchivePageBytes)
                        {
                            await send(page);
                            (page, bytes) = (new ArchivePage(), 0);
                        }

                        page.Items.Add(context.Router.ToMessage(filter.Project(item.New)));
                        bytes += item.Length;
                    }
                }

                return page;
            },
            static refusal => new ArchivePage { Refusal = refusal }));

    internal static async Task<T> TryAsync<T>(Func<Task<T>> work, Func<string, T> reject)
    {
        try
        {
            return await work();
        }
        catch (ApiException rejected)
        {
            return reject(rejected.Error.Code == ErrorCode.InternalFailure
                ? "The outcome is unknown, because the cluster did not respond in time. See `dyna backup status`."
                : rejected.Error.Message);
        }
        catch (Exception failure) when (failure is IOException or ArchiveDamagedException)
        {
            return reject(failure.Message);
        }
    }

    /// <summary>The progress of a part is the key of an item, and a filter has values of items. The caller may not be
    /// allowed to read them, nor another principal's session.</summary>
    private static Job WithoutKeys(Job job)
    {
        Job shown = job.Clone();
        shown.Parts.ToList().ForEach(static part => part.LastKey = ByteString.Empty);
        shown.Export?.Filter = null;
        shown.Export?.FilterSpecification = null;
        shown.BulkPut?.Caller = null;
        shown.Rewind?.Caller = null;
        shown.Rewind?.Aim?.Condition = ByteString.Empty; // it has the filter's values
        shown.Rewind?.Aim?.Digest = 0;
        return shown;
    }

    private static string[] OptionsOf(S3Settings s3) =>
    [
        .. s3.Endpoint is { } url ? ["--s3-endpoint", url] : Array.Empty<string>(), "--s3-region", s3.Region,
        .. s3.UsesInstanceCredentials ? ["--s3-credentials", "instance"] : Array.Empty<string>(),
    ];

    private static ArchiveReport Report(RecoveryState state, ulong archiveId, ulong node) => new()
    {
        Node = node,
        Problem = RecoveryFacts.ProblemOf(state, archiveId, node) ?? RecoveryFacts.ReportOf(state, node)?.Problem ?? "",
    };

    internal Task<JobsResponse> TryAsync(Func<Task<JobRequest>> prepare, CancellationToken token) => TryAsync(
        async () =>
        {
            JobResponse response = await context.AskCatalogAsync(await prepare(), token);
            IEnumerable<Job> jobs = response.Job is { } job ? [job] : response.Jobs;
            return new JobsResponse { Jobs = { jobs.Select(WithoutKeys) } };
        },
        static refusal => new JobsResponse { Refusal = refusal });

    private TableProtection Describe(TableDefinition table, JournalStatus journals)
    {
        long earliest = RecoveryFacts.EarliestMs(table, context.Time.GetUtcNow());
        long staleMs = (long)context.Settings.StaleAge.TotalMilliseconds;
        long intervalMs = Math.Min(table.BackupSchedule?.IntervalMs ?? 0, context.NowMs);
        return new TableProtection
        {
            TableName = table.Name,
            TableId = table.Id,
            IsOverdue = table.BackupSchedule is { } schedule && table.Status != TableStatus.Creating
                && (schedule.LastAtMs == 0 ? schedule.FirstAtMs : schedule.LastAtMs + intervalMs) is > 0 and var dueMs
                && context.NowMs - dueMs > staleMs,
            CompletedSinceMs = table.BackupSchedule is null ? 0 : context.NowMs - (2 * intervalMs) - staleMs,
            NeededLockDays = table.BackupSchedule is { IsIncremental: true, Keep: var keep }
                ? (long)Math.Ceiling(Limits.FullBackupAgeMax.TotalDays
                    + ((double)keep * intervalMs / TimeSpan.MillisecondsPerDay))
                : 0,
            RecoveryPeriodDays = table.RecoveryPeriodDays,
            Window = table.RecoveryWindow,
            EarliestMs = earliest,
            LatestMs = RecoveryFacts.LatestMs(table, journals.LatestMs(earliest)),
            JournalBytes = journals.BytesOf(table.Id),
            Schedule = table.BackupSchedule,
            IsStale = earliest != 0
                && context.NowMs - journals.LatestMs(earliest) > context.Settings.StaleAge.TotalMilliseconds,
        };
    }

    /// <summary>Returns a job with the table, time and source that a selection names.</summary>
    /// <param name="target">The new table of a restore.</param>
    private async Task<Job> SelectAsync(
        ArchiveSelection selection, string? target, SourceCheck? authorize, CancellationToken token)
    {
        Job job = await SelectAsync(selection, token);
        LostSettings? lost = selection.Timeline.Length == 0 || selection.Timeline == Timeline
            ? null
            : await Lost.ReadSettingsAsync(selection.Timeline, token);
        (AccessRecord? rules, bool isKept) = lost?.RulesOf(job.Table, target) ?? default;
        authorize?.Invoke(job, rules, isKept);
        return job;
    }

    private async Task<Job> SelectAsync(ArchiveSelection selection, CancellationToken token)
    {
        if (selection.TimeMs < 0 || selection.TimeMs > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())
        {
            throw new ApiException(ApiErrors.InvalidParameter("The time is out of range"));
        }

        if (selection.Timeline.Length > 0)
        {
            return await Lost.SelectAsync(selection, token);
        }

        // The query also brings this node's copy of the catalog up to date.
        JobQuery query = new() { Id = selection.Backup };
        Job? backup = (await context.AskCatalogAsync(new JobRequest { Query = query }, token)).Job;
        if (selection.Backup is { } id)
        {
            return backup is { Backup: not null, Phase: JobPhase.Completed }
                ? new Job { Table = backup.Table, Source = new JobSource { Backup = id, Directory = backup.Directory } }
                : throw new ApiException(ApiErrors.BackupNotFound(id.Name));
        }

        CatalogSnapshot catalog = context.Catalog.Current;
        TableDefinition? live = catalog.Find(selection.TableName)?.Definition;
        if (await new DeletedTables(context).FindAsync(selection, live, token) is { } history)
        {
            return DeletedTables.Select(history, selection, history.Backup.Source.Timeline);
        }

        TableDefinition table = live ?? throw new ApiException(ApiErrors.BackupTableNotFound(selection.TableName));
        Outcome<long> time = RecoveryFacts.CheckTime(table, selection.TimeMs, context.Time.GetUtcNow(), false);
        ApiError? error = time.Error;
        if (error is null && selection is { TimeMs: > 0, AllowsInexact: false })
        {
            // A journal file knows only a part of an inexact interval, so it could not name exact times.
            error = (await JournalStatus.ReadAsync(context.Partitions, catalog.Recovery, token))
                .CheckExact(time.Value, isExport: false);
        }

        return error is not null ? throw new ApiException(error) : new Job
        {
            Table = table,
            Time = HybridTime.Of(time.Value),
            Source = new JobSource
            {
                Timeline = catalog.Recovery.Timeline,
                IsLatest = selection.TimeMs == 0,
                AllowsInexact = selection.AllowsInexact,
            },
        };
    }
}
