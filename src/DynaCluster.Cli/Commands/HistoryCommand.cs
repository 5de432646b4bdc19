using System.CommandLine;
using System.Text.Json.Nodes;
using DynaCluster.Cli.Moving;
using DynaCluster.Cli.Views;
using DynaCluster.Client.Errors;
using DynaCluster.Files.Json;
using DynaCluster.Model;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna table history: shows the versions of one item.</summary>
internal sealed class HistoryCommand(CliContext context)
{
    private readonly BackupAction _action = new(context);
    private readonly Argument<string> _table = new("TABLE") { Description = "The name of the table." };

    private readonly Argument<string[]> _values = new("KEY")
    {
        Description = "The values of the partition key and of the sort key. Give binary values in Base64.",
        Arity = new ArgumentArity(0, 2),
    };

    private readonly Option<string?> _key = Arguments.Text(
        "--key", "JSON", """The key in DynamoDB JSON instead, which needs no DescribeTable: '{"id": {"S": "7"}}'.""");

    private readonly Option<long?> _from = RestoreTime.Option(
        "The start of the period. Default: a day before its end.", context.Time, "--from");

    private readonly Option<long?> _to = RestoreTime.Option(
        "The end of the period. Default: now.", context.Time, "--to");

    private readonly Option<int?> _limit = Arguments.Number(
        "--limit", "N", $"Show the latest N changes. Default: {Limits.HistoryChangesDefault}.", 1,
        Limits.HistoryChangesMax);

    public Command Create()
    {
        Command command = new(
            "history", "Show the versions of one item, oldest first. The table needs point-in-time recovery.")
        {
            _table, _values, _key, _from, _to, _limit, _action.Json,
        };
        Arguments.Require(command, has => has(_values) != has(_key), "Specify either the key's values or --key.");
        _action.Connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            await using BackupSession session =
                await BackupAction.OpenAsync(context, _action.Connector, parsed, needsStatus: false, token);
            HistoryRequest request = new()
            {
                TableName = parsed.GetRequiredValue(_table),
                Key = await KeyOfAsync(parsed, session, token),
                FromMs = parsed.GetValue(_from) ?? 0,
                ToMs = parsed.GetValue(_to) ?? 0,
                Limit = (uint)(parsed.GetValue(_limit) ?? 0),
            };
            HistoryResponse history =
                await session.Progress.WaitAsync("Reading the journal", session.Admin.ReadHistoryAsync(request, token));
            return _action.Print(parsed, Json(history), Lines(request, history));
        });
        return command;
    }

    private static IEnumerable<string> Lines(HistoryRequest request, HistoryResponse history)
    {
        string period = $"from {JobView.Time(history.FromMs)} to {JobView.Time(history.ToMs)}";
        long wantedMs = request.FromMs != 0 ? request.FromMs : history.ToMs - TimeSpan.MillisecondsPerDay;
        string further = history.FromMs > wantedMs ? "The journal begins there." : "--from searches further back.";
        static string Line(string time, AttributeMap? item, string absent)
            => $"{time,-24}  {(item is null ? absent : ItemJson.Of(item, JsonStyle.Marked))}";
        return history.Changes.Count == 0 ? [$"The item did not change {period}. {further}"] :
        [
            $"The item's changes {period}"
                + (history.Omitted == 0 ? ":" : $", without the first {history.Omitted:N0} (see --to and --limit):"),
            Line("before", history.Before, "(no item)"),
            .. history.Changes.Select(static change => Line(JobView.Time(change.TimeMs), change.Item, "(deleted)")),
        ];
    }

    private static JsonObject Json(HistoryResponse history)
    {
        static JsonNode? Item(AttributeMap? item) => item is null
            ? null
            : JsonNode.Parse(ItemJson.Of(item, JsonStyle.Typed), documentOptions: new() { MaxDepth = 128 });
        return new JsonObject
        {
            ["from"] = JobView.Time(history.FromMs),
            ["to"] = JobView.Time(history.ToMs),
            ["omitted"] = history.Omitted,
            ["before"] = Item(history.Before),
            ["changes"] = CapacityText.Array(history.Changes.Select(static change
                => new JsonObject { ["time"] = JobView.Time(change.TimeMs), ["item"] = Item(change.Item) })),
        };
    }

    private async Task<AttributeMap> KeyOfAsync(ParseResult parsed, BackupSession session, CancellationToken token)
    {
        AttributeMap key = new();
        if (parsed.GetValue(_key) is { } json)
        {
            ValueText.Read(_key, () => ValueText.AddTyped(key.Values, json));
            return key;
        }

        TableDescription table;
        try
        {
            table = await session.Client.DescribeTableAsync(parsed.GetRequiredValue(_table), token);
        }
        catch (ResourceNotFoundException e)
        {
            throw new CliException($"{e.Message}. `dyna table list` shows the tables.", e);
        }

        string[] values = parsed.GetRequiredValue(_values);
        if (values.Length != table.KeySchema.Count)
        {
            throw new CliException(
                $"Give one value for each attribute of the key {TableView.KeyOf(table, table.KeySchema)}.");
        }

        foreach ((KeySchemaElement attribute, string text) in table.KeySchema.Zip(values))
        {
            key.Values[attribute.AttributeName] = ValueText.OfKey(table, attribute.AttributeName, text);
        }

        return key;
    }
}
