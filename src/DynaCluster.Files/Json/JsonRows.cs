using System.Text.Json;
using DynaCluster.Files.Text;
using DynaCluster.Model;

namespace DynaCluster.Files.Json;

/// <summary>
/// Reads the rows of a JSON file. The objects follow one another or are in an envelope of any size: an array, the
/// output of scan, a file for batch-write-item, or any object with one array of items. Outside an envelope, reading
/// continues after a malformed line.
/// </summary>
internal sealed class JsonRows(TextWindow text, ReadOptions options) : IDisposable
{
    private static readonly string s_tooLong = $"an item's text is larger than {Limits.ImportRowBytesMax >> 20} MB";

    private readonly JsonRecords _records = new(options);
    private JsonReaderState? _envelope;
    private long _envelopeLine;
    private bool _isInList;
    private bool _isPage;
    private string? _list;
    private string? _table;
    private string? _wrappedList;
    private bool _isFirstValue = true;

    /// <summary>With the commas of a list that has lost its brackets, the end mark of DOS, and RFC 7464's.</summary>
    public static ReadOnlySpan<byte> Blanks => " \t\r\n,\u001A\u001E"u8;

    /// <summary>Another file continues the Scan whose page is in this file.</summary>
    public bool HasNextPage { get; init; }

    public IEnumerable<Row> Read()
    {
        while (_envelope is not null || text.Skip(Blanks))
        {
            if (_envelope is null && text.Span.StartsWith("//"u8))
            {
                text.SkipLine();
            }
            else if ((_envelope is { } state ? ReadInEnvelope(state) : ReadAtTop()) is { } row)
            {
                _isFirstValue = false;
                yield return row;
            }
        }

        if (_isPage && !HasNextPage)
        {
            options.Tell("the last page has a LastEvaluatedKey or NextToken, so the file is not the whole table");
        }

        if (options.SourceTable is { } wanted && _table is not null && _table != wanted)
        {
            options.Tell(
                $"the file has no items of {InputException.Shown(wanted)}; check the name after --source-table");
        }
    }

    public void Dispose() => _records.Dispose();

    private static bool IsBesideItems(string? name) => name is "Count" or "ScannedCount" or "ConsumedCapacity"
        or "LastEvaluatedKey" or "NextToken" or "ResponseMetadata" or "$metadata" or "ReturnConsumedCapacity"
        or "ReturnItemCollectionMetrics";

    /// <param name="json">At the start of an object, of which it may see only a part.</param>
    private static bool IsEnvelope(Utf8JsonReader json)
    {
        bool hasList = false;
        while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
        {
            Utf8JsonReader value = json;
            string? name = json.GetString();
            bool isList = name == "RequestItems" || (value.Read() && value.TokenType == JsonTokenType.StartArray
                && (name == "Items" || (value.Read() && value.Read() && value.TokenType == JsonTokenType.PropertyName
                    && value.GetString() is "PutRequest" or "DeleteRequest")));
            hasList |= isList;
            if (!isList && !IsBesideItems(name))
            {
                return false;
            }

            try
            {
                if (!json.TrySkip())
                {
                    break;
                }
            }
            catch (JsonException)
            {
                break; // it is told when the reading gets there
            }
        }

        return hasList;
    }

    private static string CauseOf(Exception broken) => "not JSON: " + broken.Message.Split(" LineNumber")[0];

    private Row? ReadAtTop()
    {
        Utf8JsonReader json = new(text.Span, text.IsLast, new JsonReaderState(TypedJson.Reading));
        try
        {
            bool isOpen = json.Read() && json.TokenType == JsonTokenType.StartObject;
            Utf8JsonReader start = json;
            if (json.TokenType == JsonTokenType.StartArray)
            {
                return Enter();
            }

            try
            {
                if (json.TokenType == JsonTokenType.None || !json.TrySkip())
                {
                    return text.More() ? null
                        : isOpen && (IsEnvelope(start) || FindWrappedList(start)) ? Enter()
                        : SkipBroken(s_tooLong);
                }
            }
            catch (JsonException) when (text.Line == 1 && isOpen && IsEnvelope(start))
            {
                return Enter();
            }

            return isOpen ? Take((int)json.TokenStartIndex + 1, start) : SkipBroken("an item must be a JSON object");
        }
        catch (Exception broken) when (broken is JsonException or InvalidOperationException)
        {
            return SkipBroken(CauseOf(broken)); // the latter is of half a character
        }
    }

