namespace DynaCluster.Cli.Views;

/// <summary>Aligns text and numbers in columns. Rows are never wrapped, so they can be copied and filtered.</summary>
internal sealed class TextTable<TRow>
{
    private readonly List<(string Title, Func<TRow, string> Cell, bool IsNumber)> _columns = [];

    /// <summary>Adds a column that is aligned to the left.</summary>
    public TextTable<TRow> Text(string title, Func<TRow, string> cell, bool isShown = true)
    {
        _columns.AddRange(isShown ? [(title, cell, false)] : []);
        return this;
    }

    /// <summary>Adds a column that is aligned to the right.</summary>
    public TextTable<TRow> Number(string title, Func<TRow, string> cell, bool isShown = true)
    {
        _columns.AddRange(isShown ? [(title, cell, true)] : []);
        return this;
    }

    /// <summary>The titles and one line for each row, without control characters.</summary>
    public IEnumerable<string> Lines(IEnumerable<TRow> rows)
    {
        string[][] cells =
        [
            [.. _columns.Select(static column => column.Title)],
            .. rows.Select(row => _columns.Select(column => Terminal.Plain(column.Cell(row))).ToArray()),
        ];
        int[] widths = [.. _columns.Select((_, at) => cells.Max(line => line[at].Length))];
        return cells.Select(line => string.Join("  ", line.Select(
            (cell, at) => _columns[at].IsNumber ? cell.PadLeft(widths[at]) : cell.PadRight(widths[at]))).TrimEnd());
    }
}
