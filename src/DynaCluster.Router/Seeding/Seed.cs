using DynaCluster.Files;
using DynaCluster.Files.Sources;
using DynaCluster.Model;
using DynaCluster.Model.Errors;

namespace DynaCluster.Router.Seeding;

/// <summary>The tables and items of --seed. They are validated before anything is created.</summary>
public sealed class Seed
{
    /// <summary>The limit for all items as DynamoDB JSON, which are kept in memory.</summary>
    internal const int BytesMax = 64 << 20;

    internal static string TooManyItems
        => $"A seed can have at most {BytesMax >> 20} MiB of items. Load more with dyna import.";

    internal OrderedDictionary<string, SeedTable> Tables { get; } = [];

    private List<NamedItems> Named { get; } = [];

    private string TableList => $"[{string.Join(", ", Tables.Keys.Take(20))}]";

    /// <param name="paths">Files and directories.</param>
    /// <exception cref="SeedException">A file is missing or invalid.</exception>
    public static Seed Read(IReadOnlyList<string> paths, SeedSettings settings)
    {
        Seed seed = new();
        try
        {
            List<(string File, List<string> Batch)> items = [];

            // A serverless.yml comes first, because it may name files of items beside it.
            foreach (string path in paths.SelectMany(path => SeedFiles.In(path, settings)).Distinct()
                .OrderBy(static path => Path.GetFileNameWithoutExtension(path) != "serverless"))
            {
                if (CloudAssembly.Is(path))
                {
                    seed.DefineAssembly(path, settings);
                }
                else if (SeedFiles.SchemaOfDump(path) is { } schema)
                {
                    seed.Define(schema, settings)
                        .ForEach(table => table.AddItems(SeedFiles.HasPages(path) ? InputFiles.Of(path) : []));
                }
                else if (SeedFiles.TablesInBatch(path) is var batch
                    && (batch.Count > 0 || SeedFiles.TableInName(path) is not null))
                {
                    items.Add((path, batch));
                }
                else if (!seed.Named.Exists(one => one.File == Path.GetFullPath(path)))
                {
                    seed.Define(path, settings);
                }
            }

            HashSet<string> loaded =
                [.. seed.Named.Where(one => seed.TryAddItems(one, settings)).Select(one => one.File)];
            items.RemoveAll(one => loaded.Contains(Path.GetFullPath(one.File)));
            items.ForEach(one => seed.AddItems(one.File, one.Batch, settings));
        }
        catch (Exception e) when (e is InputException or IOException or UnauthorizedAccessException)
        {
            throw new SeedException(e.Message);
        }

        return settings.Parameters.Keys.Except(settings.KnownParameters).FirstOrDefault() is { } unknown
            ? throw new SeedException($"No template has the parameter {unknown}. Names are case-sensitive. Correct it, "
                + "or remove it from --seed-parameters.")
            : seed;
    }

    private static IEnumerable<SeedNode> TablesOf(SeedNode root, SeedSettings settings)
    {
        static bool IsTable(SeedNode node) => DescribedTables.Unwrap(node) is not null
            || (node.Members is not null && (node["TableName"] ?? node["KeySchema"]) is not null);
        SeedNode RequestOf(SeedNode node)
            => DescribedTables.Unwrap(node) is { } table ? DescribedTables.Convert(table, settings) : node;
        return root.Members is null ? root.Elements?.Exists(IsTable) == true ? root.Elements.Select(RequestOf) : []
            : root["Resources"] is not null ? new TemplateTables(new(root, settings), settings).Read()
            : root["DataModel"] is { } model ? model.AsList().Select(table => WorkbenchTables.Convert(table, settings))
            : IsTable(root) ? [RequestOf(root)]
            : [];
    }

    /// <returns>The tables of the file. Only a template may have none.</returns>
    private List<SeedTable> Define(string file, SeedSettings settings)
    {
        SeedNode root = SeedFiles.Parse(file);
        if (ServerlessFile.Is(root))
        {
            SeedNode template = ServerlessFile.ToTemplate(root, settings);
            Named.AddRange(new ServerlessItems(root, new(template, settings), settings).Read());
            root = template;
        }

        List<SeedTable> defined = [];
        foreach (SeedTable table in TablesOf(root, settings).Select(node => new SeedTable(node, settings)))
        {
            defined.Add(TryAdd(table)
                ? table
                : throw table.At.Error(
                    $"The table {table.Name} is also defined at {Tables[table.Name].At}. Remove one."));
        }

        if (defined.Count == 0 && root.Members?.ContainsKey("Resources") != true)
        {
            throw root.At.Error("The file defines no table. Use CreateTable JSON, the output of describe-table, a "
                + "CloudFormation or SAM template, a serverless.yml, or a NoSQL Workbench model. Name a JSON file of "
                + "items TABLE.items.json.");
        }

        if (defined.Count == 0)
        {
            settings.Warn($"{root.At}: The template creates no table.");
        }

        return defined;
    }

    /// <summary>An application may have a stack for each stage or region, with tables of the same names.</summary>
    private void DefineAssembly(string directory, SeedSettings settings)
    {
        SeedTable[] tables = [.. new CloudAssembly(directory).ReadStacks(settings)
            .Where(static stack => stack.Template["Resources"] is not null)
            .SelectMany(stack => new TemplateTables(stack, settings).Read())
            .Select(node => new SeedTable(node, settings))];
        foreach (SeedTable table in tables.Where(table => !TryAdd(table)))
        {
            settings.Warn($"{table.At}: This table is not created, because {Tables[table.Name].At} defines "
                + $"{table.Name} too. To choose a stack, pass its template instead of the directory.");
        }

        if (tables.Length == 0)
        {
            settings.Warn($"{directory}: No stack creates a table.");
        }
    }

    private bool TryAdd(SeedTable table) => Tables.Count < Limits.TablesMax
        ? Tables.TryAdd(table.Name, table)
        : throw table.At.Error(ApiErrors.TooManyTables().Message);

    private bool TryAddItems(NamedItems items, SeedSettings settings)
    {
        string? problem = Tables.GetValueOrDefault(items.Table.AsText()) is { } table
            ? table.TryAddItems(items)
            : $"{items.Table.At}: The seed defines no table {items.Table.Scalar}, but only {TableList}";
        if (problem is not null)
        {
            settings.Warn($"{problem.TrimEnd('.')}. No item of {items.File} is loaded.");
        }

        return problem is null;
    }

    /// <param name="batch">The tables that the file names as a request for batch-write-item.</param>
    private void AddItems(string file, List<string> batch, SeedSettings settings)
    {
        InputFile[] input = [new InputFile(file, file)];
        string? named = SeedFiles.TableInName(file);
        if (batch is [var other] && !Tables.ContainsKey(other) && Tables.GetValueOrDefault(named ?? "") is { } own)
        {
            settings.Warn($"{file}: The seed defines no table {other}, so its items go into {named}.");
            own.AddItems(input);
        }
        else if (batch.Count == 0)
        {
            (Tables.GetValueOrDefault(named ?? "") ?? throw new SeedException($"{file}: The seed defines no table "
                + $"{named}. Define it, or name the file after one of its tables {TableList}.")).AddItems(input);
        }
        else
        {
            batch.ForEach(name => (Tables.GetValueOrDefault(name) ?? throw new SeedException($"{file}: The seed "
                + $"defines no table {name}. Define it, or use one of its tables {TableList}.")).AddItems(input, name));
        }
    }
}
