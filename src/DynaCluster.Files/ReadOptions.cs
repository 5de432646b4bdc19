using System.Text;

namespace DynaCluster.Files;

public enum FileFormat
{
    /// <summary>Plain, with marks for sets and binary values. Where files are read: DynamoDB's JSON, too.</summary>
    Json,
    DynamoJson,
    Csv,

    /// <summary>The text form of Amazon Ion.</summary>
    Ion,
}

/// <summary>Options for reading files. A null option is detected from the input if only one value fits.</summary>
public sealed record ReadOptions
{
    /// <summary>Names of the partition key, and of the sort key if there is one.</summary>
    public required IReadOnlyList<string> Keys { get; init; }

    public FileFormat? Format { get; init; }

    /// <summary>Of a file without a byte-order mark; null: UTF-8. Never guessed.</summary>
    public Encoding? Encoding { get; init; }

    /// <summary>Of the keys of the table and its indexes; a file need not have the latter.</summary>
    public IReadOnlyDictionary<string, string> KeyTypes { get; init; } = new Dictionary<string, string>();

    /// <summary>Of columns, and of attributes of plain JSON, by their new names.</summary>
    public IReadOnlyDictionary<string, string> Types { get; init; } = new Dictionary<string, string>();

    public IReadOnlyDictionary<string, string> Renames { get; init; } = new Dictionary<string, string>();

    public char? Delimiter { get; init; }

    /// <summary>From 1; null: the first line that is not empty.</summary>
    public int? HeaderLine { get; init; }

    /// <summary>Of files that have none.</summary>
    public IReadOnlyList<string> Header { get; init; } = [];

    /// <summary>The decimal mark; the other one of point and comma then groups thousands.</summary>
    public char? Decimal { get; init; }

    /// <summary>Blanks around names and values do not count.</summary>
    public bool Trims { get; init; }

    /// <summary>A row may end before the header does.</summary>
    public bool TakesShortRows { get; init; }

    /// <summary>Removes the apostrophe that `export --spreadsheet` puts before text that looks like a formula.
    /// </summary>
    public bool IsFromSpreadsheet { get; init; }

    /// <summary>The types of attributes in a sample of the target table's items. Null for a new table.</summary>
    public IReadOnlyDictionary<string, string>? ExistingTypes { get; init; }

    /// <summary>Selects a table in a file for batch-write-item, or an array in a JSON object.</summary>
    public string? SourceTable { get; init; }

    /// <summary>Reads as ImportTable does: names stay as they are, and an incremental export is accepted only together
    /// with its manifests and a full export.</summary>
    public bool IsOfService { get; init; }

    /// <summary>The user cannot pass the options of dyna import, so messages advise a change of the file.</summary>
    public bool IsOfSeed { get; init; }

    /// <summary>Is told what was found out, and what looks incomplete.</summary>
    public Action<string> Tell { get; init; } = static _ => { };

    /// <summary>Called whenever more input has been read, also in the middle of a row that is being skipped.</summary>
    public Action Advanced { get; init; } = static () => { };

    /// <summary>The file belongs to an incremental export that follows a full export.</summary>
    internal bool FollowsFullExport { get; init; }

    /// <exception cref="InputException">Records of an incremental export are not accepted here.</exception>
    internal void CheckAcceptsChanges()
    {
        if (IsOfService && !FollowsFullExport)
        {
            throw new InputException("this is an incremental export: use `dyna import`, or a prefix that also "
                + "includes its manifests and the full export before it");
        }
    }

    internal string NameOf(string name) => Renames.GetValueOrDefault(name, name);

    /// <summary>That a name is missing, with the one that was likely meant.</summary>
    /// <param name="kind">column or attribute.</param>
    internal string Missing(string kind, string name, IReadOnlyList<string> names)
        => $"there is no {kind} {InputException.Shown(name)}"
            + (names.FirstOrDefault(one => AreAlike(one, name)) is { } near
                ? $", but there is {InputException.Shown(near)}: "
                    + Advice($"use dyna import --rename {Model.ShellWord.Of($"{near}={name}")}", "rename it")
                : $" among {string.Join(", ", names.Take(8).Select(InputException.Shown))}: "
                    + Advice("use dyna import --rename OLD=NEW", "add it"));

    /// <summary>Selects a remedy that the user can apply.</summary>
    internal string Advice(string byOption, string inFile) => IsOfSeed ? inFile : byOption;

    internal static bool AreAlike(string one, string other)
        => one.Where(char.IsLetterOrDigit).Select(char.ToUpperInvariant)
            .SequenceEqual(other.Where(char.IsLetterOrDigit).Select(char.ToUpperInvariant));
}
