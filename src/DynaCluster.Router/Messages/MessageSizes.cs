using System.Collections.Concurrent;
using DynaCluster.Model.Items;
using DynaCluster.Protocol.Api;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace DynaCluster.Router.Messages;

/// <summary>Estimates the memory of protobuf messages before they are built. A value of two bytes takes forty times
/// as much as an object.</summary>
internal static class MessageSizes
{
    /// <summary>A structure in a list, with what its validation makes of it. An error may quote them all.</summary>
    public const int ElementBytes = 1024;

    private const int ObjectBytes = 96;
    private const int MapBytes = 192;
    private const int DepthMax = 100; // that of the protobuf parser

    /// <summary>A text is also sent, and takes two bytes for each character.</summary>
    private const int TextFactor = 3;

    private static readonly ConcurrentDictionary<MessageDescriptor, int> s_emptyBytes = new();

    /// <param name="items">Encoded values, one after the other.</param>
    public static long OfItems(ReadOnlySpan<byte> items)
    {
        long bytes = (long)TextFactor * items.Length;
        for (int length; !items.IsEmpty; items = items[length..])
        {
            length = ItemFormat.ValueLength(items);
            bytes += ObjectsOf(new AttributeView(items[..length]));
        }

        return bytes;
    }

    /// <summary>The objects that parsing a message would make, without their texts. Of a malformed message, it counts
    /// what precedes the fault.</summary>
    /// <param name="bytesMax">Counting stops beyond this.</param>
    public static long OfWire(CodedInputStream input, MessageDescriptor type, long bytesMax)
    {
        long left = bytesMax;
        try
        {
            Count(input, type, end: long.MaxValue, depth: 0, ref left);
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or InvalidDataException)
        {
            // The parser stops at the same place, and reports it.
        }

        return bytesMax - left;
    }

    private static void Count(CodedInputStream input, MessageDescriptor type, long end, int depth, ref long left)
    {
        left -= s_emptyBytes.GetOrAdd(type, static one => ObjectBytes + one.Fields.InDeclarationOrder().Sum(
            static field => field.IsMap ? MapBytes : field.IsRepeated ? ObjectBytes / 2 : 0));
        while (left >= 0 && input.Position < end && input.ReadTag() is var tag and not 0)
        {
            FieldDescriptor? field = type.FindFieldByNumber(WireFormat.GetTagFieldNumber(tag));
            WireFormat.WireType wire = WireFormat.GetTagWireType(tag);
            if (wire == WireFormat.WireType.LengthDelimited && field is { FieldType: FieldType.Message }
                && depth <= DepthMax)
            {
                left -= field.IsMap ? MapBytes
                    : field.IsRepeated && field.MessageType != AttributeValue.Descriptor ? ElementBytes
                    : 0;
                int length = input.ReadLength();
                Count(input, field.MessageType, input.Position + length, depth + 1, ref left);
            }
            else
            {
                long begun = input.Position;
                input.SkipLastField();
                left -= field is null ? 4 * ObjectBytes // an unknown field is kept in lists of its own
                    : field.IsRepeated ? ObjectBytes
                    : 0;
                left -= wire == WireFormat.WireType.StartGroup ? 2 * ObjectBytes * (input.Position - begun) : 0;
            }
        }
    }

    private static long ObjectsOf(AttributeView value)
    {
        long bytes = ObjectBytes;
        switch (value.Type)
        {
            case AttributeType.Map:
                foreach (MapEntry entry in value.Map)
                {
                    bytes += (2 * ObjectBytes) + ObjectsOf(entry.Value);
                }

                return bytes + MapBytes;
            case AttributeType.List:
                foreach (AttributeView element in value.List)
                {
                    bytes += ObjectsOf(element);
                }

                return bytes + ObjectBytes;
            case AttributeType.StringSet or AttributeType.NumberSet or AttributeType.BinarySet:
                return bytes + ((long)ObjectBytes * value.Set.Count);
            default:
                return bytes;
        }
    }
}
