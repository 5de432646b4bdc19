using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Tables;

namespace DynaCluster.Router.Imports;

/// <summary>Validates an ImportTable request and converts it for the catalog.</summary>
internal static class ImportTableWire
{
    /// <summary>Checks each member on its own.</summary>
    public static Outcome<CreateTableWire> CheckMembers(ImportTableInput request, RouterOptions options)
    {
        S3BucketSource source = request.S3BucketSource ?? new();
        CsvOptions csv = request.InputFormatOptions?.Csv ?? new();
        Constraints rules = default;
        rules.Required(request.S3BucketSource is not null, "s3BucketSource");
        rules.Required(request.S3BucketSource is null || source.HasS3Bucket, "s3BucketSource.s3Bucket");
        rules.Required(request.HasInputFormat, "inputFormat");
        rules.Required(request.TableCreationParameters is not null, "tableCreationParameters");
        rules.OneOf(request.HasInputFormat ? request.InputFormat : null, "inputFormat", "DYNAMODB_JSON", "ION", "CSV");
        rules.OneOf(
            request.HasInputCompressionType ? request.InputCompressionType : null, "inputCompressionType",
            "GZIP", "ZSTD", "NONE");
        rules.Length(source.S3Bucket.Length, 0, 255, source.S3Bucket, "s3BucketSource.s3Bucket");
        rules.Length(source.S3KeyPrefix.Length, 0, 1024, source.S3KeyPrefix, "s3BucketSource.s3KeyPrefix");
        rules.Length(
            csv.HeaderList.Count, csv.HeaderListIsEmpty ? 1 : 0, 255, "[]", "inputFormatOptions.csv.headerList");
        BucketConstraints.CheckToken(request.HasClientToken ? request.ClientToken : null, ref rules);
        BucketConstraints.CheckBucket(
            source.HasS3Bucket ? source.S3Bucket : null, source.HasS3BucketOwner ? source.S3BucketOwner : null,
            "s3BucketSource.", ref rules);
        BucketConstraints.CheckDelimiter(csv.HasDelimiter ? csv.Delimiter : null, ref rules);
        return rules.Error is { } error ? error
            : request.TableCreationParameters!.ResourcePolicy.Length > 0
                ? ApiErrors.MemberNotSupported("ResourcePolicy")
            : CreateTableWire.Of(request.TableCreationParameters, options);
    }

    /// <returns>The draft of the requested table.</returns>
    public static Outcome<TableDefinition> Check(ImportTableInput request, RouterOptions options, bool isS3)
    {
        Outcome<CreateTableWire> table = CheckMembers(request, options);
        string prefix = request.S3BucketSource?.S3KeyPrefix ?? "";
        bool hasCsvOptions = request.InputFormatOptions?.Csv is { HasDelimiter: true } or { HeaderList.Count: > 0 };
        return table.Error is { } error ? error
            : request.InputFormat != "CSV" && hasCsvOptions ? ApiErrors.ImportOptionsUnfit(request.InputFormat)
            : BucketConstraints.LeavesBucket(isS3 ? prefix.TrimStart('/') : prefix) ? ApiErrors.PrefixLeavesBucket
            : TableDraft.Create(table.Value);
    }

    /// <param name="request">A request that has passed <see cref="Check"/>.</param>
    public static BucketImport ImportOf(ImportTableInput request)
    {
        S3BucketSource source = request.S3BucketSource;
        CsvOptions csv = request.InputFormatOptions?.Csv ?? new();
        BucketImport import = new()
        {
            ClientToken = request.ClientToken,
            Format = request.InputFormat,
            Bucket = source.S3Bucket,
            Header = { csv.HeaderList },
            TableParameters = request.TableCreationParametersJson,
        };
        if (source.HasS3KeyPrefix)
        {
            import.Prefix = source.S3KeyPrefix;
        }

        if (source.HasS3BucketOwner)
        {
            import.Owner = source.S3BucketOwner;
        }

        if (request.HasInputCompressionType)
        {
            import.Compression = request.InputCompressionType;
        }

        if (csv.HasDelimiter)
        {
            import.Delimiter = csv.Delimiter;
        }

        return import;
    }
}
