using System.Text.Json;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Client.Objects;

/// <summary>Writes attributes as the JSON that System.Text.Json expects when it deserializes an object.</summary>
internal static class JsonItemWriter
{
    public static void WriteMap(Utf8JsonWriter json, AttributeMap map)
    {
        json.WriteStartObject();

        // What tells the serializer of a derived type ($type) has to stand first.
        foreach ((string name, AttributeValue value) in map.Values
            .OrderByDescending(static one => one.Key is ['$', ..]))
        {
            json.WritePropertyName(name);
            Write(json, value);
        }

        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, AttributeValue value)
    {
        switch (value.ValueCase)
        {
            case AttributeValue.ValueOneofCase.S:
                json.WriteStringValue(value.S);
                break;
            case AttributeValue.ValueOneofCase.N:
                json.WriteRawValue(value.N);
                break;
            case AttributeValue.ValueOneofCase.B:
                json.WriteBase64StringValue(value.B.Span);
                break;
            case AttributeValue.ValueOneofCase.Bool:
                json.WriteBooleanValue(value.Bool);
                break;
            case AttributeValue.ValueOneofCase.L:
                WriteAll(json, value.L.Values, Write);
                break;
            case AttributeValue.ValueOneofCase.M:
                WriteMap(json, value.M);
                break;
            case AttributeValue.ValueOneofCase.Ss:
                WriteAll(json, value.Ss.Values, static (to, one) => to.WriteStringValue(one));
                break;
            case AttributeValue.ValueOneofCase.Ns:
                WriteAll(json, value.Ns.Values, static (to, one) => to.WriteRawValue(one));
                break;
            case AttributeValue.ValueOneofCase.Bs:
                WriteAll(json, value.Bs.Values, static (to, one) => to.WriteBase64StringValue(one.Span));
                break;
            default:
                json.WriteNullValue();
                break;
        }
    }

    private static void WriteAll<T>(Utf8JsonWriter json, IEnumerable<T> values, Action<Utf8JsonWriter, T> write)
    {
        json.WriteStartArray();
        foreach (T value in values)
        {
            write(json, value);
        }

        json.WriteEndArray();
    }
}
