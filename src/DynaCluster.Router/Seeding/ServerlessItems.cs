using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;

namespace DynaCluster.Router.Seeding;

/// <summary>A file of items that a serverless.yml names.</summary>
/// <param name="Table">The name of the table, at its position in the serverless.yml.</param>
/// <param name="IsRaw">It is listed under "rawsources", whose items are in DynamoDB JSON.</param>
internal sealed record NamedItems(SeedNode Table, string File, bool IsRaw)
{
    /// <summary>The plugins store an attribute that is the JSON form of a Node.js Buffer as a binary value.</summary>
    /// <param name="json">An item of the file, in DynamoDB JSON.</param>
    public byte[] DecodeBuffers(byte[] json)
    {
        if (IsRaw || json.AsSpan().IndexOf("\"Buffer\""u8) < 0
            || JsonNode.Parse(json, null, new() { MaxDepth = 3 * JsonSeedParser.DepthMax }) is not JsonObject item)
        {
            return json;
        }

        foreach ((string name, JsonNode? value) in item.ToArray())
        {
            if (value?["M"] is JsonObject map && map["type"]?["S"]?.ToString() == "Buffer"
                && map["data"]?["L"] is JsonArray data)
            {
                item[name] = new JsonObject { ["B"] = Convert.ToBase64String([.. data.Select(ByteOf)]) };
            }
        }

        return Encoding.UTF8.GetBytes(item.ToJsonString(new() { MaxDepth = 3 * JsonSeedParser.DepthMax }));
    }

    private byte ByteOf(JsonNode? element)
        => byte.TryParse(element?["N"]?.ToString(), CultureInfo.InvariantCulture, out byte value)
            ? value
            : throw new SeedException($"{File}: The data of a Buffer must be numbers from 0 to 255.");
}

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
        List<SeedNode> raw = source["rawsources"]?.AsList() ?? [];
        foreach (SeedNode name in (source["sources"] ?? source["rawsources"]) is null
            ? throw source.At.Error("The entry names no file. Add sources or rawsources.")
            : (source["sources"]?.AsList() ?? []).Concat(raw))
        {
            Try(() =>
            {
                string file = Path.GetFullPath(Path.Combine(Path.GetDirectoryName(root.At.File) ?? "", name.AsText()));
                _found.Add(Path.GetExtension(file) is ".js" or ".cjs" or ".mjs" or ".ts"
                    ? throw name.At.Error($"A seed runs no program. Save the items of {name.Scalar} as JSON.")
                    : File.Exists(file) ? new NamedItems(table, file, raw.Contains(name))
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
