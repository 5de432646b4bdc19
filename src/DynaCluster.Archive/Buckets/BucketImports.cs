using DynaCluster.Archive.Stores;
using DynaCluster.Files;
using DynaCluster.Files.Sources;
using DynaCluster.Protocol;

namespace DynaCluster.Archive.Buckets;

/// <summary>Opens the files of an ImportTable request.</summary>
public static class BucketImports
{
    public const string InvalidItems = "ItemValidationError";

    /// <summary>This call and the source's methods block while they read the bucket, so call them through
    /// <see cref="OnOwnThreadAsync"/>. They throw exceptions that <see cref="FailureOf"/> knows.</summary>
    /// <param name="beforeRetry">Called with a transient failure of the bucket; the read is repeated when it returns.
    /// Null: the failure is thrown.</param>
    /// <param name="token">Also ends the later reads of the source.</param>
    public static RowSource Open(
        IBuckets buckets,
        BucketImport import,
        TableDefinition table,
        Action<Exception>? beforeRetry = null,
        CancellationToken token = default)
    {
        BucketFiles bucket = new(buckets, BucketOf(import), beforeRetry, token);
        IReadOnlyList<InputFile> files = bucket.Below(import.Prefix);
        return import.Versions.Length == 0 || import.Versions == bucket.VersionsOf(files)
            ? Open(files, import, table, token)
            : throw ObjectDownload.Modified("An object");
    }

    /// <summary>Reads the first rows, to find a wrong format before the table is created. The time that this takes
    /// does not depend on the size of the files.</summary>
    /// <param name="check">Called with the key of each file before it is read, including manifests. It may throw.
    /// </param>
    /// <returns>What identifies the files, and their versions.</returns>
    public static (string Source, string Versions) Preview(
        IBuckets buckets, BucketImport import, TableDefinition table, Action<string> check, CancellationToken token)
    {
        BucketFiles bucket = new(buckets, BucketOf(import), null, token) { Check = check };
        InputFile[] files = bucket.LimitToPreview(bucket.Below(import.Prefix));
        using RowSource rows = Open(files, import, table, token);
        try
        {
            rows.Preview();
        }
        catch (PreviewEndedException)
        {
            // The job finds any later error.
        }

        return (rows.Identity, bucket.VersionsOf(files));
    }

    private static BucketAccess BucketOf(BucketImport import)
        => new(import.Bucket) { Owner = import.HasOwner ? import.Owner : null };

    private static RowSource Open(
        IReadOnlyList<InputFile> files, BucketImport import, TableDefinition table, CancellationToken token)
    {
        KeyAttribute[] keys = table.SortKey is null ? [table.PartitionKey] : [table.PartitionKey, table.SortKey];
        return new RowSource(
            files,
            new ReadOptions
            {
                IsOfService = true,
                Keys = [.. keys.Select(static key => key.Name)],
                KeyTypes = keys
                    .Concat(table.GlobalIndexes.SelectMany(static one => one.DefinedAttributes))
                    .Distinct().ToDictionary(static key => key.Name, static key => key.Type.ToString()[..1]),
                Format = import.Format switch
                {
                    "CSV" => FileFormat.Csv,
                    "ION" => FileFormat.Ion,
                    _ => FileFormat.DynamoJson,
                },
                Delimiter = import.HasDelimiter ? import.Delimiter[0] : ',',
                Header = import.Header,
                Advanced = token.ThrowIfCancellationRequested,
            });
    }

    /// <summary>Runs a blocking read without occupying the thread pool.</summary>
    public static Task<T> OnOwnThreadAsync<T>(Func<T> read) => Task.Factory.StartNew(
        read,
        CancellationToken.None,
        TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
        TaskScheduler.Default);

    /// <summary>Whether S3 could not be reached or failed in a way that a retry may help with.</summary>
    public static bool IsTransient(IBuckets buckets, Exception fault)
        => !buckets.IsLocal && fault is IOException and not BucketException;

    /// <summary>Describes a failure with DynamoDB's FailureCode, and without the paths of this machine.</summary>
    /// <returns>Null if the files are not the cause.</returns>
    public static (string Code, string Message)? FailureOf(Exception fault) => fault switch
    {
        InputException => (InvalidItems, InputException.Cut(fault.Message, 1000)),
        BucketException { Code: BulkInput.ModifiedCode or "S3BadDigest" } changed => (
            changed.Code, $"{InputException.Cut(fault.Message, 1000)}. Delete the table and start the import again"),
        BucketException bucket => (bucket.Code, InputException.Cut(fault.Message, 1000)),
        IOException => (
            "S3InternalError", "A file could not be read. Check the disk or the S3 endpoint that holds the buckets"),
        _ => null,
    };
}
