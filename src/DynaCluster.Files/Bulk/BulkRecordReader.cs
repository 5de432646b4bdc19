using System.Buffers;
using System.Text.Json;
using System.Text.Unicode;
using DynaCluster.Files.Ion;
using DynaCluster.Files.Json;
using DynaCluster.Files.Text;
using DynaCluster.Model;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Files.Bulk;

/// <summary>Splits one object of a bulk put into records, in the format and compression that the request states. It
/// holds one record at a time. Every call blocks.</summary>
public sealed class BulkRecordReader : IDisposable
{
    private static readonly JsonReaderOptions s_json = new() { MaxDepth = TypedJson.Reading.MaxDepth };

    private readonly Stream _stored;
    private readonly TolerantDecompression? _decompression;
    private readonly TextWindow _text;
    private readonly IonScanner? _ion;

    /// <param name="stored">Must report its position, and is disposed of with the reader.</param>
    public BulkRecordReader(Stream stored, InputS3Configuration input)
    {
        _stored = stored;
        _decompression = input.InputCompressionType is "GZIP" or "ZSTD" && stored.Length > 0
            ? new TolerantDecompression(stored, isGzip: input.InputCompressionType == "GZIP")
            : null;
        _text = new TextWindow(_decompression ?? stored);
        _ion = input.InputFormat == "ION" ? new IonScanner(_text) : null;
    }

    private static ReadOnlySpan<byte> Blanks => " \t\r\n\v\f"u8;

    private long Position => _decompression is null ? _text.Position : _stored.Position;

    /// <summary>Do not call it again after a record with an error.</summary>
    /// <returns>Null at the end of the object.</returns>
    public BulkRecord? Next()
    {
        BulkRecord? next = null;
        bool hasSkippedRecords = false;
        long start = Position;
        try
        {
            while (next is null && _text.Skip(Blanks))
            {
                CheckEncoding();
                next = _ion is null ? ReadJson() : ReadIon(_ion);
            }
        }
        catch (Exception e) when (e is FormatException or JsonException or InvalidOperationException)
        {
            string cause = e.Message.Split(" LineNumber")[0];
            next = new BulkRecord([], $"The record in line {_text.Line} cannot be parsed: {cause}");
            hasSkippedRecords = MayLineHaveAnotherRecord();
            _text.SkipLine();
        }

        bool isAtEnd = !_text.Skip(Blanks) && !hasSkippedRecords;
        string? damage = isAtEnd ? _decompression?.Damage : null;
        if (damage is not null && next is not { Error: null })
        {
            next = new BulkRecord([], damage);
        }

        long end = hasSkippedRecords ? start : Position;
        return next is { } record ? record with { End = end, IsLast = isAtEnd && damage is null } : null;
    }

    public void Dispose() => _text.Dispose();

    /// <returns>The length of the record at the start of the text; 0 if the text has only a part of it.</returns>
    private static int Measure(ReadOnlySpan<byte> text, bool isLast)
    {
        Utf8JsonReader json = new(text, isLast, new JsonReaderState(s_json));
        if (!json.Read() || json.TokenType != JsonTokenType.StartObject)
        {
            throw new FormatException("a record must be an object with the field Item. Check InputFormat and "
                + "InputCompressionType.");
        }

        int items = 0;
        while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
        {
            bool isItem = json.ValueTextEquals("Item"u8);
            if (!isItem && !json.ValueTextEquals("ConditionExpression"u8)
                && !json.ValueTextEquals("ExpressionAttributeNames"u8)
                && !json.ValueTextEquals("ExpressionAttributeValues"u8))
            {
                throw new FormatException($"the field {InputException.Shown(json.GetString() ?? "")} is unknown.");
            }

            if (!json.TrySkip())
            {
                return 0;
            }

            items += !isItem ? 0
                : json.TokenType == JsonTokenType.EndObject ? 1
                : throw new FormatException("Item must be an object.");
        }

        return json is not { TokenType: JsonTokenType.EndObject, CurrentDepth: 0 } ? 0
            : items != 1 ? throw new FormatException("a record must have the field Item exactly once.")
            : Utf8.IsValid(text[..(int)json.BytesConsumed]) ? (int)json.BytesConsumed
            : throw new FormatException("the text is not UTF-8.");
    }

    private static byte[] ToJson(AttributeMap record)
    {
        ArrayBufferWriter<byte> text = new();
        using (Utf8JsonWriter json = new(text, TypedJson.Writing))
        {
            json.WriteStartObject();
            foreach ((string name, AttributeValue value) in record.Values)
            {
                json.WritePropertyName(name);
                if (name is "Item" or "ExpressionAttributeValues" && value.M is { } values)
                {
                    ItemJson.Write(values, JsonStyle.Typed, json);
                }
                else
                {
                    json.WriteRawValue(ItemJson.Of(value), skipInputValidation: true);
                }
            }

            json.WriteEndObject();
        }

        return text.WrittenSpan.ToArray();
    }

    /// <summary>In UTF-16, the first character is a byte-order mark or has a zero byte.</summary>
    private void CheckEncoding()
    {
        if (_text.Span is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..] or [0, ..] or [_, 0, ..])
        {
            throw new FormatException("the text seems to be UTF-16. Save the object as UTF-8.");
        }
    }

    /// <summary>Whether a closing brace in the current line is followed by the start of a record. The end of a damaged
    /// record is unknown, so this errs towards reporting unread input.</summary>
    private bool MayLineHaveAnotherRecord()
    {
        int length = _text.Span.IndexOfAny("\r\n"u8);
        ReadOnlySpan<byte> line = length < 0 ? _text.Span : _text.Span[..length];
        for (int brace; (brace = line.IndexOf((byte)'}')) >= 0;)
        {
            line = line[(brace + 1)..].TrimStart(Blanks);
            if (line is [not ((byte)'}' or (byte)']' or (byte)','), ..])
            {
                return true;
            }
        }

        return length < 0 && !_text.IsLast;
    }

    /// <returns>Null if the window had to be extended.</returns>
    private BulkRecord? ReadJson()
    {
        if (Measure(_text.Span, _text.IsLast) is > 0 and var length)
        {
            BulkRecord record = new(_text.Span[..length].ToArray());
            _text.Advance(length);
            return record;
        }

        return _text.More()
            ? null
            : throw new FormatException($"its text is larger than {Limits.ImportRowBytesMax >> 20} MB.");
    }

    /// <returns>Null for a comment, a version marker or a symbol table.</returns>
    private BulkRecord? ReadIon(IonScanner scanner)
    {
        IonParser parser = new(scanner);
        BulkRecord? record = null;
        if (parser.ReadTopLevel() is { } value)
        {
            byte[] json = parser.Problem is null && value.M is { } fields
                ? ToJson(fields)
                : throw new FormatException(parser.Problem ?? "a record must be a struct.");
            Measure(json, isLast: true);
            record = new BulkRecord(json) { HasNonDecimal = parser.HasNonDecimal };
        }

        _text.Advance(scanner.Position);
        return record;
    }
}
