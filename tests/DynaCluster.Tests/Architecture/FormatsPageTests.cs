using DynaCluster.Placement.Catalog;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace DynaCluster.Tests.Architecture;

/// <summary>docs/internals/formats.md has every number of the code, and no other. The first cells of a row count.
/// </summary>
public sealed class FormatsPageTests
{
    [Fact]
    public void It_has_all_column_families() => Compare(
        "| number | family |", Enum.GetValues<ColumnFamily>().Select(family => $"| {family:D} | {family} |"));

    [Fact]
    public void It_has_all_kinds_of_records() => Compare(
        "| number | kind | overlay | goes |",
        Enum.GetValues<RecordKind>().Select(kind => $"| {(int)kind.Family():X2} {kind.SharedMark():X2} {kind.Mark():X2}"
            + $" | {kind} | {YesNo(kind.IsOnOverlay())} | {YesNo(kind.IsDeletedWithTable())} |"));

    [Fact]
    public void It_has_all_records_of_the_catalog() => Compare(
        "| first byte | record |", Enum.GetValues<CatalogRecord>().Select(record => $"| {record:X} | {record} |"));

    [Fact]
    public void It_has_all_entries() => Compare(
        "| number | entry |",
        Enum.GetValues<EntryKind>().Select(kind => $"| {kind:D} | {kind} |"));

    [Fact]
    public void It_has_all_mutations() => Compare(
        "| number | mutation in an entry |",
        Enum.GetValues<MutationKind>().Select(kind => $"| {kind:D} | {kind} |"));

    /// <summary>A type whose bytes have a format says so by constants of these names.</summary>
    [Fact]
    public void It_has_all_formats_and_their_readers() => Compare(
        "| type | format | needs reader | reads up to |",
        from type in Repository.Instance.Product.SelectMany(file => file.Types)
        let numbers = NumbersOf(type)
        let format = numbers.GetValueOrDefault("Format") ?? numbers.GetValueOrDefault("FormatNow")
        where format is not null
        select $"| `{type.Identifier.Text}` | {format} |{Cell(numbers, "ReaderNeeded")}{Cell(numbers, "Reader")}");

    [Fact]
    public void It_has_all_requests_between_nodes() => Compare(
        "| number | request |",
        from number in ProtocolFile.All().SelectMany(file => file.Numbers)
        where number.StartsWith("PartitionCall.", StringComparison.Ordinal)
        let parts = number.Split('.')[1].Split(" = ")
        where parts[0] != "correlation"
        select $"| {parts[1]} | {parts[0]} |");

    private static Dictionary<string, string> NumbersOf(BaseTypeDeclarationSyntax type)
        => type.ChildNodes().OfType<FieldDeclarationSyntax>()
            .Where(field => field.Modifiers.Any(one => one.Text == "const"))
            .SelectMany(field => field.Declaration.Variables)
            .Where(one => one.Initializer!.Value is LiteralExpressionSyntax { Token.Value: int })
            .ToDictionary(one => one.Identifier.Text, one => one.Initializer!.Value.ToString());

    private static string Cell(Dictionary<string, string> numbers, string name)
        => numbers.TryGetValue(name, out string? number) ? $" {number} |" : " |";

    private static string YesNo(bool value) => value ? "yes" : "no";

    /// <param name="head">The first cells of the table's head.</param>
    private static void Compare(string head, IEnumerable<string> code)
    {
        string page = Path.Combine(Repository.Instance.Root, "docs/internals/formats.md");
        int cells = head.Split('|').Length;
        SortedSet<string> there =
        [
            .. File.ReadLines(page)
                .SkipWhile(line => !line.StartsWith(head, StringComparison.Ordinal)).Skip(2)
                .TakeWhile(line => line.StartsWith('|'))
                .Select(line => string.Join('|', line.Split('|').Take(cells - 1)) + "|"),
        ];
        SortedSet<string> expected = [.. code];
        Repository.AssertNone(expected.Except(there), "Rows that docs/internals/formats.md lacks");
        Repository.AssertNone(there.Except(expected), "Rows of docs/internals/formats.md that the code does not have");
    }
}
