using System.Net;
using System.Net.Http.Headers;
using Amazon.S3;
using Amazon.S3.Model;
using DynaCluster.Archive.Stores;

namespace DynaCluster.Archive.S3;

/// <summary>Downloads ranges of the objects below a prefix, and checks that each response is the requested range.
/// </summary>
internal sealed class S3Downloads(S3Connection connection, BucketAccess bucket, string prefix)
{
    private const int ReadBytes = 64 * 1024;
    private const int AttemptsMax = 5;

    private readonly string _location = new S3Location(bucket.Name, prefix).ToString();

    /// <summary>A proxy that compresses responses marks their ETags as weak.</summary>
    public static string VersionOf(string? tag, DateTime? modified) => string.IsNullOrEmpty(tag)
        ? $"{modified?.ToUniversalTime():s}"
        : tag[(tag.StartsWith("W/", StringComparison.Ordinal) ? 2 : 0)..].Trim('"');

    /// <returns>The ETag in Base64, if it may be the object's MD5 digest.</returns>
    public static string? Md5Of(string? tag, ServerSideEncryptionMethod? encryption)
        => VersionOf(tag, null) is { Length: 32 } hex && hex.All(char.IsAsciiHexDigit)
            && encryption?.Value.StartsWith("aws:", StringComparison.Ordinal) != true
            ? Convert.ToBase64String(Convert.FromHexString(hex))
            : null;

    /// <summary>The SDK retries a request until it has the headers. A body that breaks off is retried here.</summary>
    /// <returns>Null if the object does not exist.</returns>
    public async Task<ObjectRange?> ReadAsync(string key, long offset, int length, CancellationToken token)
    {
        for (int attempt = 1; ; attempt++)
        {
            bool hasResponded = false;
            try
            {
                return await ReadOnceAsync(key, offset, length, () => hasResponded = true, token);
            }
            catch (IOException) when (hasResponded && attempt < AttemptsMax)
            {
                // The next attempt uses another connection.
            }
        }
    }

    public async Task<ObjectChecksum?> FindChecksumAsync(string key, CancellationToken token)
    {
        if (await HeadAsync(key, part: null, token) is not { } head)
        {
            return null;
        }

        (ChecksumKind Kind, string? Value)[] stated =
        [
            (ChecksumKind.Sha256, head.ChecksumSHA256), (ChecksumKind.Sha1, head.ChecksumSHA1),
            (ChecksumKind.Crc64Nvme, head.ChecksumCRC64NVME), (ChecksumKind.Crc32C, head.ChecksumCRC32C),
            (ChecksumKind.Crc32, head.ChecksumCRC32),
            (ChecksumKind.ETag, Md5Of(head.ETag, head.ServerSideEncryptionMethod)),
        ];
        if (Array.Find(stated, static one => one.Value?.Length > 0) is not (var kind, { } value))
        {
            return null;
        }

        ObjectChecksum checksum = new(kind, value.Split('-')[0], VersionOf(head.ETag, head.LastModified));
        bool isOfParts = kind != ChecksumKind.ETag
            && (head.ChecksumType == ChecksumType.COMPOSITE || value.Contains('-'));
        return !isOfParts ? checksum : checksum with
        {
            FindPartLength = async (part, cancel)
                => await HeadAsync(key, part, cancel) is { ContentLength: > 0 } found && part <= found.PartsCount
                    && (found.PartsCount == 1 || found.ContentLength < head.ContentLength)
                    ? found.ContentLength
                    : null,
        };
    }

    private static async Task<ObjectRange> ReadBodyAsync(
        GetObjectResponse response, long offset, int length, CancellationToken token)
    {
        bool isPart = response.HttpStatusCode == HttpStatusCode.PartialContent;
        _ = ContentRangeHeaderValue.TryParse(response.ContentRange, out ContentRangeHeaderValue? range);
        if (offset != (isPart ? range?.From ?? offset : 0))
        {
            throw new IOException("The store ignored the requested byte range.");
        }

        using MemoryStream content = new((int)Math.Clamp(response.ContentLength, 0, length));
        Memory<byte> buffer = new byte[Math.Min(ReadBytes, content.Capacity > 0 ? content.Capacity : length)];
        while (content.Length < length && await response.ResponseStream.ReadAsync(
            buffer[..(int)Math.Min(buffer.Length, length - content.Length)], token) is > 0 and int read)
        {
            content.Write(buffer.Span[..read]);
        }

        long? total = isPart ? range?.Length : response.ContentLength > 0 ? response.ContentLength : null;
        return total is { } known && content.Length != Math.Clamp(known - offset, 0, length)
            ? throw new IOException($"The download ended after {content.Length} bytes.")
            : new ObjectRange(
                content.Length == content.Capacity ? content.GetBuffer() : content.ToArray(),
                total,
                VersionOf(response.ETag, response.LastModified));
    }

    private Task<GetObjectMetadataResponse?> HeadAsync(string key, int? part, CancellationToken token)
        => connection.CallAsync<GetObjectMetadataResponse?>(
            $"read {_location}/{key}",
            async (_, deadline) =>
            {
                GetObjectMetadataRequest request = new()
                {
                    BucketName = bucket.Name,
                    Key = prefix + key,
                    PartNumber = part,
                    ChecksumMode = ChecksumMode.ENABLED,
                    ExpectedBucketOwner = bucket.Owner,
                };
                try
                {
                    return await connection.Client.GetObjectMetadataAsync(request, deadline);
                }
                catch (AmazonS3Exception rejected) when (rejected.StatusCode is < HttpStatusCode.RequestTimeout
                    or HttpStatusCode.NotImplemented or HttpStatusCode.RequestedRangeNotSatisfiable)
                {
                    return null; // if the object cannot be read either, its download reports why
                }
            },
            token);

    private Task<ObjectRange?> ReadOnceAsync(
        string key, long offset, int length, Action responded, CancellationToken token) => connection.CallAsync(
        $"read {_location}/{key}",
        async (allow, deadline) =>
        {
            GetObjectRequest request = new()
            {
                BucketName = bucket.Name,
                Key = prefix + key,
                ByteRange = new ByteRange(offset, offset + Math.Max(1, length) - 1),
                ExpectedBucketOwner = bucket.Owner,
            };
            try
            {
                using GetObjectResponse response = await connection.Client.GetObjectAsync(request, deadline);
                responded();
                allow(response.ContentLength > 0 ? response.ContentLength : length);
                return await ReadBodyAsync(response, offset, length, deadline);
            }
            catch (AmazonS3Exception missing) when (missing.ErrorCode == "NoSuchKey")
            {
                return null;
            }
            catch (AmazonS3Exception past) when (past.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable)
            {
                return new ObjectRange([], null, "");
            }
        },
        token);
}