    private Row? Take(int length, Utf8JsonReader start)
    {
        text.CheckText(length);
        Row? row = _records.Read(text.Span[..length], text.Line);
        if (row is null && start.TokenType == JsonTokenType.StartObject && IsEnvelope(start))
        {
            return Enter();
        }

        // If more values follow, the object is a row that lacks its key, and its array is an attribute.
        if (row is null && start.TokenType == JsonTokenType.StartObject && _isFirstValue
            && text.Span[length..].TrimStart(Blanks).IsEmpty)
        {
            if (text.More())
            {
                return null;
            }

            if (FindWrappedList(start))
            {
                return Enter();
            }
        }

        row ??= _records.WithoutKey(text.Span[..length], text.Line);
        text.Advance(length);
        return row;
    }

    private bool FindWrappedList(Utf8JsonReader start)
    {
        _wrappedList = _isFirstValue && !options.IsOfService ? WrappedArray.Find(start, text.Span, options) : null;
        if (_wrappedList is not null)
        {
            options.Tell($"reading the array {InputException.Shown(_wrappedList)} and ignoring other members");
        }

        return _wrappedList is not null;
    }

    private Row? Enter()
    {
        (_envelope, _envelopeLine, _isPage, _list) = (new JsonReaderState(TypedJson.Reading), text.Line, false, null);
        return null;
    }

    /// <summary>Rejects one line, or all lines of an object that was formatted with one member per line.</summary>
    private Row SkipBroken(string cause)
    {
        long first = text.Line;
        bool isOpen = text.Span is [(byte)'{', (byte)'\r' or (byte)'\n', ..];
        long last = first;
        text.SkipLine();
        isOpen = isOpen && text.Has(1) && text.Span.TrimStart(Blanks) is not [(byte)'{', ..]; // no member follows
        while (isOpen && text.Skip("\r\n"u8) && text.Span[0] is var start
            and ((byte)' ' or (byte)'\t' or (byte)'"' or (byte)']' or (byte)'}'))
        {
            (last, isOpen) = (text.Line, start != '}');
            text.SkipLine();
        }

        return Row.Refused(first, last == first ? cause : $"{cause} (lines {first} to {last} were skipped)");
    }

    private Row? ReadInEnvelope(JsonReaderState state)
    {
        Utf8JsonReader json = new(text.Span, text.IsLast, state);
        try
        {
            bool hasToken = json.Read();
            (JsonTokenType token, int start) = (json.TokenType, (int)json.TokenStartIndex);
            string? name = hasToken && token == JsonTokenType.PropertyName ? json.GetString() : null;
            bool isIgnored = _wrappedList is null ? IsBesideItems(name) : name is not null && name != _wrappedList;
            if (isIgnored && _wrappedList is not null && options.SourceTable is null)
            {
                WrappedArray.CheckIgnored(json, text.Span, _wrappedList, options);
            }

            if (!hasToken || ((_isInList || isIgnored) && !json.TrySkip()))
            {
                return text.More() ? null : throw new InputException($"line {text.Line}: {s_tooLong}");
            }

            bool isEnd = token is JsonTokenType.EndArray or JsonTokenType.EndObject;
            _envelope = isEnd && json.CurrentDepth == 0 ? null : json.CurrentState;
            _isPage |= name is "LastEvaluatedKey" or "NextToken" && json.TokenType != JsonTokenType.Null;
            _list = name ?? _list;
            _wrappedList = _envelope is null ? null : _wrappedList;
            int length = (int)json.BytesConsumed - start;
            text.Advance(start);
            bool isRow = _isInList && !isEnd && IsWanted();
            _isInList = (_isInList || token == JsonTokenType.StartArray) && !isEnd;
            if (isRow && token == JsonTokenType.StartObject)
            {
                return Take(length, default);
            }

            text.Advance(length);
            return isRow ? Row.Refused(text.Line, "an item must be a JSON object") : null;
        }
        catch (Exception broken) when (broken is JsonException or InvalidOperationException)
        {
            long line = _envelopeLine + (broken as JsonException)?.LineNumber ?? text.Line;
            throw new InputException($"line {line} is {CauseOf(broken)}");
        }
    }

    private bool IsWanted()
    {
        if (_list is null)
        {
            return true;
        }

        _table = _list == options.SourceTable ? _list : _table ?? _list;
        return options.SourceTable is { } wanted ? _list == wanted
            : _table == _list ? true
            : throw WrappedArray.Ambiguous(_table, _list, options);
    }
}
