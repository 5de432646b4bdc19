using System.Text;
using System.Text.Json;
using DynaCluster.Files;
using DynaCluster.Files.Sources;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Imports;
using DynaCluster.Router.Recovery;
using DynaCluster.Router.Tables;
using Google.Protobuf;

namespace DynaCluster.Router.Seeding;

/// <summary>A validated table of a seed, with its items.</summary>
internal sealed class SeedTable
{
    private const string ItemsMember = "Items";
    private const string TtlMember = "TimeToLiveSpecification";
    private const string RecoveryMember = "PointInTimeRecoverySpecification";

    private readonly SeedSettings _settings;
    private readonly TableSchema _schema;

    /// <param name="node">A CreateTable request, which may also have the three members above.</param>
    public SeedTable(SeedNode node, SeedSettings settings)
    {
        (At, _settings) = (node.At, settings);
        Request = SeedMessages.Read<CreateTableRequest>(node, ItemsMember, TtlMember, RecoveryMember);
        Outcome<TableDefinition> draft = CreateTableOperation.DraftOf(Request, settings.Router);
        _schema = draft.Error is { } error ? throw At.Error(error.Message) : TableSchemas.From(draft.Value);
        if (node[TtlMember] is { } ttl && SeedMessages.Read<TimeToLiveSpecification>(ttl) is var expiry
            && bool.Parse(ttl.Required("Enabled").AsText()))
        {
            Ttl = expiry.AttributeName.Length is > 0 and <= byte.MaxValue
                ? expiry
                : throw ttl.At.Error("The AttributeName must have 1 to 255 characters.");
        }

        if (node[RecoveryMember] is { } recovery
            && SeedMessages.Read<PointInTimeRecoverySpecification>(recovery) is { PointInTimeRecoveryEnabled: true } on)
        {
            Recovery = UpdateContinuousBackupsOperation.Check(on) is { } invalid
                ? throw recovery.At.Error(invalid.Message)
                : on;
        }

        if (node[ItemsMember]?.AsList() is [_, ..] items)
        {
            JsonSerializerOptions deep = new() { MaxDepth = 3 * JsonSeedParser.DepthMax };
            byte[] lines = Encoding.UTF8.GetBytes(string.Join('\n', items.Select(item => item.Members is null
                ? throw item.At.Error("An item must be an object.")
                : item.ToJson(IsTyped(item))?.ToJsonString(deep))));
            InputFile file = new(At.File, null) { Stored = new(lines.Length, () => new MemoryStream(lines)) };
            AddItems([file], FileFormat.Json, batch: null, row => items[(int)row.Line - 1].At.ToString());
        }
    }

    public SeedPosition At { get; }

    public string Name => _schema.Name;

    public CreateTableRequest Request { get; }

    public TimeToLiveSpecification? Ttl { get; }

    public PointInTimeRecoverySpecification? Recovery { get; }

    public List<LoadRow> Rows { get; } = [];

    /// <param name="batch">The table's name in a file for batch-write-item; null for other files.</param>
    public void AddItems(IReadOnlyList<InputFile> files, string? batch = null)
        => AddItems(files, format: null, batch, PositionOf);

    /// <summary>Adds all items of a file, or none.</summary>
    /// <returns>Why none were added; null on success.</returns>
    public string? TryAddItems(NamedItems items)
    {
        (int rows, long bytes) = (Rows.Count, _settings.ItemBytes);
        try
        {
            AddItems([new InputFile(items.File, items.File)], format: null, batch: null, PositionOf, items);
            return null;
        }
        catch (Exception e) when (e is SeedException or InputException or IOException or UnauthorizedAccessException)
        {
            Rows.RemoveRange(rows, Rows.Count - rows);
            _settings.ItemBytes = bytes;
            return e.Message;
        }
    }

    private static string PositionOf(Row row) => $"{row.File}:{row.Line}";

    private bool IsTyped(SeedNode item)
        => item[Request.KeySchema[0].AttributeName]?.Members?.Keys.FirstOrDefault() is "S" or "N" or "B";

    private void AddItems(
        IReadOnlyList<InputFile> files, FileFormat? format, string? batch, Func<Row, string> positionOf,
        NamedItems? named = null)
    {
        using ItemWriter scratch = new();
        using RowSource source = new(files, new ReadOptions
        {
            Keys = [.. Request.KeySchema.Select(static key => key.AttributeName)],
            KeyTypes = Request.AttributeDefinitions
                .ToDictionary(static one => one.AttributeName, static one => one.AttributeType),
            Format = format,
            SourceTable = batch,
            IsOfSeed = true,
            Tell = _settings.Warn,
        });
        while (source.Next() is { } row)
        {
            scratch.Reset();
            byte[] json = named is null || row.Error is not null ? row.Json : named.DecodeBuffers(row.Json);
            LoadRow item = new() { Json = UnsafeByteOperations.UnsafeWrap(json), Deletes = row.Deletes };
            _settings.ItemBytes += row.Json.Length;
            string? error = _settings.ItemBytes > Seed.BytesMax
                ? Seed.TooManyItems
                : row.Error ?? TableLoader.Encode(item, _schema, scratch);
            Rows.Add(error is null ? item : throw new SeedException($"{positionOf(row)}: {error}"));
        }
    }
}
