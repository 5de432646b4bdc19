using System.IO.Hashing;
using System.Text;
using DynaCluster.Archive.Stores;
using DynaCluster.Files.Bulk;
using DynaCluster.Model;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Archive.Buckets;

/// <summary>The objects that a bulk put reads. The constructor lists them. It and the readers block, and throw
/// <see cref="BucketException"/> for a failure that ends the job.</summary>
public sealed class BulkInput
{
    private const long BulkPutObjectBytesMax = 5L << 30;
    private const long BulkPutBytesMax = 100L << 30;
    private const long AcceleratedBulkPutBytesMax = 1L << 40;

    public const string ModifiedCode = "ObjectModifiedInS3DuringImport";

    private readonly InputS3Configuration _input;
    private readonly BucketFiles _bucket;

    /// <param name="beforeRetry">Called with a transient failure; the call is repeated when it returns.</param>
    /// <param name="token">Also ends the later reads.</param>
    public BulkInput(IBuckets buckets, Job job, Action<Exception> beforeRetry, CancellationToken token)
    {
        _input = job.BulkPut.Request.InputS3Configuration;
        BucketAccess access = new(_input.S3Bucket) { Owner = _input.HasS3BucketOwner ? _input.S3BucketOwner : null };
        _bucket = new BucketFiles(buckets, access, beforeRetry, token);

        // The job's own reports may be below the prefix of its input.
        string? own = job.BulkPut.Request.OutputS3Configuration.S3Bucket == _input.S3Bucket
            ? BulkOutput.RootOf(job)
            : null;
        Objects = [.. _bucket.List(_input.S3KeyPrefix, 2 * Limits.ImportFilesMax)
            .Where(one => own is null || !one.Key.StartsWith(own, StringComparison.Ordinal))];
        XxHash128 digest = new();
        foreach (BucketObject one in Objects)
        {
            digest.Append(Encoding.UTF8.GetBytes($"{one.Key}\0{one.Length}\0{one.Version}\0"));
        }

        (Listing, Bytes) = (Convert.ToHexStringLower(digest.GetCurrentHash()), Objects.Sum(static one => one.Length));
        CheckLimits(job.BulkPut.IsAccelerated ? AcceleratedBulkPutBytesMax : BulkPutBytesMax);
    }

    /// <summary>In the order of their keys.</summary>
    public IReadOnlyList<BucketObject> Objects { get; }

    /// <summary>A digest of the objects' keys, lengths and versions.</summary>
    public string Listing { get; }

    public long Bytes { get; }

    public string ArnOf(int index) => $"arn:aws:s3:::{_input.S3Bucket}/{Objects[index].Key}";

    public BulkRecordReader Open(int index) => new(_bucket.Open(Objects[index]), _input);

    private void CheckLimits(long bytesMax)
    {
        if (Objects.Count > Limits.ImportFilesMax)
        {
            throw new BucketException(
                "S3ObjectsCountLimitExceeded",
                $"The input has more than {Limits.ImportFilesMax:N0} objects. Join them, or use a longer prefix.");
        }

        if (Objects.FirstOrDefault(static one => one.Length > BulkPutObjectBytesMax) is { } large)
        {
            throw new BucketException(
                "InputObjectTooLarge",
                $"{large.Key} is larger than {BulkPutObjectBytesMax >> 30} GB. Split it.");
        }

        if (Bytes > bytesMax)
        {
            throw new BucketException(
                "SizeLimitExceeded",
                $"The input is larger than {bytesMax >> 30} GB, the limit of its performance tier. Load it in parts.");
        }
    }
}
