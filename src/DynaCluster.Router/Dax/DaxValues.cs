using System.Formats.Cbor;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Router.Messages;

namespace DynaCluster.Router.Dax;

/// <summary>
/// Converts attribute values between CBOR and the item encoding. Rules and error messages match
/// <see cref="Json.ItemJsonReader"/>, and the output must be discarded after an error.
/// </summary>
internal static class DaxValues
{
    private const CborTag StringSet = (CborTag)3321;
    private const CborTag NumberSet = (CborTag)3322;
    private const CborTag BinarySet = (CborTag)3323;

    /// <param name="depth">The lists and maps around the value, without the item itself.</param>
    /// <returns>The first error, after which the reader is not used any more.</returns>
    public static ApiError? Read(CborReader reader, ItemWriter target, int depth)
    {
        // One byte of CBOR can take nine here, and a name can be used for many items.
        if (depth == Limits.NestingDepthMax || target.Length > Limits.RequestBodyBytesMax)
        {
            return depth == Limits.NestingDepthMax ? ApiErrors.NestedTooDeep() : ApiErrors.ItemTooLarge();
        }

        switch (reader.PeekState())
        {
            case CborReaderState.TextString:
                target.String(reader.ReadUtf8().Span);
                return null;
            case CborReaderState.ByteString:
                target.Binary(reader.ReadDefiniteLengthByteString().Span);
                return null;
            case CborReaderState.Boolean:
                target.Bool(reader.ReadBoolean());
                return null;
            case CborReaderState.Null:
                reader.ReadNull();
                target.Null();
                return null;
            case CborReaderState.StartArray:
                return ReadList(reader, target, depth + 1);
            case CborReaderState.StartMap:
                return ReadMap(reader, target, depth + 1);
            case CborReaderState.Tag when reader.PeekTag() is StringSet or NumberSet or BinarySet:
                return ReadSet(reader, target);
            default:
                return ReadNumber(DaxNumbers.Read(reader), target);
        }
    }

    /// <inheritdoc cref="Read"/>
    public static ApiError? ReadMap(CborReader reader, ItemWriter target, int depth)
    {
        target.BeginMap();
        for (reader.ReadStartMap(); reader.HasNext();)
        {
            if ((ReadName(reader.ReadUtf8().Span, target) ?? Read(reader, target, depth)) is { } error)
            {
                return error;
            }
        }

        target.EndMap();
        return null;
    }

    public static ApiError? ReadName(ReadOnlySpan<byte> name, ItemWriter target)
    {
        if (name.Length is 0 or > Limits.AttributeNameBytesMax)
        {
            return name.IsEmpty ? ApiErrors.AttributeNameEmpty : ApiErrors.AttributeNameTooLong;
        }

        target.Name(name);
        return null;
    }

    public static ApiError? ReadNumber(string number, ItemWriter target, bool isMember = false)
    {
        ApiError? error = null;
        ItemMessageReader.ReadNumber(number, target, isMember, ref error);
        return error;
    }

    public static void Write(CborWriter writer, AttributeView value)
    {
        switch (value.Type)
        {
            case AttributeType.String or AttributeType.Number or AttributeType.Binary:
                WriteScalar(writer, value.Type, value.Bytes);
                break;
            case AttributeType.Bool:
                writer.WriteBoolean(value.Bool);
                break;
            case AttributeType.Null:
                writer.WriteNull();
                break;
            case AttributeType.List:
                writer.WriteStartArray(value.Count);
                foreach (AttributeView element in value.List)
                {
                    Write(writer, element);
                }

                writer.WriteEndArray();
                break;
            case AttributeType.Map:
                WriteMap(writer, value.Map, value.Count);
                break;
            default:
                WriteSet(writer, value.Set);
                break;
        }
    }

    /// <param name="count">Null for an indefinite length.</param>
    public static void WriteMap(CborWriter writer, MapView map, int? count)
    {
        writer.WriteStartMap(count);
        foreach (MapEntry entry in map)
        {
            writer.WriteUtf8(entry.Name);
            Write(writer, entry.Value);
        }

        writer.WriteEndMap();
    }

    private static ApiError? ReadList(CborReader reader, ItemWriter target, int depth)
    {
        target.BeginList();
        for (reader.ReadStartArray(); reader.HasNext();)
        {
            if (Read(reader, target, depth) is { } error)
            {
                return error;
            }
        }

        target.EndList();
        return null;
    }

    private static ApiError? ReadSet(CborReader reader, ItemWriter target)
    {
        CborTag tag = reader.ReadTag();
        target.BeginSet(tag == StringSet ? AttributeType.StringSet
            : tag == NumberSet ? AttributeType.NumberSet
            : AttributeType.BinarySet);
        List<ReadOnlyMemory<byte>> members = [];
        for (reader.ReadStartArray(); reader.HasNext();)
        {
            members.Add(tag == NumberSet ? default
                : tag == StringSet ? reader.ReadUtf8()
                : reader.ReadDefiniteLengthByteString());
            if (tag != NumberSet)
            {
                target.Member(members[^1].Span);
            }

            if ((members.Count > Limits.ItemBytesMax ? ApiErrors.ItemTooLarge()
                : tag == NumberSet ? ReadNumber(DaxNumbers.Read(reader), target, isMember: true)
                : null) is { } error)
            {
                return error;
            }
        }

        return (tag, members.Count, target.EndSet()) switch
        {
            (StringSet, 0, _) => ApiErrors.StringSetEmpty,
            (NumberSet, 0, _) => ApiErrors.NumberSetEmpty,
            (_, 0, _) => ApiErrors.BinarySetEmpty,
            (_, _, true) => null,
            (NumberSet, _, _) => ApiErrors.NumberSetDuplicates,
            (StringSet, _, _)
                => ApiErrors.StringSetDuplicates([.. members.Select(static one => Encoding.UTF8.GetString(one.Span))]),
            _ => ApiErrors.BinarySetDuplicates([.. members.Select(static one => Convert.ToBase64String(one.Span))]),
        };
    }

    private static void WriteSet(CborWriter writer, SetView set)
    {
        (CborTag tag, AttributeType type) = set.Type switch
        {
            AttributeType.StringSet => (StringSet, AttributeType.String),
            AttributeType.NumberSet => (NumberSet, AttributeType.Number),
            _ => (BinarySet, AttributeType.Binary),
        };
        writer.WriteTag(tag);
        writer.WriteStartArray(set.Count);
        foreach (ReadOnlySpan<byte> member in set)
        {
            WriteScalar(writer, type, member);
        }

        writer.WriteEndArray();
    }

    private static void WriteScalar(CborWriter writer, AttributeType type, ReadOnlySpan<byte> bytes)
    {
        if (type == AttributeType.String)
        {
            writer.WriteUtf8(bytes);
        }
        else if (type == AttributeType.Number)
        {
            DaxNumbers.Write(writer, bytes);
        }
        else
        {
            writer.WriteByteString(bytes);
        }
    }
}
