using System.Text.RegularExpressions;
using DynaCluster.Files.Text;
using DynaCluster.Model;

namespace DynaCluster.Files.Csv;

/// <summary>
/// Detects the delimiter and the column names with the help of the table's key. Ambiguities are reported, never
/// guessed.
/// </summary>
internal sealed partial class CsvHeader(TextWindow text, ReadOptions options)
{
    private const string Delimiters = ",;\t|";

    /// <summary>That are searched for a header below a title.</summary>
    private const int LinesMax = 30;

    /// <summary>Older versions of the AWS console write the type after each name: "id (S)".</summary>
    [GeneratedRegex(@"^(.+) \((S|N|B|BOOL|NULL|SS|NS|BS|L|M)\)$")]
    private static partial Regex TypedName { get; }

    /// <summary>Leaves the window at the header, or at the first row of a file that has none.</summary>
    /// <exception cref="InputException">It does not fit the keys or the options.</exception>
    public (CsvRecord Record, CsvColumn[] Columns) Read()
    {
        text.Has(Limits.ItemBytesMax);
        char? said = options.Delimiter;
        if (text.Span.StartsWith("sep="u8) && text.Span[4..] is [< 128 and var mark, (byte)'\r' or (byte)'\n', ..])
        {
            said = (char)mark; // how Excel is told
            text.SkipLine();
        }

        while (text.Skip("\r\n"u8) && (text.Line < options.HeaderLine || IsEmptyLine()))
        {
            text.SkipLine();
        }

        CsvRecord record = said is { } delimiter ? Split(delimiter) : FindBest(Delimiters);
        string[] found = options.Header.Count > 0 ? [.. options.Header] : record.Texts(text.Span);
        text.CheckText(record.Length);
        CsvColumn[] columns = ColumnsOf(found);
        if (FindFault(record, found, columns) is { } fault)
        {
            throw new InputException(fault);
        }

        if (said is null && record.Delimiter != ',')
        {
            options.Tell($"the delimiter is {Shown(record.Delimiter)}");
        }

        return (record, columns);
    }

    private static string Shown(char delimiter) => delimiter == '\t' ? "a tab" : $"`{delimiter}`";

    private CsvColumn[] ColumnsOf(string[] found)
    {
        found = options.IsFromSpreadsheet ? Array.ConvertAll(found, SpreadsheetText.Unescape) : found;

        // If the options name the key with its suffix, the suffixes are part of the names.
        bool isTyped = !options.IsOfService && Array.TrueForAll(found, TypedName.IsMatch)
            && !found.Select(options.NameOf).Contains(options.Keys[0]);
        return Array.ConvertAll(found, text =>
        {
            GroupCollection? parts = isTyped ? TypedName.Match(text).Groups : null;
            string name = options.NameOf(parts is null || options.Renames.ContainsKey(text) ? text : parts[1].Value);
            return new CsvColumn(
                name,
                options.Types.GetValueOrDefault(name) ?? parts?[2].Value ?? options.KeyTypes.GetValueOrDefault(name));
        });
    }

    private bool IsEmptyLine() => text.Span.TrimStart(",;\t \""u8) is [(byte)'\r' or (byte)'\n', ..];

    private CsvRecord Split(char delimiter)
    {
        CsvRecord record = new((byte)delimiter, options.Trims);
        record.Split(text.Span, text.IsLast);
        return record;
    }

    private CsvRecord FindBest(string delimiters) => delimiters.Select(Split).MaxBy(record => options.Header.Count > 0
        ? (record.Count == options.Header.Count, false, 0)
        : (NamesOf(record).Contains(options.Keys[0]), HasKey(record), record.Count))!;

    private IEnumerable<string> NamesOf(CsvRecord record)
        => ColumnsOf(record.Texts(text.Span)).Select(static column => column.Name);

    private bool HasKey(CsvRecord record) => NamesOf(record).Any(name => ReadOptions.AreAlike(name, options.Keys[0]));

    private string? FindFault(CsvRecord record, string[] found, CsvColumn[] columns)
    {
        string[] names = Array.ConvertAll(columns, static column => column.Name);
        if (options.Keys.FirstOrDefault(key => !names.Contains(key)) is { } missing)
        {
            bool isHeader = options.Header.Count > 0 || HasKey(record);
            return (isHeader ? null : FindElsewhere(names))
                ?? options.Missing("column", missing, names)
                + (isHeader ? "" : "; if the file has no header, " + options.Advice("use --columns NAME,…", "add one"));
        }

        bool isOfFile = options.Header.Count == 0;
        string? padded = found.Where((name, at) => isOfFile && !options.IsOfService && name != name.Trim()
            && !record.IsQuoted(at) && !options.Renames.ContainsKey(name)).FirstOrDefault();

        // A typed header has one column for each type of an attribute.
        string? twice = columns.CountBy(static column => (column.Name, column.Type))
            .FirstOrDefault(static one => one is (([_, ..], _), > 1)).Key.Name;
        return isOfFile && record.Split(text.Span, text.IsLast) != CsvEnd.Whole
                ? $"a quoted name in the header on line {text.Line} has a missing or misplaced closing quote"
            : names.Length > Limits.CsvColumnsMax ? $"the header has more than {Limits.CsvColumnsMax} columns"
            : twice is not null ? $"the header has the column {InputException.Shown(twice)} twice: rename one of them"
            : padded is not null
                ? $"the column {InputException.Shown(padded)} has spaces around its name: "
                    + options.Advice("use --trim to remove them from names and values", "remove them")
            : options.Types.Keys.Concat(options.Renames.Values).FirstOrDefault(one => !names.Contains(one)) is { } other
                ? options.Missing("column", other, names) + ", or correct the option that names it"
            : null;
    }

    /// <summary>Whether another delimiter or another line would have the key. Reads on.</summary>
    private string? FindElsewhere(string[] names)
    {
        long first = text.Line;
        for (int line = 0; line < LinesMax && text.Skip("\r\n"u8); line++, text.SkipLine())
        {
            if (FindBest(Delimiters + options.Delimiter) is var other && HasKey(other))
            {
                return line > 0
                    ? $"line {text.Line} has the key {InputException.Shown(options.Keys[0])}, but line {first} does "
                        + "not: if the lines above the header are a title, "
                        + options.Advice($"use dyna import --header-line {text.Line}", "remove them")
                    : $"the header {(names.Length == 1 ? "has the single column" : "begins with")} "
                        + $"{InputException.Shown(names.FirstOrDefault(""))}: if the delimiter is "
                        + $"{Shown(other.Delimiter)}, " + options.Advice(
                            "specify it in "
                                + (options.IsOfService ? "InputFormatOptions.Csv.Delimiter" : "--delimiter"),
                            "save the file with commas");
            }
        }

        return null;
    }
}
