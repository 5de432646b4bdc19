using Google.Protobuf;
using Grpc.Core;

namespace DynaCluster.Replication.Links;

/// <summary>
/// Compresses large messages between regions. Small messages are sent uncompressed, because starting compression costs
/// as much CPU as all the rest of their processing.
/// </summary>
internal static class MessageCompression
{
    /// <summary>Messages between regions are compressed from this size on.</summary>
    private const int RegionCompressedBytesMin = 16 * 1024;

    private static readonly WriteOptions s_uncompressed = new(WriteFlags.NoCompress);

    /// <summary>The write options for a message; null selects the channel's compression.</summary>
    public static WriteOptions? Of(IMessage message)
        => message.CalculateSize() < RegionCompressedBytesMin ? s_uncompressed : null;
}
