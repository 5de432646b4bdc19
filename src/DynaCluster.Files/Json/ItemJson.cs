using System.Buffers;
using System.Text;
using System.Text.Json;
using DynaCluster.Protocol.Api;
using ValueCase = DynaCluster.Protocol.Api.AttributeValue.ValueOneofCase;

namespace DynaCluster.Files.Json;

/// <summary>How attribute values are represented in JSON.</summary>
public enum JsonStyle
{
    /// <summary>Sets as lists, binary values as Base64: their types are lost.</summary>
    Plain,

    /// <summary>The same with the marks that <see cref="TypedJson"/> reads.</summary>
    Marked,

    /// <summary>DynamoDB's.</summary>
    Typed,
}

/// <summary>Writes items as JSON, with attributes sorted by name and numbers at full precision.</summary>
public static class ItemJson
{
    public static string Of(AttributeMap item, JsonStyle style = JsonStyle.Plain)
        => TextOf(json => Write(item, style, json));

    public static string Of(AttributeValue value, JsonStyle style = JsonStyle.Plain)
        => TextOf(json => Write(value, style, json));

    private static string TextOf(Action<Utf8JsonWriter> write)
    {
        ArrayBufferWriter<byte> text = new();
        using (Utf8JsonWriter json = new(text, TypedJson.Writing))
        {
            write(json);
        }

        return Encoding.UTF8.GetString(text.WrittenSpan);
    }

    public static void Write(AttributeMap item, JsonStyle style, Utf8JsonWriter json)
    {
        json.WriteStartObject();
        foreach ((string name, AttributeValue member) in item.Values.OrderBy(
            static one => one.Key, StringComparer.Ordinal))
        {
            json.WritePropertyName(name);
            Write(member, style, json);
        }

        json.WriteEndObject();
    }

    /// <summary>DynamoDB's name of its type.</summary>
    internal static string TypeOf(AttributeValue value) => value.ValueCase.ToString().ToUpperInvariant();

    /// <summary>Whether plain JSON would lose a type in it.</summary>
    internal static bool NeedsMarks(AttributeValue value)
        => IsBeyondJson(value) || (value.M?.Values.Values ?? value.L?.Values)?.Any(NeedsMarks) == true;

    private static bool IsBeyondJson(AttributeValue value)
        => value.ValueCase is ValueCase.B or ValueCase.Ss or ValueCase.Ns or ValueCase.Bs;

    private static void Write(AttributeValue value, JsonStyle style, Utf8JsonWriter json)
    {
        if (style == JsonStyle.Typed || (style == JsonStyle.Marked
            && (IsBeyondJson(value) || (value.M?.Values is { Count: 1 } map && TypedJson.IsMark(map.Keys.First())))))
        {
            json.WriteStartObject();
            json.WritePropertyName(style == JsonStyle.Typed ? TypeOf(value) : "$" + TypeOf(value));
            WriteContent(value, style, json);
            json.WriteEndObject();
        }
        else
        {
            WriteContent(value, style, json);
        }
    }

    private static void WriteContent(AttributeValue value, JsonStyle style, Utf8JsonWriter json)
    {
        switch (value.ValueCase)
        {
            case ValueCase.N when style != JsonStyle.Typed:
                json.WriteRawValue(value.N);
                break;
            case ValueCase.S or ValueCase.N:
                json.WriteStringValue(value.HasS ? value.S : value.N);
                break;
            case ValueCase.B:
                json.WriteBase64StringValue(value.B.Span);
                break;
            case ValueCase.Null or ValueCase.None when style != JsonStyle.Typed:
                json.WriteNullValue();
                break;
            case ValueCase.Bool or ValueCase.Null:
                json.WriteBooleanValue(value.Bool || value.Null);
                break;
            case ValueCase.M:
                Write(value.M, style, json);
                break;
            default:
                json.WriteStartArray();
                Action<AttributeValue, JsonStyle, Utf8JsonWriter> write = value.L is null ? WriteContent : Write;
                foreach (AttributeValue member in MembersOf(value))
                {
                    write(member, style, json);
                }

                json.WriteEndArray();
                break;
        }
    }

    private static IEnumerable<AttributeValue> MembersOf(AttributeValue value) => value.ValueCase switch
    {
        ValueCase.Ss => value.Ss.Values.Select(static one => new AttributeValue { S = one }),
        ValueCase.Ns => value.Ns.Values.Select(static one => new AttributeValue { N = one }),
        ValueCase.Bs => value.Bs.Values.Select(static one => new AttributeValue { B = one }),
        _ => value.L.Values,
    };
}
