using System.Buffers;
using System.Text;
using DynaCluster.Files.Json;
using DynaCluster.Model;
using DynaCluster.Protocol.Api;
using Google.Protobuf;

namespace DynaCluster.Files.Csv;

/// <summary>
/// Writes CSV (RFC 4180) with a column for every attribute. The columns are known only after the last item, so items
/// are buffered in a temporary file until then.
/// </summary>
/// <param name="keys">The first columns, unless the items are projected without them.</param>
/// <param name="isForSpreadsheet">Writes a byte-order mark, and ' before text that would run as a formula.</param>
public sealed class CsvFileWriter(Stream file, IReadOnlyList<string> keys, bool isForSpreadsheet) : IItemFileWriter
{
    private static readonly SearchValues<char> s_quoted = SearchValues.Create(",;|\t\"\r\n\u001A\uFEFF");

    private readonly FileStream _waiting = TemporaryFile.Open();
    private readonly Dictionary<string, string> _types = [];
    private readonly SortedSet<string> _mixed = new(StringComparer.Ordinal);
    private long _items;
    private long _empty;
    private long _formulas;

    /// <summary>Is applied to every name and cell before it is written.</summary>
    public Func<string, string> Filter { get; init; } = static text => text;

    /// <summary>The type with which an import reads the value back from its cell.</summary>
    public static string ColumnTypeOf(AttributeValue value)
        => ItemJson.TypeOf(value) is ("S" or "N" or "B" or "BOOL") and var scalar ? scalar : "JSON";

    /// <exception cref="InputException">There are too many names.</exception>
    public void Write(AttributeMap item)
    {
        foreach ((string name, AttributeValue value) in item.Values)
        {
            string type = ColumnTypeOf(value);
            string before = _types.GetValueOrDefault(name, type);
            _types[name] = type == before ? type : type == "S" || before == "S" ? "S" : "JSON";
            if (type != before && _types[name] == "S")
            {
                _mixed.Add(name);
            }
        }

        if (_types.Count > Limits.CsvColumnsMax)
        {
            throw new InputException($"The items have more than {Limits.CsvColumnsMax} attribute names, which is too "
                + "many for CSV. Export them as JSON.");
        }

        _waiting.Write(BitConverter.GetBytes(item.CalculateSize()));
        _waiting.Write(item.ToByteArray());
        _items++;
    }

    public IReadOnlyList<string> End(CancellationToken token)
    {
        IEnumerable<string> first = _types.Count == 0 ? keys : keys.Where(_types.ContainsKey);
        string[] names = [.. first, .. _types.Keys.Except(keys).Order(StringComparer.Ordinal)];
        using StreamWriter text = new(file, new UTF8Encoding(isForSpreadsheet), leaveOpen: true) { NewLine = "\r\n" };
        using BinaryReader waiting = new(_waiting);
        string header = string.Join(',', names.Select(name => Quoted(Filter(Inert(name)))));
        text.WriteLine(header);
        _waiting.Position = 0;
        for (long done = 0; done < _items; done++)
        {
            token.ThrowIfCancellationRequested();
            AttributeMap item = AttributeMap.Parser.ParseFrom(waiting.ReadBytes(waiting.ReadInt32()));
            string row = string.Join(',', names.Select(name => Quoted(Filter(Cell(item, name)))));
            text.WriteLine(row == header ? row + "," : row); // else it would be taken for the header of a joined file
        }

        string types = string.Join(',', names.Where(name => _types.GetValueOrDefault(name, "S") != "S")
            .Select(name => $"{name}:{_types[name]}"));
        string?[] notes =
        [
            types.Length > 0
                ? $"CSV has no types. To restore them, use dyna import --types {ShellWord.Of(types)}"
                : null,
            _mixed.Count > 0
                ? $"In these columns, values mixed with strings have lost their type: {string.Join(", ", _mixed)}."
                : null,
            _empty > 0 ? $"{_empty:N0} empty values are lost, because an empty cell produces no attribute." : null,
            _formulas == 0 ? null
                : isForSpreadsheet
                    ? $"{_formulas:N0} values start with an added apostrophe. `dyna import --spreadsheet` removes it."
                : $"A spreadsheet would run {_formulas:N0} values as formulas. Use --spreadsheet to keep them as text.",
        ];
        return [.. notes.OfType<string>()];
    }

    public void Dispose() => _waiting.Dispose();

    private static string Quoted(string cell) => cell.AsSpan().ContainsAny(s_quoted) || cell != cell.Trim()
        ? $"\"{cell.Replace("\"", "\"\"", StringComparison.Ordinal)}\""
        : cell;

    private string Cell(AttributeMap item, string name)
    {
        if (!item.Values.TryGetValue(name, out AttributeValue? value))
        {
            return "";
        }

        string cell = value.HasS ? Inert(value.S)
            : _types[name] == "B" ? Inert(value.B.ToBase64())
            : ItemJson.Of(value, JsonStyle.Marked);
        _empty += cell.Length == 0 ? 1 : 0;
        return cell;
    }

    private string Inert(string text)
    {
        string written = isForSpreadsheet ? SpreadsheetText.Escape(text) : text;
        _formulas += written.Length > text.Length || SpreadsheetText.IsFormula(text) ? 1 : 0;
        return written;
    }
}
