using System.Buffers;
using System.IO.Hashing;
using System.Text;
using System.Text.Json;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Items;
using DynaCluster.Model.Numbers;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Kinesis;

/// <summary>Writes changes in the format that DynamoDB sends to Kinesis.</summary>
internal sealed class KinesisJson(KinesisFeed feed, string region)
{
    private static readonly JsonWriterOptions s_options =
        new() { Encoder = new MinimalJsonEncoder(), SkipValidation = true };

    private readonly ArrayBufferWriter<byte> _buffer = new();

    /// <summary>A change always gets the same event id, and an item the same partition key.</summary>
    public KinesisRecord Write(ChangeRecord change)
    {
        byte[] keys = KeysOf(change.Keyed);
        string partitionKey = Convert.ToHexString(XxHash128.Hash(keys));
        _buffer.ResetWrittenCount();
        using Utf8JsonWriter json = new(_buffer, s_options);
        json.WriteStartObject();
        json.WriteString("awsRegion"u8, region);
        json.WriteString("eventID"u8, new Guid(XxHash128.Hash(Encoding.UTF8.GetBytes(
            $"{region}/{feed.Table}/{partitionKey}/{change.Stamp.Time}/{change.Stamp.Region}"))));
        json.WriteString("eventName"u8, change.EventName);
        json.WritePropertyName("userIdentity"u8);
        json.WriteRawValue((change.Flags & ChangeFlags.Expired) == 0
            ? "null"u8
            : """{"principalId":"dynamodb.amazonaws.com","type":"Service"}"""u8);
        json.WriteString("recordFormat"u8, "application/json"u8);
        json.WriteString("tableName"u8, feed.TableName);
        json.WriteStartObject("dynamodb"u8);
        long microseconds = HybridTime.Microseconds(change.Stamp.Time);
        json.WriteNumber("ApproximateCreationDateTime"u8, feed.Microseconds ? microseconds : microseconds / 1000);
        int size = WriteImage(json, "Keys"u8, new MapView(keys)) + WriteImage(json, "NewImage"u8, change.NewImage)
            + WriteImage(json, "OldImage"u8, change.OldImage);
        json.WriteNumber("SizeBytes"u8, size);
        if (feed.Microseconds)
        {
            json.WriteString("ApproximateCreationDateTimePrecision"u8, "MICROSECOND"u8);
        }

        json.WriteEndObject();
        json.WriteString("eventSource"u8, "aws:dynamodb"u8);
        json.WriteEndObject();
        json.Flush();
        return new KinesisRecord(partitionKey, _buffer.WrittenSpan.ToArray());
    }

    /// <returns>The image's size as DynamoDB counts it.</returns>
    private static int WriteImage(Utf8JsonWriter json, ReadOnlySpan<byte> name, MapView image)
    {
        if (!image.Encoded.IsEmpty)
        {
            json.WritePropertyName(name);
            WriteMap(json, image);
        }

        return ItemSize.OfItem(image);
    }

    private static void WriteMap(Utf8JsonWriter json, MapView map)
    {
        json.WriteStartObject();
        foreach (MapEntry entry in map)
        {
            json.WritePropertyName(entry.Name);
            WriteValue(json, entry.Value);
        }

        json.WriteEndObject();
    }

    private static void WriteValue(Utf8JsonWriter json, AttributeView value)
    {
        json.WriteStartObject();
        json.WritePropertyName(value.Type.Letters());
        switch (value.Type)
        {
            case AttributeType.String or AttributeType.Number or AttributeType.Binary:
                WriteScalar(json, value.Type, value.Bytes);
                break;
            case AttributeType.Bool or AttributeType.Null:
                json.WriteBooleanValue(value.Type == AttributeType.Null || value.Bool);
                break;
            case AttributeType.Map:
                WriteMap(json, value.Map);
                break;
            case AttributeType.List:
                json.WriteStartArray();
                foreach (AttributeView element in value.List)
                {
                    WriteValue(json, element);
                }

                json.WriteEndArray();
                break;
            default:
                json.WriteStartArray();
                foreach (ReadOnlySpan<byte> member in value.Set)
                {
                    WriteScalar(json, value.Type, member);
                }

                json.WriteEndArray();
                break;
        }

        json.WriteEndObject();
    }

    private static void WriteScalar(Utf8JsonWriter json, AttributeType type, ReadOnlySpan<byte> value)
    {
        if (type is AttributeType.String or AttributeType.StringSet)
        {
            json.WriteStringValue(value);
        }
        else if (type is AttributeType.Number or AttributeType.NumberSet)
        {
            Span<byte> text = stackalloc byte[NumberCodec.TextLengthMax];
            json.WriteStringValue(text[..NumberCodec.Format(value, text)]);
        }
        else
        {
            // DynamoDB encodes binary values twice for Kinesis, and consumers rely on it.
            json.WriteBase64StringValue(Encoding.ASCII.GetBytes(Convert.ToBase64String(value)));
        }
    }

    private byte[] KeysOf(MapView item)
    {
        using ItemWriter writer = new();
        writer.BeginMap();
        foreach (MapEntry entry in item)
        {
            if (feed.KeyNames.Contains(Encoding.UTF8.GetString(entry.Name)))
            {
                writer.Entry(entry);
            }
        }

        writer.EndMap();
        return writer.ToArray();
    }
}
