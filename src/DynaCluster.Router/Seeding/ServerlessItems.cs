namespace DynaCluster.Router.Seeding;

/// <summary>A file of items that a serverless.yml names.</summary>
/// <param name="Table">The name of the table, at its position in the serverless.yml.</param>
internal sealed record NamedItems(SeedNode Table, string File);

/// <summary>Reads the setting "seed" of the plugins serverless-dynamodb and serverless-dynamodb-local.</summary>
/// <param name="template">Resolves a Ref to a table.</param>
internal sealed class ServerlessItems(SeedNode root, TemplateEvaluator template, SeedSettings settings)
{
    private readonly ServerlessVariables _variables = new(root, settings);
    private readonly List<NamedItems> _found = [];

    public List<NamedItems> Read()
    {
        Try(() =>
        {
            string[]? chosen = Setting("start.seed")?.Scalar is { } list and not "true"
                ? list.Split(',', StringSplitOptions.TrimEntries)
                : null;
            foreach ((string name, SeedNode category) in Setting("seed")?.AsObject() ?? [])
            {
                Try(() => (chosen?.Contains(name) == false
                    ? throw category.At.Error($"The setting start.seed does not select the category {name}.")
                    : category.Required("sources").AsList()).ForEach(source => Try(() => AddFiles(source))));
            }
        });
        return _found;
    }

    private SeedNode? Setting(string path) => _variables.Resolve(root.NewText(
        $"${{self:custom.serverless-dynamodb.{path}, self:custom.dynamodb.{path}, null}}")) is { IsNull: false } found
        ? found
        : null;

    private void AddFiles(SeedNode source)
    {
        SeedNode table = source.Required("table");
        table = table.NewText((template.Evaluate(table) ?? table).AsText());
        foreach (SeedNode name in (source["sources"]?.AsList() ?? []).Concat(source["rawsources"]?.AsList() ?? []))
        {
            Try(() =>
            {
                string file = Path.GetFullPath(Path.Combine(Path.GetDirectoryName(root.At.File) ?? "", name.AsText()));
                _found.Add(Path.GetExtension(file) is ".js" or ".cjs" or ".mjs" or ".ts"
                    ? throw name.At.Error($"A seed runs no program. Save the items of {name.Scalar} as JSON.")
                    : File.Exists(file) ? new NamedItems(table, file)
                    : throw name.At.Error($"{file} does not exist."));
            });
        }
    }

    /// <summary>The file belongs to the plugins, so a part that cannot be used here does not stop the start.</summary>
    private void Try(Action read)
    {
        try
        {
            read();
        }
        catch (SeedException e)
        {
            settings.Warn(e.Message + " These items are not loaded.");
        }
    }
}
