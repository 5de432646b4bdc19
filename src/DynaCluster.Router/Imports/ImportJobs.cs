using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Imports;

/// <summary>Lets routers start, find and describe the import jobs in the catalog.</summary>
internal sealed class ImportJobs(RouterContext context)
{
    /// <summary>The last part of its ARN, in the service's form.</summary>
    public static string NameOf(ImportJob job) => $"{job.StartedAtMs:D14}-{job.Id:x8}";

    public string ArnOf(ImportJob job) => $"{context.Options.TableArn(job.TableName)}/import/{NameOf(job)}";

    /// <summary>The latest first, with all that were begun before the call if the catalog's leader answers.</summary>
    public async Task<IEnumerable<ImportJob>> ReadAsync(CancellationToken token)
    {
        await context.Partitions.RefreshCatalogAsync(token);
        return context.Catalog.Current.Imports.Reverse();
    }

    /// <summary>Beginning an import again returns its table, so the guard applies here too.</summary>
    public Task<Outcome<ImportJob>> BeginAsync(
        TableDefinition draft, ImportJob job, RequestAccess access, CancellationToken token)
    {
        CatalogRequest change = new()
        {
            BeginImport = new() { Draft = draft, Job = job },
            Guard = access.GuardOf(draft.Name),
            Origin = access.Origin,
        };
        return draft.Stream is not null || draft.DeletionProtection
            ? Task.FromResult<Outcome<ImportJob>>(ApiErrors.LoadMalformed)
            : ChangeAsync(change, token);
    }

    public Task<Outcome<ImportJob>> NoteAsync(ImportNote note, CancellationToken token)
        => ChangeAsync(new CatalogRequest { NoteImport = note }, token);

    /// <summary>It has not ended before its table can be used, or is gone.</summary>
    public string StatusOf(ImportJob job)
        => (job, context.Catalog.Current.Tables.Find(job.Table)?.Definition.Status) switch
        {
            ({ Cancelled: true }, null) => "CANCELLED",
            ({ Cancelled: true }, _) => "CANCELLING",
            ({ EndedAtMs: 0 }, _) or (_, TableStatus.Creating) => "IN_PROGRESS",
            _ => job.FailureCode.Length > 0 ? "FAILED" : "COMPLETED",
        };

    public ImportSummary Summarize(ImportJob job)
    {
        string status = StatusOf(job);
        S3BucketSource source = new() { S3Bucket = job.Bucket.Bucket };
        if (job.Bucket.Owner.Length > 0)
        {
            source.S3BucketOwner = job.Bucket.Owner;
        }

        if (job.Bucket.Prefix.Length > 0)
        {
            source.S3KeyPrefix = job.Bucket.Prefix;
        }

        return new ImportSummary
        {
            ImportArn = ArnOf(job),
            ImportStatus = status,
            TableArn = context.Options.TableArn(job.TableName),
            S3BucketSource = source,
            InputFormat = job.Bucket.Format,
            StartTimeMs = job.StartedAtMs,
            EndTimeMs = status is "IN_PROGRESS" or "CANCELLING" ? 0 : job.EndedAtMs,
        };
    }

    public ImportTableDescription Describe(ImportJob job)
    {
        ImportSummary summary = Summarize(job);
        BucketImport import = job.Bucket;
        CsvOptions csv = import.HasDelimiter ? new() { Delimiter = import.Delimiter } : new();
        csv.HeaderList.Add(import.Header);
        return new ImportTableDescription
        {
            ImportArn = summary.ImportArn,
            ImportStatus = summary.ImportStatus,
            TableArn = summary.TableArn,
            S3BucketSource = summary.S3BucketSource,
            InputFormat = summary.InputFormat,
            StartTimeMs = summary.StartTimeMs,
            EndTimeMs = summary.EndTimeMs,
            FailureCode = summary.ImportStatus == "FAILED" ? job.FailureCode : "",
            FailureMessage = summary.ImportStatus == "FAILED" ? job.FailureMessage : "",
            TableId = job.TableUuid,
            ClientToken = import.ClientToken,
            InputCompressionType = import.HasCompression ? import.Compression : "NONE",
            InputFormatOptions = import.HasDelimiter || import.Header.Count > 0 ? new() { Csv = csv } : null,
            TableCreationParameters = import.TableParameters,
            ErrorCount = job.Progress.ErrorCount,
            ProcessedSizeBytes = job.Progress.Bytes,
            ProcessedItemCount = job.Progress.Rows,
            ImportedItemCount = Math.Max(0, job.Progress.Rows - job.Progress.ErrorCount),
        };
    }

    private async Task<Outcome<ImportJob>> ChangeAsync(CatalogRequest change, CancellationToken token)
    {
        Outcome<TableDefinition> table = change.CalculateSize() > Limits.ImportJobBytesMax ? ApiErrors.LoadMalformed
            : await context.Partitions.ChangeCatalogAsync(change, token);
        if (table.Error is { } error)
        {
            return error;
        }

        uint id = change.NoteImport?.Job ?? table.Value.ImportJob;
        return context.Catalog.Current.Imports.FirstOrDefault(one => one.Id == id) is { } job
            ? job
            : ApiErrors.ImportNotFound;
    }
}
