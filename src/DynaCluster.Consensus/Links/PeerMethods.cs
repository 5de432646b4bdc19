using System.Buffers;
using System.Globalization;
using System.Numerics;
using DynaCluster.Model;
using Grpc.Core;

namespace DynaCluster.Consensus.Links;

/// <summary>
/// The gRPC method of raft.proto, with handwritten serialization that produces the same bytes as generated code.
/// Generated code would allocate an array for each message, and most messages are large.
/// </summary>
internal static class PeerMethods
{
    public const string Service = "dynacluster.v1.Peers";

    /// <summary>The header that carries the caller's node id in the request and the callee's in the response.</summary>
    public const string NodeHeader = "dyna-node";

    /// <summary>The header that carries the caller's cluster id.</summary>
    public const string ClusterHeader = "dyna-cluster";

    /// <summary>The response header with the version of direct links that the callee accepts, or 0.</summary>
    public const string DirectLinkHeader = "dyna-link";

    /// <summary>Largest message: the largest frame, and its tag and length.</summary>
    public const int MessageBytesMax = Limits.FrameBytesMax + TagBytesMax;

    private const int TagBytesMax = 6;
    private const byte FramesTag = (1 << 3) | 2; // field 1, length-delimited

    /// <summary>The headers with which a node opens a stream.</summary>
    public static Metadata HeadersOf(Guid cluster, ulong node) => new()
    {
        { NodeHeader, node.ToString(CultureInfo.InvariantCulture) },
        { ClusterHeader, cluster.ToString() },
    };

    /// <param name="retained">Counts the received batches for as long as they are in use.</param>
    public static Method<FrameBatch, FrameBatch> Exchange(RetainedBytes? retained)
    {
        Marshaller<FrameBatch> marshaller = Marshallers.Create(Serialize, context => Deserialize(context, retained));
        return new Method<FrameBatch, FrameBatch>(
            MethodType.DuplexStreaming, Service, nameof(Exchange), marshaller, marshaller);
    }

    private static void Serialize(FrameBatch batch, SerializationContext context)
    {
        int head = 1 + LengthBytes(batch.Length);
        context.SetPayloadLength(head + batch.Length);
        IBufferWriter<byte> writer = context.GetBufferWriter();
        Span<byte> span = writer.GetSpan(head);
        span[0] = FramesTag;
        uint length = (uint)batch.Length;
        for (int i = 1; i < head; i++)
        {
            span[i] = (byte)((length & 0x7f) | (i + 1 < head ? 0x80u : 0));
            length >>= 7;
        }

        writer.Advance(head);
        writer.Write(batch.Memory.Span);
        context.Complete();
    }

    private static FrameBatch Deserialize(DeserializationContext context, RetainedBytes? retained)
    {
        SequenceReader<byte> reader = new(context.PayloadAsReadOnlySequence());
        if (!reader.TryRead(out byte tag) || tag != FramesTag || ReadLength(ref reader) != reader.Remaining)
        {
            throw FrameException.Damaged("its gRPC message has an unexpected layout");
        }

        int length = (int)reader.Remaining;
        FrameBatch batch = new(length, retained);
        reader.TryCopyTo(batch.Add(length));
        return batch;
    }

    private static int LengthBytes(int length) => (BitOperations.Log2((uint)length | 1) / 7) + 1;

    private static long ReadLength(ref SequenceReader<byte> reader)
    {
        long length = 0;
        for (int shift = 0; shift < 35 && reader.TryRead(out byte part); shift += 7)
        {
            length |= (long)(part & 0x7f) << shift;
            if (part < 0x80)
            {
                return length;
            }
        }

        return -1;
    }
}
