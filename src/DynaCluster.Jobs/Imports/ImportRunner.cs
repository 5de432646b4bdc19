using DynaCluster.Archive.Buckets;
using DynaCluster.Archive.Stores;
using DynaCluster.Files;
using DynaCluster.Files.Sources;
using DynaCluster.Jobs.Driving;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Jobs.Imports;

/// <summary>
/// Turns the catalog's open ImportTable requests into tasks. Unlike the other jobs, imports need no archive.
/// </summary>
internal sealed partial class ImportRunner(JobContext context)
{
    private string? _loggedReason;

    public IEnumerable<JobTask> Tasks(CatalogSnapshot catalog)
        => context.Buckets is { } buckets
            ? from job in catalog.Imports
              where job is { EndedAtMs: 0, Bucket: not null }
              select new JobTask($"import {NameOf(job)}", job.Bucket.Node, token => RunAsync(job, buckets, token))
              {
                  HeavyJob = "imports",
                  Progress = job.Progress.Rows,
              }
            : [];

    /// <summary>The last part of the import's ARN.</summary>
    private static string NameOf(ImportJob job) => $"{job.StartedAtMs:D14}-{job.Id:x8}";

    [LoggerMessage(EventName = "ImportWaits", Level = LogLevel.Warning,
        Message = "The import into {Table} is waiting and will retry: {Reason}")]
    private static partial void ImportWaits(ILogger logger, string table, string reason);

    private bool IsOpen(ImportJob job)
        => context.Catalog.Current.Imports.Any(one => one.Id == job.Id && one.EndedAtMs == 0);

    private async Task RunAsync(ImportJob job, IBuckets buckets, CancellationToken token)
    {
        try
        {
            await NoteAsync(job, await RunToEndAsync(job, buckets, token), token);
        }
        catch (ApiException) when (!IsOpen(job))
        {
            // The import was canceled, or another node has ended it.
        }
    }

    /// <returns>The note that ends the import.</returns>
    private async Task<ImportNote> RunToEndAsync(ImportJob job, IBuckets buckets, CancellationToken token)
    {
        ImportNote end = new() { Job = job.Id, Ends = true };
        try
        {
            end.Progress = await LoadAsync(job, buckets, token);
            if (end.Progress.Errors is [var first, ..])
            {
                end.FailureCode = BucketImports.InvalidItems;
                end.FailureMessage = "Some of the items failed validation checks and were not imported. "
                    + $"Run `dyna import errors {NameOf(job)}` to list them. "
                    + $"The first error is in {first.File}, line {first.Line}: {first.Message}";
            }
        }

        // While the owner is a member, only its failure ends the import: another node may see other files or none.
        catch (Exception fault) when (fault is not (ApiException or OperationCanceledException) && !HasOtherOwner(job))
        {
            (end.FailureCode, end.FailureMessage) = BucketImports.FailureOf(fault)
                ?? (ApiErrors.InternalFailure.Type, $"{fault.GetType().Name}: {fault.Message}");
        }

        return end;
    }

    private bool HasOtherOwner(ImportJob job) => job.Bucket.Node != context.Node
        && context.Catalog.Current.Nodes.GetValueOrDefault(job.Bucket.Node)?.State == NodeState.Active;

    private async Task<ImportProgress> LoadAsync(ImportJob job, IBuckets buckets, CancellationToken token)
    {
        TableDefinition table = (IsOpen(job) ? context.Catalog.Current.Find(job.Table)?.Definition : null)
            ?? throw new ApiException(ApiErrors.LoadEnded);
        void Pause(Exception fault) => PauseAsync(job, fault.Message, token).GetAwaiter().GetResult();
        using RowSource rows = await BucketImports.OnOwnThreadAsync(
            () => BucketImports.Open(buckets, job.Bucket, table, Pause, token));

        // Two nodes may load the same rows, unless some are deletes: the slower node could bring a deleted item back.
        if (rows.AppliesChanges && HasOtherOwner(job))
        {
            throw new InputException(
                $"The import contains deletes, so only node {job.Bucket.Node} can continue it. Start that node, or "
                + "remove it from the cluster.");
        }

        LoadPump pump = new(rows, job, request => SendAsync(job, request, token))
        {
            RunRead = BucketImports.OnOwnThreadAsync,
        };
        if (rows.Identity != job.Source
            || !await BucketImports.OnOwnThreadAsync(() => pump.SkipDone(token.ThrowIfCancellationRequested)))
        {
            throw new InputException(!HasOtherOwner(job)
                ? "The files have changed since the import began. Delete the table and start the import again."
                : $"This node sees other files than node {job.Bucket.Node}, which began the import. Start that node.");
        }

        long noted = context.Time.GetTimestamp();
        await pump.RunAsync(async () =>
        {
            if (context.Time.GetElapsedTime(noted) > context.Settings.Tick)
            {
                await NoteAsync(job, new ImportNote { Job = job.Id, Progress = pump.Progress.Clone() }, token);
                noted = context.Time.GetTimestamp();
            }
        });
        return pump.Progress;
    }

    private Task<LoadResponse> SendAsync(ImportJob job, LoadRequest request, CancellationToken token)
        => RetryAsync<LoadResponse>(
            job,
            async deadline =>
            {
                LoadResponse response = new();
                await context.Host.WaitWhileStrainedAsync(deadline);
                ApiError? error = await context.Router.LoadRowsAsync(request, response, deadline);
                return error is null ? response : error;
            },
            token);

    private Task<TableDefinition> NoteAsync(ImportJob job, ImportNote note, CancellationToken token) => RetryAsync(
        job,
        deadline => context.Partitions.ChangeCatalogAsync(new CatalogRequest { NoteImport = note }, deadline),
        token);

    /// <summary>Retries for as long as the import is open, because leaders return and full disks get space.</summary>
    /// <exception cref="ApiException">The import is no longer open.</exception>
    private async Task<T> RetryAsync<T>(
        ImportJob job, Func<CancellationToken, ValueTask<Outcome<T>>> call, CancellationToken token)
    {
        while (true)
        {
            token.ThrowIfCancellationRequested();
            try
            {
                return await context.WithDeadlineAsync(call, token);
            }
            catch (ApiException failure)
            {
                await PauseAsync(job, failure.Error.Message, token);
            }
        }
    }

    /// <inheritdoc cref="RetryAsync" path="/exception"/>
    private Task PauseAsync(ImportJob job, string reason, CancellationToken token)
    {
        if (!IsOpen(job))
        {
            throw new ApiException(ApiErrors.LoadEnded);
        }

        if (Interlocked.Exchange(ref _loggedReason, reason) != reason)
        {
            ImportWaits(context.Log, job.TableName, reason);
        }

        return context.DelayAsync(context.Settings.Tick, token);
    }
}
