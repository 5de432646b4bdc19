using System.Text;
using System.Text.Unicode;
using DynaCluster.Files;
using DynaCluster.Model;
using DynaCluster.Model.Errors;

namespace DynaCluster.Router.Seeding;

/// <summary>The tables and items of --seed. They are validated before anything is created.</summary>
public sealed class Seed
{
    /// <summary>The limit for all items as DynamoDB JSON, which are held in memory.</summary>
    internal const int BytesMax = 64 << 20;

    private const int DefinitionBytesMax = 16 << 20;

    private static readonly string[] s_itemSuffixes = [".items.json", ".jsonl", ".ndjson", ".csv", ".tsv", ".ion"];
    private static readonly string[] s_definitionSuffixes = [".json", ".yaml", ".yml", ".template"];

    internal OrderedDictionary<string, SeedTable> Tables { get; } = [];

    /// <param name="paths">Files and directories.</param>
    /// <exception cref="SeedException">A file is missing or invalid.</exception>
    public static Seed Read(IReadOnlyList<string> paths, SeedSettings settings)
    {
        Seed seed = new();
        try
        {
            foreach (string file in paths.SelectMany(path => FilesOf(path, settings)).Distinct()
                .OrderBy(static file => SuffixOf(file, s_itemSuffixes) is not null))
            {
                seed.Add(file, settings);
            }
        }
        catch (Exception e) when (e is InputException or IOException or UnauthorizedAccessException)
        {
            throw new SeedException(e.Message);
        }

        return settings.Parameters.Keys.Except(settings.KnownParameters).FirstOrDefault() is { } unknown
            ? throw new SeedException($"No template has the parameter {unknown}. Remove it from --seed-parameters.")
            : seed;
    }

    private void Add(string file, SeedSettings settings)
    {
        if (SuffixOf(file, s_itemSuffixes) is { } suffix)
        {
            string name = Path.GetFileName(file)[..^suffix.Length];
            (Tables.GetValueOrDefault(name) ?? throw new SeedException($"{file}: The seed defines no table {name}. "
                + $"Define it, or name the file after one of its tables [{string.Join(", ", Tables.Keys.Take(20))}]."))
                .AddItems(file);
            return;
        }

        SeedNode root = Parse(file);
        int before = Tables.Count;
        foreach (SeedTable table in TablesOf(root, settings).Select(node => new SeedTable(node, settings)))
        {
            if (!Tables.TryAdd(table.Name, table))
            {
                throw table.At.Error($"The table {table.Name} is also defined at {Tables[table.Name].At}. Remove one.");
            }

            if (Tables.Count > Limits.TablesMax)
            {
                throw table.At.Error(ApiErrors.TooManyTables().Message);
            }
        }

        if (Tables.Count == before && root.Members?.ContainsKey("Resources") == true)
        {
            settings.Warn($"{root.At}: The template creates no table.");
        }
        else if (Tables.Count == before)
        {
            throw root.At.Error("The file defines no table. Use CreateTable JSON, a CloudFormation or SAM template, or "
                + "a NoSQL Workbench model. Name a JSON file of items TABLE.items.json.");
        }
    }

    private static IEnumerable<SeedNode> TablesOf(SeedNode root, SeedSettings settings)
    {
        static bool IsTable(SeedNode node)
            => node.Members is not null && (node["TableName"] ?? node["KeySchema"]) is not null;
        return root.Members is null ? root.Elements?.Exists(IsTable) == true ? root.Elements : []
            : root["Resources"] is not null ? new TemplateTables(root, settings).Read()
            : root["DataModel"] is { } model ? model.AsList().Select(table => WorkbenchTables.Convert(table, settings))
            : IsTable(root) ? [root]
            : [];
    }

    private static SeedNode Parse(string file)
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

    private static string[] FilesOf(string path, SeedSettings settings)
    {
        if (!Directory.Exists(path))
        {
            return File.Exists(path) ? [path] : throw new SeedException($"{path} does not exist. Check --seed.");
        }

        // The options leave out hidden files.
        ILookup<bool, string> entries = Directory.EnumerateFileSystemEntries(
                path, "*", new EnumerationOptions { IgnoreInaccessible = false })
            .Order(StringComparer.Ordinal)
            .ToLookup(static file => SuffixOf(file, [.. s_itemSuffixes, .. s_definitionSuffixes]) is not null);
        foreach (string other in entries[false])
        {
            settings.Warn($"{other} is not read, because it is a directory or has an unknown extension.");
        }

        return entries.Contains(true)
            ? [.. entries[true]]
            : throw new SeedException($"{path} contains no JSON or YAML file. Check --seed.");
    }

    private static string? SuffixOf(string file, string[] suffixes)
        => Array.Find(suffixes, suffix => file.EndsWith(suffix, StringComparison.OrdinalIgnoreCase));
}
