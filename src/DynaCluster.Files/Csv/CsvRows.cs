using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using DynaCluster.Files.Json;
using DynaCluster.Files.Text;
using DynaCluster.Model;
using DynaCluster.Model.Numbers;

namespace DynaCluster.Files.Csv;

/// <summary>
/// Reads the rows of a CSV file. Cells are strings unless their type is specified, and an empty cell produces no
/// attribute.
/// </summary>
internal sealed partial class CsvRows : IDisposable
{
    /// <summary>An item of nothing but quotes, in a column of JSON: each is escaped, and then doubled.</summary>
    private const int RecordBytesMax = 4 * Limits.ItemBytesMax;

    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly Utf8JsonWriter _typed = new(Stream.Null, TypedJson.Writing);
    private readonly TextWindow _text;
    private readonly ReadOptions _options;
    private readonly CsvRecord _record;
    private readonly CsvColumn[] _columns;
    private readonly HashSet<string>? _namesInRow;
    private readonly int _named;
    private readonly byte[] _header;
    private long _sumLine;
    private long _headers;
    private long _escapedCells;

    public CsvRows(TextWindow text, ReadOptions options)
    {
        (_text, _options) = (text, options);
        (_record, _columns) = new CsvHeader(text, options).Read();
        _namesInRow = _columns.DistinctBy(static column => column.Name).Count() < _columns.Length ? [] : null;
        _named = Array.FindLastIndex(_columns, static column => column.Name.Length > 0) + 1;
        _header = options.Header.Count > 0 ? [] : text.Span[.._record.Length].ToArray();
    }

    [GeneratedRegex(@"^[-+]?[1-9]\d{0,2}(,\d{3})+(\.\d+)?$")]
    private static partial Regex Grouped { get; }

    [GeneratedRegex(@"^[-+]?[1-9]\d{0,2}\.\d{3}$")]
    private static partial Regex ThousandsOrFraction { get; }

    public IEnumerable<Row> Read()
    {
        CsvWarnings.BeforeRows(_columns, _options);
        while (_text.Skip("\r\n\u001A"u8))
        {
            if (Next() is { } row)
            {
                yield return row;
            }
        }

        CsvWarnings.AfterRows(_columns, _options);
        if (_escapedCells > 0)
        {
            _options.Tell($"warning: {_escapedCells:N0} cells keep an apostrophe before =, +, - or @. "
                + _options.Advice(
                    "If the file comes from `dyna export --spreadsheet`, import it again with --spreadsheet",
                    "Remove those that are not part of the values"));
        }

        if (_headers > 1)
        {
            _options.Tell($"lines skipped because they repeat the header: {_headers - 1:N0}");
        }

        if (_sumLine > 0)
        {
            _options.Tell($"the last row, on line {_sumLine}, looks like a sum but is imported as an ordinary item");
        }
    }

    public void Dispose() => _typed.Dispose();

    private Row? Next()
    {
        long line = _text.Line;
        bool isLong = _text.Span.Length > RecordBytesMax;
        CsvEnd end = _record.Split(isLong ? _text.Span[..RecordBytesMax] : _text.Span, _text.IsLast && !isLong);
        if (end == CsvEnd.Cut && !isLong && _text.More())
        {
            return null;
        }

        if (end != CsvEnd.Whole)
        {
            _text.SkipLine();
            return Row.Refused(line, end == CsvEnd.Cut
                ? "a quote that begins here is never closed, or the row exceeds the item size limit of 400 KB"
                : "a quote that begins here is not closed at the end of its cell; write a quote inside a quoted "
                    + "cell twice");
        }

        _text.CheckText(_record.Length);
        ReadOnlySpan<byte> bytes = _text.Span[.._record.Length];
        try
        {
            if (_record.Filled == 0 || bytes.Trim(" \t"u8).IsEmpty)
            {
                return null;
            }

            // Files that were joined have their header more than once.
            bool isHeader = bytes.SequenceEqual(_header);
            _headers += isHeader ? 1 : 0;
            return isHeader ? null : new Row(line, ItemOf(bytes));
        }
        catch (InputException wrong)
        {
            return Row.Refused(line, wrong.Message);
        }
        finally
        {
            _text.Advance(bytes.Length);
        }
    }

