namespace DynaCluster.Archive.Stores;

/// <summary>Reads objects that others may overwrite, so every result names the version that it belongs to. All methods
/// throw <see cref="IOException"/>; see <see cref="BucketException"/>.</summary>
public interface IBucketReader
{
    /// <summary>Lists the objects whose keys start with a prefix, in ordinal order, up to a number.</summary>
    Task<IReadOnlyList<BucketObject>> ListAsync(string prefix, int countMax, CancellationToken token);

    /// <returns>Null if the object does not exist.</returns>
    Task<ObjectRange?> ReadAsync(string key, long offset, int length, CancellationToken token);

    /// <returns>Null if the store has no checksum of the object that can be verified.</returns>
    Task<ObjectChecksum?> FindChecksumAsync(string key, CancellationToken token);
}

/// <param name="Version">An ETag or a time of modification; empty if the store has neither.</param>
public sealed record BucketObject(string Key, long Length, string Version);

/// <param name="ObjectLength">The length of the whole object; null if the store does not state it.</param>
public sealed record ObjectRange(byte[] Bytes, long? ObjectLength, string Version);

/// <param name="Value">In Base64.</param>
public sealed record ObjectChecksum(ChecksumKind Kind, string Value, string Version)
{
    /// <summary>Set if the value is the checksum of the checksums of a multipart upload's parts. It finds the length
    /// of a part by its number from 1, and returns null if the store does not state it.</summary>
    public Func<int, CancellationToken, Task<long?>>? FindPartLength { get; init; }
}

public enum ChecksumKind
{
    /// <summary>An ETag that looks like an MD5 digest. In some stores it is not one.</summary>
    ETag,
    Sha1,
    Sha256,
    Crc32,
    Crc32C,
    Crc64Nvme,
}
