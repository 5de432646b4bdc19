using DynaCluster.Archive.Buckets;
using DynaCluster.Archive.Stores;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Imports;

/// <summary>
/// ImportTable. Checks the first rows before it creates the table: if the files cannot be read, the import fails and no
/// table is created.
/// </summary>
internal sealed class ImportTableOperation(RouterContext context)
    : MessageOperation<ImportTableInput, ImportTableOutput>("ImportTable")
{
    private static readonly TimeSpan s_tokenAge = TimeSpan.FromHours(8);

    private readonly ImportJobs _jobs = new(context);

    protected override IEnumerable<Demand> DemandsOf(ImportTableInput request)
        => Demand.ToCreate(Name, request.TableCreationParameters)
            .Append(BucketDemands.ToList(
                request.S3BucketSource?.S3Bucket ?? "", request.S3BucketSource?.S3KeyPrefix ?? ""));

    protected override async ValueTask<Outcome<ImportTableOutput>> ActAsync(
        ImportTableInput request, RequestAccess access, CancellationToken token)
    {
        Outcome<TableDefinition> draft =
            ImportTableWire.Check(request, context.Options, isS3: context.Buckets is { IsLocal: false });
        if (draft.Error is not null || context.Buckets is not { } buckets)
        {
            return draft.Error ?? ApiErrors.NoBuckets;
        }

        if (!await context.Partitions.ConfirmCatalogAsync(token))
        {
            return ApiErrors.CatalogUnconfirmed; // a repetition would be refused by its own first request
        }

        BucketImport asked = ImportTableWire.ImportOf(request);
        long oldest = (context.Time.GetUtcNow() - s_tokenAge).ToUnixTimeMilliseconds();
        ImportJob? before = context.Catalog.Current.Imports.LastOrDefault(job => asked.ClientToken.Length > 0
            && job.Bucket?.ClientToken == asked.ClientToken && (job.EndedAtMs == 0 || job.EndedAtMs > oldest));
        (asked.Node, asked.Versions) = (before?.Bucket.Node ?? context.Node, before?.Bucket.Versions ?? "");
        Outcome<ImportJob> begun = before is null ? await BeginAsync(buckets, asked, draft.Value, access, token)
            : access.Authorize([new Demand(Name, before.TableName)]) is { } denial ? denial
            : before.Bucket.Equals(asked) ? before
            : ApiErrors.ImportConflict;
        return begun.Error is { } error
            ? error
            : new ImportTableOutput { ImportTableDescription = _jobs.Describe(begun.Value) };
    }

    protected override ApiError? CheckMembers(ImportTableInput request)
        => ImportTableWire.CheckMembers(request, context.Options).Error;

    private async Task<Outcome<ImportJob>> BeginAsync(
        IBuckets buckets, BucketImport asked, TableDefinition table, RequestAccess access, CancellationToken token)
    {
        // The job continues only with these files, because it compares their identity.
        void Authorize(string key)
        {
            if (access.Authorize(BucketDemands.ToRead(asked.Bucket, key)) is { } denial)
            {
                throw new ApiException(denial);
            }
        }

        ImportJob job = new() { Bucket = asked };
        try
        {
            (job.Source, asked.Versions) = await BucketImports.OnOwnThreadAsync(
                () => BucketImports.Preview(buckets, asked, table, Authorize, token));
        }
        catch (ApiException denied) when (denied.Error.Type == ApiErrors.AccessDeniedType)
        {
            return denied.Error;
        }
        catch (Exception fault) when (BucketImports.IsTransient(buckets, fault))
        {
            return ApiErrors.BucketUnreachable(fault.Message);
        }
        catch (Exception fault) when (BucketImports.FailureOf(fault) is var (code, message))
        {
            (job.FailureCode, job.FailureMessage) = (code, message);
            job.Progress = new() { ErrorCount = 1, Errors = { new ImportError { Message = message } } };
        }

        return await _jobs.BeginAsync(table, job, access, token);
    }
}
