using System.Buffers.Binary;

namespace DynaCluster.Consensus.Links;

/// <summary>
/// What each end of a direct link sends first, after the preface and the TLS handshake: cluster id (16 bytes, big
/// endian), node u64, run u64 (both little endian).
/// </summary>
internal readonly record struct LinkGreeting(Guid Cluster, ulong Node, ulong Run)
{
    private const int NodeOffset = 16;
    private const int RunOffset = 24;
    private const int EncodedBytes = 32;

    /// <summary>The caller's first bytes. They are as long as the preface of HTTP/2 and end a line, so a node that
    /// accepts only gRPC closes the connection at once.</summary>
    public static ReadOnlySpan<byte> Preface(bool isEncrypted)
        => isEncrypted ? "DYNACLUSTER LINK 1 TLS\r\n"u8 : "DYNACLUSTER LINK 1 TCP\r\n"u8;

    public static async Task<LinkGreeting> ReadAsync(Stream stream, CancellationToken token)
    {
        byte[] bytes = new byte[EncodedBytes];
        await stream.ReadExactlyAsync(bytes, token);
        return new LinkGreeting(
            new Guid(bytes.AsSpan(0, NodeOffset), bigEndian: true),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(NodeOffset)),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(RunOffset)));
    }

    public ValueTask WriteAsync(Stream stream, CancellationToken token)
    {
        byte[] bytes = new byte[EncodedBytes];
        Cluster.TryWriteBytes(bytes, bigEndian: true, out _);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(NodeOffset), Node);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(RunOffset), Run);
        return stream.WriteAsync(bytes, token);
    }
}
