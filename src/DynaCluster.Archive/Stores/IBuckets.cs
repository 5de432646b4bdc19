namespace DynaCluster.Archive.Stores;

/// <summary>The buckets that exports write and imports read: the subdirectories of a directory, or the buckets of one
/// S3 endpoint. No request chooses an endpoint. Thread-safe.</summary>
public interface IBuckets
{
    /// <summary>The buckets are directories, which other nodes may not see.</summary>
    bool IsLocal { get; }

    /// <summary>Returns a store whose keys are the bucket's keys. It does not check that the bucket exists. The store
    /// throws <see cref="BucketException"/> if the bucket does not exist, if access is denied, and for every key that
    /// leads into the archive or the node's own files.</summary>
    IObjectStore Open(BucketAccess bucket);

    /// <summary>Opens a bucket for an import, with the same restrictions.</summary>
    IBucketReader OpenReader(BucketAccess bucket);
}

/// <summary>A bucket, with the settings of a request that apply to S3 only.</summary>
public sealed record BucketAccess(string Name)
{
    /// <summary>The account that must own the bucket.</summary>
    public string? Owner { get; init; }

    /// <summary>AES256 or KMS, for the objects that are written.</summary>
    public string? SseAlgorithm { get; init; }

    public string? SseKmsKeyId { get; init; }
}

/// <summary>A failure of a bucket that a retry will not help with.</summary>
/// <param name="code">DynamoDB's FailureCode, such as S3NoSuchBucket.</param>
public sealed class BucketException(string code, string message) : IOException(message)
{
    public const string AccessDenied = "S3AccessDenied";

    public string Code => code;
}
