using DynaCluster.Model;

namespace DynaCluster.Files.Csv;

/// <summary>Reports columns that are imported with another type than the user probably wants.</summary>
internal static class CsvWarnings
{
    /// <summary>Reports what the header and the table's items show, before any row is written.</summary>
    public static void BeforeRows(CsvColumn[] columns, ReadOptions options) => Suggest(
        options, "the table has other types for columns that are imported as strings", columns,
        column => !column.HasStatedType && options.ExistingTypes?.GetValueOrDefault(column.Name) is { } type and not "S"
            ? type
            : null);

    /// <summary>Reports what the cells have shown.</summary>
    public static void AfterRows(CsvColumn[] columns, ReadOptions options)
    {
        Suggest(
            options, "columns that contain only numbers were imported as strings", columns,
            column => column.GuessedType == "N" && options.ExistingTypes?.ContainsKey(column.Name) == false
                ? "N"
                : null);

        // Such a file probably comes from the AWS console, which writes no types for the other columns either.
        if (Array.Exists(columns, static column => column.UndecodedType is not null))
        {
            Suggest(
                options, "cells that look like DynamoDB JSON were not decoded", columns,
                column => column.UndecodedType
                    ?? (column.GuessedType is "S" || options.Keys.Contains(column.Name) ? null : column.GuessedType));
        }

        if (columns.Where(static column => column.HasDecodedCells).Select(static column => column.Name).ToArray()
            is [_, ..] decoded)
        {
            options.Tell($"cells of {string.Join(", ", decoded.Select(InputException.Shown))} were read as DynamoDB "
                + "JSON" + options.Advice("; the type JSON in --types reads them as plain JSON", ""));
        }
    }

    private static void Suggest(ReadOptions options, string finding, CsvColumn[] columns, Func<CsvColumn, string?> type)
    {
        string types = string.Join(
            ',', columns.Where(column => type(column) is not null).Select(column => $"{column.Name}:{type(column)}"));
        if (types.Length > 0)
        {
            options.Tell($"warning: {finding}. To fix this, " + options.Advice(
                $"import again and add --types {ShellWord.Of(types)}",
                $"use a JSON Lines file, which can have the types {types}"));
        }
    }
}
