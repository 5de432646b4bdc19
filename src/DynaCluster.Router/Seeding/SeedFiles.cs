using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using DynaCluster.Files.Json;

namespace DynaCluster.Router.Seeding;

/// <summary>Finds the files of a seed, tells their kinds apart, and parses those that define tables.</summary>
internal static partial class SeedFiles
{
    private const int DefinitionBytesMax = 16 << 20;
    private const string DumpSchema = "schema.json";

    /// <summary>The kind of a JSON file shows within this many characters.</summary>
    private const int HeadLength = 4096;

    private static readonly string[] s_itemSuffixes = [".items.json", ".jsonl", ".ndjson", ".csv", ".tsv", ".ion"];
    private static readonly string[] s_definitionSuffixes = [".json", ".yaml", ".yml", ".template"];

    /// <summary>dynamodump saves the whole response to DescribeTable.</summary>
    [GeneratedRegex("""\A\s*\{\s*"(Table|ResponseMetadata)"\s*:""")]
    private static partial Regex DumpStart { get; }

    /// <summary>Lists the files that a path of --seed stands for, and its directories that dynamodump has written.
    /// The directory of a dump or of cdk synth stands for itself.</summary>
    public static string[] In(string path, SeedSettings settings)
    {
        if (!Directory.Exists(path))
        {
            return File.Exists(path) ? [path] : throw new SeedException($"{path} does not exist. Check --seed.");
        }

        if ((SchemaOfDump(path) is not null && HasPages(path)) || CloudAssembly.Is(path))
        {
            return [path];
        }

        // The options leave out hidden files.
        ILookup<bool, string> entries = Directory.EnumerateFileSystemEntries(
                path, "*", new EnumerationOptions { IgnoreInaccessible = false })
            .Order(StringComparer.Ordinal)
            .ToLookup(static entry => Directory.Exists(entry)
                ? SchemaOfDump(entry) is not null
                : SuffixOf(entry, [.. s_itemSuffixes, .. s_definitionSuffixes]) is not null);
        foreach (string other in entries[false])
        {
            settings.Warn($"{other} is not read, because it is a directory or has an unknown extension.");
        }

        return entries.Contains(true)
            ? [.. entries[true]]
            : throw new SeedException($"{path} contains no JSON or YAML file. Check --seed.");
    }

    /// <returns>Null unless the path is the directory of one table in a dump.</returns>
    public static string? SchemaOfDump(string path)
        => Path.Join(path, DumpSchema) is var file && File.Exists(file)
            && DumpStart.IsMatch(HeadOf(file)) ? file : null;

    public static bool HasPages(string dump)
        => Path.Join(dump, "data") is var data && Directory.Exists(data) && Directory.EnumerateFiles(data).Any();

    /// <returns>The table after which a file of items is named; null for other files.</returns>
    public static string? TableInName(string file)
        => SuffixOf(file, s_itemSuffixes) is { } suffix ? Path.GetFileName(file)[..^suffix.Length] : null;

    /// <returns>The tables that a file for batch-write-item names; none for other files.</returns>
    public static List<string> TablesInBatch(string file)
    {
        if (SuffixOf(file, [".json", ".jsonl", ".ndjson"]) is null || HeadOf(file) is var head
            && !head.Contains("\"PutRequest\"", StringComparison.Ordinal)
            && !head.Contains("\"DeleteRequest\"", StringComparison.Ordinal))
        {
            return [];
        }

        byte[] text = new FileInfo(file).Length <= 4L * Seed.BytesMax // it may be indented
            ? Encoding.UTF8.GetBytes(File.ReadAllText(file))
            : throw new SeedException($"{file}: {Seed.TooManyItems}");
        Utf8JsonReader json = new(text, TypedJson.Reading with { AllowMultipleValues = true });
        List<string> tables = [];
        try
        {
            while (json.Read())
            {
                if (json.TokenType == JsonTokenType.PropertyName && json.GetString() is not "RequestItems" and { } name)
                {
                    tables.AddRange(StartsRequests(json) ? [name] : []);
                    json.Skip();
                }
            }
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // The reader of the file reports this with its line.
        }

        return [.. tables.Distinct()];
    }

    public static SeedNode Parse(string file)
    {
        if (new FileInfo(file).Length > DefinitionBytesMax)
        {
            throw new SeedException(
                $"{file}: The file is larger than {DefinitionBytesMax >> 20} MiB. Move its items to TABLE.jsonl.");
        }

        byte[] bytes = File.ReadAllBytes(file);
        using StreamReader reader = new(new MemoryStream(bytes)); // detects a byte-order mark
        string text = reader.ReadToEnd();
        if (reader.CurrentEncoding is UTF8Encoding && !Utf8.IsValid(bytes))
        {
            ReadOnlySpan<char> valid = text.AsSpan(0, text.IndexOf('\uFFFD'));
            throw new SeedPosition(file, valid.Count('\n') + 1, valid.Length - valid.LastIndexOf('\n'))
                .Error("The text is not UTF-8. Save the file in that encoding.");
        }

        bool isJson = SuffixOf(file, [".json", ".yaml", ".yml"]) is { } suffix
            ? suffix == ".json"
            : text.AsSpan().TrimStart() is ['{' or '[', ..];
        return string.IsNullOrWhiteSpace(text) ? throw new SeedPosition(file, 1, 1).Error("The file is empty.")
            : isJson ? new JsonSeedParser(file, Encoding.UTF8.GetBytes(text)).Parse()
            : new YamlSeedParser(file, text).Parse();
    }

    /// <param name="json">At the name of a member.</param>
    private static bool StartsRequests(Utf8JsonReader json)
        => json.Read() && json.TokenType == JsonTokenType.StartArray && json.Read() && json.Read()
            && json.TokenType == JsonTokenType.PropertyName && json.GetString() is "PutRequest" or "DeleteRequest";

    private static string HeadOf(string file)
    {
        using StreamReader reader = new(file); // detects a byte-order mark
        char[] head = new char[HeadLength];
        return new string(head, 0, reader.ReadBlock(head));
    }

    private static string? SuffixOf(string file, string[] suffixes)
        => Array.Find(suffixes, suffix => file.EndsWith(suffix, StringComparison.OrdinalIgnoreCase));
}
