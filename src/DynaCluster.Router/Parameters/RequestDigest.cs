using System.Buffers.Binary;
using System.IO.Hashing;

namespace DynaCluster.Router.Parameters;

/// <summary>
/// A digest that detects whether a request is identical to an earlier one. It covers the request's content, not
/// anything derived from it, so all routers compute the same digest, even across versions.
/// </summary>
internal sealed class RequestDigest
{
    private readonly XxHash128 _hash = new();

    /// <summary>Adds a part with a length prefix, so that the boundaries between parts are unambiguous.</summary>
    public void Add(ReadOnlySpan<byte> part)
    {
        Span<byte> length = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(length, part.Length);
        _hash.Append(length);
        _hash.Append(part);
    }

    public byte[] Finish() => _hash.GetCurrentHash();
}
