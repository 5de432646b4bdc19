using System.Text.Json;
using DynaCluster.Client.Errors;
using DynaCluster.Files;
using DynaCluster.Files.Csv;
using DynaCluster.Files.Sources;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Moving;

/// <summary>
/// Imports files into a table: with ordinary writes if the table exists, or as a bulk import if it is new.
/// </summary>
internal sealed class FileImport(TargetTable table, ProgressLine progress)
{
    private const int SampleItems = 1_000;

    /// <param name="options">Its keys are those that were said, perhaps none.</param>
    /// <param name="restarts">A half-loaded table goes first.</param>
    public async Task<ImportProgress> RunAsync(
        IReadOnlyList<InputFile> files, ReadOptions options, bool restarts, CancellationToken token)
    {
        TableDescription? there = await table.FindAsync(token);
        bool isNew = there is null or { TableStatus: "CREATING" };
        CreateTableRequest? dumped = isNew && options.Keys.Count == 0 ? ReadSchema(files) : null;
        table.KeepsUnindexable = files.Any(static file => file.SchemaPath is not null);
        options = !isNew ? For(there!, options) with { ExistingTypes = await SampleTypesAsync(token) } // it is there
            : dumped is not null ? options with { Keys = [.. dumped.KeySchema.Select(static key => key.AttributeName)] }
            : options;
        if (options.Keys.Count == 0)
        {
            throw new CliException(
                $"The table {table.Name} does not exist. To create it, specify its key with --key NAME[:TYPE][,SORT].");
        }

        using RowSource rows = new(files, options with { Advanced = table.ShowStatus });
        table.Status = () => $"{ProgressLine.Bar(rows.Share)}reading the first rows, {rows.BytesRead >> 20:N0} MB read";
        IReadOnlyList<Row> first = rows.Preview();
        if (!isNew)
        {
            return await table.FillAsync(rows, new ImportJob(), options.Keys, token);
        }

        CreateTableRequest wanted = dumped ?? Draft(options, first);
        await (restarts && there is not null ? table.DeleteAsync(token) : Task.CompletedTask);
        ImportJob job;
        try
        {
            job = await table.Client.BeginLoadAsync(wanted, rows.Identity, token);
        }
        catch (ResourceInUseException)
        {
            throw new CliException($"{table.Name} has an unfinished import from other files or with other options. Run "
                + "the original command to resume it, or add --restart to delete the table and start over.");
        }

        ImportProgress done = await table.FillAsync(rows, job, options.Keys, token);
        await table.EndAsync(job, done, token);
        return done;
    }

    private static ReadOptions For(TableDescription table, ReadOptions options)
    {
        string[] keys = [.. table.KeySchema.Select(static key => key.AttributeName)];
        Dictionary<string, string> types = table.AttributeDefinitions
            .ToDictionary(static one => one.AttributeName, static one => one.AttributeType);
        return (options.Keys.Count == 0 || options.Keys.SequenceEqual(keys))
            && keys.All(key => options.Types.GetValueOrDefault(key, types[key]) == types[key])
            ? options with { Keys = keys, KeyTypes = types }
            : throw new CliException($"{table.TableName} exists with the key "
                + $"{string.Join(',', keys.Select(key => $"{key}:{types[key]}"))}. Omit --key.");
    }

    /// <summary>The table that a dynamodump directory describes, or null for other input.</summary>
    private CreateTableRequest? ReadSchema(IReadOnlyList<InputFile> files)
    {
        if (files.Select(static file => file.SchemaPath).Distinct().ToArray() is not [{ } path])
        {
            return null;
        }

        try
        {
            TableSpecification schema = new(JsonElement.Parse(File.ReadAllText(path)).At("Table"));
            CreateTableRequest request = schema.Draft(table.Name);
            progress.Say($"{table.Name} is a new table with the keys and indexes in {path}.");
            return request;
        }
        catch (Exception e) when (
            e is JsonException or InvalidOperationException or ArgumentException or FormatException)
        {
            throw new CliException($"{path} is not the output of DescribeTable. Copy it again, or use --key.", e);
        }
    }

    /// <summary>For each attribute in the table's first items, the --types entry that fits its values. It is S only if
    /// all values are strings.</summary>
    private async Task<Dictionary<string, string>> SampleTypesAsync(CancellationToken token)
    {
        ScanResponse page;
        try
        {
            page = await table.ScanPageAsync(
                new ScanRequest { TableName = table.Name, Limit = SampleItems, ConsistentRead = true }, token);
        }
        catch (DynaException e) when (e.Name == "AccessDeniedException")
        {
            return []; // as for an empty table
        }

        return page.Items.SelectMany(static item => item.Values)
            .GroupBy(static one => one.Key, static one => CsvFileWriter.ColumnTypeOf(one.Value))
            .ToDictionary(static name => name.Key, static name => name.Except(["S"]).ToArray() switch
            {
                [] => "S",
                [var type] => type,
                _ => "JSON",
            });
    }

    /// <summary>A key whose type is not said has that of the first row with it.</summary>
    private CreateTableRequest Draft(ReadOptions options, IReadOnlyList<Row> rows)
    {
        JsonDocumentOptions reading = new()
        {
            MaxDepth = 1024,
            AllowTrailingCommas = true,
            CommentHandling = JsonCommentHandling.Skip,
        };
        CreateTableRequest request = new() { TableName = table.Name, BillingMode = "PAY_PER_REQUEST" };
        foreach ((string key, string role) in options.Keys.Zip(["HASH", "RANGE"]))
        {
            string? said = options.Types.GetValueOrDefault(key);
            string type = rows.Count == 0 ? said ?? "S" : rows
                .SelectMany(row => JsonElement.Parse(row.Json, reading).EnumerateObject())
                .Where(one => one.NameEquals(key) && one.Value.ValueKind == JsonValueKind.Object)
                .SelectMany(static one => one.Value.EnumerateObject()).Select(static one => one.Name)
                .FirstOrDefault(found => found is "S" or "N" or "B" && found == (said ?? found))
                ?? throw new CliException(
                    $"None of the first rows has the key {key}{(said is null ? "" : ":" + said)}: "
                    + "correct --key, or rename the attribute with --rename OLD=NEW.");
            request.KeySchema.Add(new KeySchemaElement { AttributeName = key, KeyType = role });
            request.AttributeDefinitions.Add(new AttributeDefinition { AttributeName = key, AttributeType = type });
        }

        IEnumerable<string> keys = request.AttributeDefinitions.Select(
            static one => $"{one.AttributeName}:{one.AttributeType}");
        progress.Say($"{table.Name} is a new table with the key {string.Join(',', keys)}.");
        return request;
    }
}
