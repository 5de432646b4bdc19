using System.Buffers.Binary;
using System.Security.Cryptography;
using DynaCluster.Archive.Stores;

namespace DynaCluster.Archive.Buckets;

/// <summary>Computes one of S3's checksums. The AWS SDK needs a native library for two of the three CRCs, which differ
/// only in their polynomials.</summary>
internal sealed class ObjectHasher : IDisposable
{
    private readonly IncrementalHash? _hash;
    private readonly ulong[] _table = new ulong[256];
    private readonly ulong _mask;
    private ulong _crc;

    public ObjectHasher(ChecksumKind kind)
    {
        _hash = kind switch
        {
            ChecksumKind.ETag => IncrementalHash.CreateHash(HashAlgorithmName.MD5),
            ChecksumKind.Sha1 => IncrementalHash.CreateHash(HashAlgorithmName.SHA1),
            ChecksumKind.Sha256 => IncrementalHash.CreateHash(HashAlgorithmName.SHA256),
            _ => null,
        };
        ulong polynomial = kind == ChecksumKind.Crc32 ? 0xEDB88320 // all three are reflected
            : kind == ChecksumKind.Crc32C ? 0x82F63B78
            : 0x9A6C9329AC4BC9B5;
        _crc = _mask = kind == ChecksumKind.Crc64Nvme ? ulong.MaxValue : uint.MaxValue;
        for (uint value = 0; _hash is null && value < _table.Length; value++)
        {
            _table[value] = value;
            for (int bit = 0; bit < 8; bit++)
            {
                _table[value] = (_table[value] >> 1) ^ ((_table[value] & 1) * polynomial);
            }
        }
    }

    public void Append(ReadOnlySpan<byte> bytes)
    {
        _hash?.AppendData(bytes);
        ulong crc = _crc;
        foreach (byte next in _hash is null ? bytes : [])
        {
            crc = _table[(crc ^ next) & 0xFF] ^ (crc >> 8);
        }

        _crc = crc;
    }

    public string ToBase64()
    {
        byte[] crc = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(crc, _crc ^ _mask);
        return Convert.ToBase64String(_hash?.GetCurrentHash() ?? (_mask == uint.MaxValue ? crc[sizeof(uint)..] : crc));
    }

    public void Dispose() => _hash?.Dispose();
}
