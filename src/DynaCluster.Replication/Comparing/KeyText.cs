using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Numbers;
using DynaCluster.Model.Tables;

namespace DynaCluster.Replication.Comparing;

/// <summary>Formats storage keys as human-readable DynamoDB JSON.</summary>
internal static class KeyText
{
    /// <param name="key">The storage key without the table id.</param>
    public static string Of(TableSchema table, ReadOnlySpan<byte> key)
    {
        (byte[] partition, byte[] sort) = KeyCodec.Read(key);
        ArrayBufferWriter<byte> buffer = new();
        using (Utf8JsonWriter writer = new(buffer, new JsonWriterOptions
        {
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, // printed to a terminal, not into HTML
        }))
        {
            writer.WriteStartObject();
            Write(writer, table.PartitionKey, partition);
            if (table.SortKey is { } sortKey)
            {
                Write(writer, sortKey, sort);
            }

            writer.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    private static void Write(Utf8JsonWriter writer, KeyAttributeSchema attribute, ReadOnlySpan<byte> value)
    {
        writer.WriteStartObject(attribute.Name);
        writer.WritePropertyName(attribute.Type.Letters());
        if (attribute.Type == AttributeType.Binary)
        {
            writer.WriteBase64StringValue(value);
        }
        else if (attribute.Type == AttributeType.Number)
        {
            Span<byte> text = stackalloc byte[NumberCodec.TextLengthMax];
            writer.WriteStringValue(text[..NumberCodec.Format(value, text)]);
        }
        else
        {
            writer.WriteStringValue(value);
        }

        writer.WriteEndObject();
    }
}