    private byte[] ItemOf(ReadOnlySpan<byte> record)
    {
        int filled = _record.Filled;
        ReadOnlySpan<byte> first = _record.Cell(record, 0);
        _sumLine = Ascii.EqualsIgnoreCase(first, "total"u8) || Ascii.EqualsIgnoreCase(first, "sum"u8) ? _text.Line : 0;
        if (filled > _columns.Length || (_record.Count < _named && !_options.TakesShortRows))
        {
            throw new InputException($"the row has {_record.Count} cells, but the header has {_named}: "
                + (filled > _named
                    ? "check for a delimiter outside quotes"
                    : _options.Advice("use dyna import --short-rows to accept such rows", "add the empty cells")));
        }

        _bytes.ResetWrittenCount();
        _typed.Reset(_bytes);
        _typed.WriteStartObject();
        _namesInRow?.Clear();
        for (int at = 0; at < filled; at++)
        {
            if (_record.Cell(record, at) is { IsEmpty: false } cell)
            {
                string name = _columns[at].Name;
                _typed.WritePropertyName(name.Length > 0
                    ? name
                    : throw new InputException($"column {at + 1} has no name: name it "
                        + _options.Advice("with dyna import --rename =NAME", "in the header")));
                if ((_namesInRow?.Add(name) == false ? "is a second value" : Write(cell, _columns[at])) is { } fault)
                {
                    throw new InputException($"{InputException.Shown(Encoding.UTF8.GetString(cell))} in the column "
                        + $"{InputException.Shown(name)} {fault}");
                }
            }
        }

        _typed.WriteEndObject();
        _typed.Flush();
        return _bytes.WrittenSpan.ToArray();
    }

    /// <returns>What is wrong with the cell; null: it was written.</returns>
    private string? Write(ReadOnlySpan<byte> cell, CsvColumn column)
    {
        if (SpreadsheetText.IsEscaped(cell))
        {
            _escapedCells += _options.IsFromSpreadsheet ? 0 : 1;
            cell = _options.IsFromSpreadsheet ? cell[1..] : cell;
        }

        if (!column.HasStatedType && !_options.IsOfService && column.GuessedType != "S")
        {
            string guess = TypedCells.Guess(cell);
            column.GuessedType = (column.GuessedType ?? guess) == guess ? guess : "S";
        }

        bool isText = column.Type is "S" or "JSON";
        if (!_options.IsOfService && (!isText || column.UndecodedType is null)
            && !(column.HasStatedType && column.Type == "S") && TypedCells.Find(cell, out byte[] content) is { } type)
        {
            if (type == column.Type && !isText)
            {
                column.HasDecodedCells = true;
                _typed.WriteStartObject();
                _typed.WritePropertyName(type);
                _typed.WriteRawValue(content, skipInputValidation: true);
                _typed.WriteEndObject();
                return null;
            }

            column.UndecodedType ??= isText && type is not ("S" or "NULL") ? type : null;
        }

        return column.Type is "SS" or "NS" or "BS" && TypedCells.IsSet(cell)
            ? WritePlain(TypedCells.AsArray(cell), column.Type)
            : WritePlain(column.Type == "NULL" && cell.SequenceEqual("true"u8) ? "null"u8 : cell, column.Type);
    }

    private string? WritePlain(ReadOnlySpan<byte> cell, string type)
    {
        if (type is "S" or "B" or "N")
        {
            string? fault = type == "N" ? Normalize(ref cell) : null;
            _typed.WriteStartObject();
            _typed.WriteString(type, cell);
            _typed.WriteEndObject();
            return fault;
        }

        Utf8JsonReader json = new(
            type != "BOOL" ? cell : Encoding.UTF8.GetString(cell).Trim().ToUpperInvariant() switch
            {
                "TRUE" or "YES" or "1" => "true"u8,
                "FALSE" or "NO" or "0" => "false"u8,
                _ => [],
            },
            TypedJson.Reading);
        try
        {
            json.Read();
            TypedJson.WriteValue(ref json, _typed, type);
            json.Read(); // nothing may follow
            return null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return type == "BOOL" ? "is neither true nor false" : "is not valid JSON";
        }
    }

    private string? Normalize(ref ReadOnlySpan<byte> number)
    {
        number = number.Trim(" \t"u8);
        if (_options.Decimal is not null || _record.Delimiter == ';')
        {
            string text = Encoding.UTF8.GetString(number);
            if (_options is { Decimal: null, IsOfService: false } && ThousandsOrFraction.IsMatch(text))
            {
                return "may be thousands or a fraction: " + _options.Advice(
                    "specify the decimal separator with `--decimal ,` or `--decimal .`",
                    "save the file with commas between cells, and with decimal points");
            }

            text = _options.Decimal == ','
                ? string.Concat(text.Select(static c => c switch { ',' => '.', '.' => ',', _ => c }))
                : text;
            number = Encoding.UTF8.GetBytes(_options.Decimal is not null && Grouped.IsMatch(text)
                ? text.Replace(",", "", StringComparison.Ordinal)
                : text);
        }

        return NumberCodec.TryParse(number, stackalloc byte[NumberCodec.EncodedLengthMax], out _) == NumberFault.None
            ? null
            : "is not a number of up to 38 digits, such as -1234.5"
                + (number.Contains((byte)',')
                    ? _options.Advice(
                        ": specify the decimal separator with `dyna import --decimal ,` or `--decimal .`",
                        ": write it without commas")
                    : "");
    }
}
