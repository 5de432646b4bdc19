using System.Net;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;
using DynaCluster.Archive.Stores;

namespace DynaCluster.Archive.S3;

/// <summary>The objects below a prefix of a bucket.</summary>
/// <param name="prefix">Empty, or ends with a slash.</param>
internal sealed class S3Store(S3Connection connection, BucketAccess bucket, string prefix) : IObjectStore
{
    public string Location { get; } = new S3Location(bucket.Name, prefix).ToString();

    public S3Downloads Downloads { get; } = new(connection, bucket, prefix);

    /// <summary>A success status alone does not count, because a proxy or a wrong endpoint may send one too.</summary>
    public async Task PutAsync(string key, ReadOnlyMemory<byte> content, CancellationToken token)
    {
#pragma warning disable CA5351 // S3's checksum against accidents, which buckets with Object Lock require
        string md5 = Convert.ToBase64String(MD5.HashData(content.Span));
#pragma warning restore CA5351
        PutObjectResponse response = await UploadAsync(key, content, md5, token);
        bool hasTag = !string.IsNullOrEmpty(response.ETag);
        if (hasTag && (S3Downloads.Md5Of(response.ETag, response.ServerSideEncryptionMethod) ?? md5) == md5)
        {
            return;
        }

        try
        {
            // Some stores send no ETag, or one that only looks like an MD5 digest.
            if (await GetAsync(key, 0, content.Length + 1, token) is not { } stored
                || !content.Span.SequenceEqual(stored))
            {
                throw new IOException($"The store accepted {Location}/{key}, but does not have it as it was sent. "
                    + "Check --s3-endpoint, and any proxy in front of the store.");
            }
        }
        catch (BucketException denied) when (denied.Code == BucketException.AccessDenied)
        {
            // Exports need no permission to read if the store has received Content-MD5 and has issued an ETag.
            if (!hasTag)
            {
                throw new BucketException(denied.Code, $"The store did not confirm {Location}/{key} with an ETag, and "
                    + "it cannot be read back. Check --s3-endpoint, or allow s3:GetObject.");
            }
        }
    }

    public async Task<byte[]?> GetAsync(string key, long offset, int length, CancellationToken token)
        => (await Downloads.ReadAsync(key, offset, length, token))?.Bytes;

    public Task<IReadOnlyList<string>> ListAsync(string directory, CancellationToken token)
        => ListAfterAsync(directory, "", token);

    public async Task<IReadOnlyList<string>> ListAfterAsync(string directory, string after, CancellationToken token)
    {
        string start = directory.Length == 0 ? "" : directory + "/";
        SortedSet<string> names = new(StringComparer.Ordinal);
        await foreach (BucketObject found in ListAsync(start, "/", after, token))
        {
            names.Add(found.Key[start.Length..]);
        }

        // This also drops the empty name: some tools create an object for each directory.
        return [.. names.Where(name => string.CompareOrdinal(name, after) > 0)];
    }

    public Task DeleteAsync(string key, CancellationToken token) => connection.CallAsync(
        $"delete {Location}/{key}",
        async (_, deadline) =>
        {
            try
            {
                return await connection.Client.DeleteObjectAsync(
                    new() { BucketName = bucket.Name, Key = prefix + key, ExpectedBucketOwner = bucket.Owner },
                    deadline);
            }
            catch (AmazonS3Exception missing)
                when (missing is { StatusCode: HttpStatusCode.NotFound, ErrorCode: not "NoSuchBucket" })
            {
                return null; // Google Cloud Storage reports a missing key
            }
        },
        token);

    /// <summary>Lists the keys that start with a text, page by page.</summary>
    /// <param name="delimiter">If set, keys are cut off after the next delimiter, and then have the length 0.</param>
    /// <param name="after">The store may skip the keys up to the start followed by this text.</param>
    public async IAsyncEnumerable<BucketObject> ListAsync(
        string start, string? delimiter, string after, [EnumeratorCancellation] CancellationToken token)
    {
        string? next = null;
        do
        {
            ListObjectsV2Request request = new()
            {
                BucketName = bucket.Name,
                Prefix = prefix + start,
                Delimiter = delimiter,
                ContinuationToken = next,
                StartAfter = next is null && after.Length > 0 ? prefix + start + after : null,
                ExpectedBucketOwner = bucket.Owner,
            };
            ListObjectsV2Response page = await connection.CallAsync(
                $"list {Location}/{start}",
                (_, deadline) => connection.Client.ListObjectsV2Async(request, deadline),
                token);
            foreach (S3Object one in (page.S3Objects ?? [])
                .Concat((page.CommonPrefixes ?? []).Select(static common => new S3Object { Key = common })))
            {
                yield return new BucketObject(
                    one.Key[prefix.Length..], one.Size ?? 0, S3Downloads.VersionOf(one.ETag, one.LastModified));
            }

            next = page.IsTruncated != true ? null
                : page.NextContinuationToken is { Length: > 0 } following && following != next ? following
                : throw new IOException($"The listing of {Location}/{start} is incomplete and cannot be continued.");
        }
        while (next is not null);
    }

    private Task<PutObjectResponse> UploadAsync(
        string key, ReadOnlyMemory<byte> content, string md5, CancellationToken token) => connection.CallAsync(
        $"write {Location}/{key}",
        async (allow, deadline) =>
        {
            allow(content.Length);
            using MemoryStream body = MemoryMarshal.TryGetArray(content, out ArraySegment<byte> bytes)
                ? new(bytes.Array ?? [], bytes.Offset, bytes.Count, writable: false)
                : new(content.ToArray());
            PutObjectRequest request = new()
            {
                BucketName = bucket.Name,
                Key = prefix + key,
                InputStream = body,
                MD5Digest = md5,
                ContentType = "application/octet-stream",
                UseChunkEncoding = false, // the signature then covers the SHA-256 of the whole content
                ExpectedBucketOwner = bucket.Owner,
                ServerSideEncryptionKeyManagementServiceKeyId = bucket.SseKmsKeyId,
                ServerSideEncryptionMethod = bucket.SseAlgorithm == "AES256" ? ServerSideEncryptionMethod.AES256
                    : (bucket.SseAlgorithm ?? bucket.SseKmsKeyId) is null ? null
                    : ServerSideEncryptionMethod.AWSKMS,
            };
            return await connection.Client.PutObjectAsync(request, deadline);
        },
        token);
}
