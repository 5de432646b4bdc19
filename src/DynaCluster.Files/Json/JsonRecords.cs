using System.Buffers;
using System.Text;
using System.Text.Json;

namespace DynaCluster.Files.Json;

/// <summary>
/// Interprets one JSON object of a file. Its partition key attribute shows whether it is an item in DynamoDB JSON or in
/// plain JSON. An object without the key wraps an item, as export lines and batch requests do.
/// </summary>
/// <param name="formatName">Names the file's format in messages about typed items.</param>
internal sealed class JsonRecords(ReadOptions options, string formatName = "DynamoDB JSON") : IDisposable
{
    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly Utf8JsonWriter _typed = new(Stream.Null, TypedJson.Writing);

    private readonly byte[] _key = Encoding.UTF8.GetBytes(
        options.Renames.FirstOrDefault(one => one.Value == options.Keys[0]).Key ?? options.Keys[0]);

    private bool _hadTyped;

    /// <param name="record">A well-formed object.</param>
    /// <returns>Null: it has no key, and wraps nothing.</returns>
    /// <exception cref="InputException">The whole file is of a kind that is not taken.</exception>
    public Row? Read(ReadOnlySpan<byte> record, long line, bool deletes = false)
    {
        Utf8JsonReader json = new(record, TypedJson.Reading);
        (Range Place, bool Deletes)? wrapped = null;
        int members = 0;
        long? writtenAt = null;
        for (json.Read(); json.Read() && json.TokenType == JsonTokenType.PropertyName; members++)
        {
            if (json.ValueTextEquals(_key) && IsTypedKey(json) is { } isTyped)
            {
                return ItemOf(record, line, isTyped) with { Deletes = deletes };
            }

            bool isKeys = json.ValueTextEquals("Keys"u8);
            bool puts = json.ValueTextEquals("Item"u8) || json.ValueTextEquals("PutRequest"u8)
                || json.ValueTextEquals("NewImage"u8);
            bool goes = isKeys || json.ValueTextEquals("DeleteRequest"u8) || (deletes && json.ValueTextEquals("Key"u8));
            writtenAt = json.ValueTextEquals("Metadata"u8) ? TimestampOf(json) : writtenAt;
            json.Read();
            int start = (int)json.TokenStartIndex;
            json.Skip();
            if (json.TokenType == JsonTokenType.EndObject && (puts || (goes && wrapped is null)))
            {
                wrapped = (start..(int)json.BytesConsumed, goes);
                members += isKeys ? 1 : 0; // keys alone are no order to delete
            }
        }

        if (wrapped is not var (place, isDelete) || (members > 1 && writtenAt is null))
        {
            return null;
        }

        if (writtenAt is not null)
        {
            options.CheckAcceptsChanges();
        }

        return (Read(record[place], line, isDelete) ?? WithoutKey(record[place], line)) with { WrittenAt = writtenAt };
    }

    public Row WithoutKey(ReadOnlySpan<byte> record, long line)
    {
        List<string> names = [];
        Utf8JsonReader json = new(record, TypedJson.Reading);
        for (json.Read(); json.Read() && json.TokenType == JsonTokenType.PropertyName; json.Skip())
        {
            names.Add(options.NameOf(json.GetString()!)); // a name
        }

        return Row.Refused(line, names.Contains(options.Keys[0])
            ? $"the key {InputException.Shown(options.Keys[0])} is not a string, number or binary value"
            : $"Missing the key {options.Keys[0]} in the item: "
                + options.Missing("attribute", options.Keys[0], names));
    }

    public void Dispose() => _typed.Dispose();

    /// <summary>Reads WriteTimestampMicros as a number, a string or {"N": …}.</summary>
    /// <param name="json">At the name Metadata.</param>
    /// <returns>0 if there is no timestamp.</returns>
    private static long TimestampOf(Utf8JsonReader json)
    {
        for (json.Read(); json.Read() && json.TokenType == JsonTokenType.PropertyName; json.Skip())
        {
            if (json.ValueTextEquals("WriteTimestampMicros"u8))
            {
                _ = json.Read() && json.TokenType == JsonTokenType.StartObject && json.Read() && json.Read();
                return long.TryParse(json.ValueSpan, out long micros) ? micros : 0;
            }
        }

        return 0;
    }

    /// <returns>Null: the member's value is no key in either form.</returns>
    private static bool? IsTypedKey(Utf8JsonReader json)
    {
        json.Read();
        if (json.TokenType != JsonTokenType.StartObject)
        {
            return json.TokenType is JsonTokenType.String or JsonTokenType.Number ? false : null;
        }

        json.Read();
        bool isTyped = json.ValueSpan is [(byte)'S' or (byte)'N' or (byte)'B'];
        return (isTyped || json.ValueSpan.SequenceEqual("$B"u8)) && json.Read()
            && json.TokenType != JsonTokenType.StartObject
            ? isTyped
            : null;
    }

    private Row ItemOf(ReadOnlySpan<byte> item, long line, bool isTyped)
    {
        if (!isTyped && (_hadTyped || options.Format == FileFormat.DynamoJson))
        {
            return _hadTyped
                ? Row.Refused(line, "this item is plain JSON, but the items before it are DynamoDB JSON")
                : throw new InputException(
                    $"line {line} is plain JSON, not DynamoDB JSON: import it with `dyna import --format jsonl`");
        }

        _hadTyped = isTyped;
        if (isTyped && options.Types.Count > 0 && options.Types.Keys.Except(options.Keys).Any())
        {
            throw new InputException($"{formatName} already contains the types: omit --types");
        }

        try
        {
            return new Row(line, isTyped && options.Renames.Count == 0 ? item.ToArray() : Rewrite(item, isTyped));
        }
        catch (InputException wrong)
        {
            return Row.Refused(line, wrong.Message);
        }
    }

    private byte[] Rewrite(ReadOnlySpan<byte> item, bool isTyped)
    {
        _bytes.ResetWrittenCount();
        _typed.Reset(_bytes);
        _typed.WriteStartObject();
        HashSet<string>? names = options.Renames.Count > 0 ? [] : null;
        Utf8JsonReader json = new(item, TypedJson.Reading);
        for (json.Read(); json.Read() && json.TokenType == JsonTokenType.PropertyName;)
        {
            string name = options.NameOf(json.GetString()!); // a name
            _typed.WritePropertyName(names?.Add(name) != false
                ? name
                : throw new InputException(
                    $"the item has two attributes named {InputException.Shown(name)} after --rename"));
            json.Read();
            int start = (int)json.TokenStartIndex;
            if (isTyped)
            {
                json.Skip();
                _typed.WriteRawValue(item[start..(int)json.BytesConsumed], skipInputValidation: true);
            }
            else
            {
                TypedJson.WriteValue(ref json, _typed, options.Types.GetValueOrDefault(name));
            }
        }

        _typed.WriteEndObject();
        _typed.Flush();
        return _bytes.WrittenSpan.ToArray();
    }
}
