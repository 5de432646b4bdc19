using System.Text;
using System.Text.Json;
using DynaCluster.Capacity.Metering;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Tables;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Router.Json;

namespace DynaCluster.Router.Requests;

/// <summary>
/// Throttles a JSON request for tables that an overloaded node has closed, and reads only their names for that. In
/// every doubtful case it leaves the decision to the operation. Thread-safe.
/// </summary>
/// <param name="action">Null for a transaction, whose parts have their own.</param>
internal sealed class EarlyThrottle(ItemContext context, PolicyAction? action)
{
    private static readonly string[] s_operations =
        ["GetItem", "PutItem", "UpdateItem", "DeleteItem", "Query", "Scan", "BatchGetItem", "BatchWriteItem"];

    private readonly TableMeters _meters = context.Router.Capacity.Meters;
    private readonly bool _isBatch = action == ItemActions.BatchGetItem || action == ItemActions.BatchWriteItem;
    private readonly bool _readsIndexes = action == ItemActions.Query || action == ItemActions.Scan;

    /// <returns>Null if the operation is always parsed first.</returns>
    public static EarlyThrottle? Of(string operation, ItemContext context)
        => s_operations.Contains(operation) ? new(context, PolicyAction.Of(operation))
            : operation is "TransactGetItems" or "TransactWriteItems" ? new(context, action: null)
            : null;

    /// <returns>Null if the operation must run.</returns>
    public ApiError? Find(RequestBody body, RequestAccess access)
    {
        if (!_meters.IsShedding || body.Span is not [(byte)'{', ..])
        {
            return null;
        }

        List<NamedTable> names = new(1);
        string? index = ReadNames(body.Memory, names);

        // A batch can succeed in part. A transaction's admission ends at its first closed table.
        int deciding = action is null ? 1 : names.Count;
        if (names.Count is 0 or > Limits.BatchGetKeysMax || !names.Take(deciding).All(IsClosed))
        {
            return null;
        }

        if (action is null && names.Exists(named => named.Action == ItemActions.GetItem != access.Permit.IsReadOnly))
        {
            return null; // the action belongs to the other kind of transaction
        }

        var uses = new (TableSchema Table, uint Index, int Items)[names.Count];
        for (int at = 0; at < uses.Length; at++)
        {
            // A caller who may not use the table must not learn that it exists, or count as its load.
            TableLookup table = context.FindTable(access, names[at].Action, names[at].Name, index);
            if (table.Missing is not null || access.HasItemConditions || FindIndex(table.Schema, index) is not { } id)
            {
                access.Restart();
                return null;
            }

            uses[at] = (table.Schema, id, names[at].Items);
        }

        access.NamedTable = names[0].Name; // the access patterns show the rejection under this table
        ApiError? first = null;
        foreach ((TableSchema table, uint id, int items) in uses.AsSpan(0, deciding))
        {
            TableCharges charges = context.Router.Charges(access, table);
            charges.Count(id);
            ApiError error = charges.Shed(id, !access.Permit.IsReadOnly, Math.Min(items, Limits.BatchGetKeysMax));
            first ??= error;
        }

        return first;
    }

    private static uint? FindIndex(TableSchema table, string? name) => name is null
        ? 0
        : table.GlobalIndexes.FirstOrDefault(index => index.Name == name)?.Id
            ?? table.LocalIndexes.FirstOrDefault(index => index.Name == name)?.Id;

    /// <summary>The text keeps its escapes, with which it is no name of a table or an index.</summary>
    private static ReadOnlyMemory<byte> TextOf(ref Utf8JsonReader json, ReadOnlyMemory<byte> body)
        => body.Slice((int)json.TokenStartIndex + 1, json.ValueSpan.Length);

    /// <summary>Skips a table's part of a batch, which is a list of writes or has a list of keys.</summary>
    private static int CountItems(ref Utf8JsonReader json)
    {
        int items = 0, depth = json.CurrentDepth;
        bool hasParts = json.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray;
        while (hasParts && json.Read() && json.CurrentDepth > depth)
        {
            if (json.TokenType == JsonTokenType.StartObject)
            {
                items++;
                json.Skip();
            }
            else if (json.TokenType == JsonTokenType.PropertyName && !json.ValueSpan.SequenceEqual("Keys"u8))
            {
                json.Skip();
            }
        }

        return items;
    }

    /// <summary>Reads a transaction's list, whose elements have the form {"Put": {"TableName": …}}.</summary>
    private static void ReadActions(ref Utf8JsonReader json, ReadOnlyMemory<byte> body, List<NamedTable> tables)
    {
        PolicyAction? kind = null;
        for (int depth = json.CurrentDepth; json.Read() && json.CurrentDepth > depth;)
        {
            if (json.TokenType == JsonTokenType.PropertyName && json.CurrentDepth == depth + 2)
            {
                kind = json.ValueSpan.SequenceEqual("Get"u8) ? ItemActions.GetItem
                    : json.ValueSpan.SequenceEqual("Put"u8) ? ItemActions.PutItem
                    : json.ValueSpan.SequenceEqual("Update"u8) ? ItemActions.UpdateItem
                    : json.ValueSpan.SequenceEqual("Delete"u8) ? ItemActions.DeleteItem
                    : json.ValueSpan.SequenceEqual("ConditionCheck"u8) ? ItemActions.ConditionCheckItem
                    : null;
            }
            else if (json.TokenType == JsonTokenType.PropertyName)
            {
                if (kind is not null && tables.Count <= Limits.BatchGetKeysMax
                    && json.ValueSpan.SequenceEqual("TableName"u8)
                    && json.Read() && json.TokenType == JsonTokenType.String)
                {
                    tables.Add(new(TextOf(ref json, body), kind, Items: 1));
                }

                json.Skip();
            }
        }
    }

    private bool IsClosed(NamedTable named)
        => TableLookup.Find(context.Router.Catalog.Current, context.Router.Options, named.Name, all: false)
            is { NameError: null, Missing: null } table && _meters.Of(table.Schema).IsShed;

    /// <returns>The name of the index, or null.</returns>
    private string? ReadNames(ReadOnlyMemory<byte> body, List<NamedTable> tables)
    {
        string? index = null;
        Utf8JsonReader json = JsonText.Read(body.Span);
        json.Read();
        while ((tables.Count == 0 || _readsIndexes) && json.Read() && json.TokenType == JsonTokenType.PropertyName)
        {
            ReadOnlySpan<byte> member = json.ValueSpan;
            json.Read();
            if (action is null)
            {
                if (json.TokenType == JsonTokenType.StartArray && member.SequenceEqual("TransactItems"u8))
                {
                    ReadActions(ref json, body, tables);
                }
            }
            else if (_isBatch && json.TokenType == JsonTokenType.StartObject && member.SequenceEqual("RequestItems"u8))
            {
                while (tables.Count <= Limits.BatchGetKeysMax && json.Read()
                    && json.TokenType == JsonTokenType.PropertyName)
                {
                    ReadOnlyMemory<byte> name = TextOf(ref json, body);
                    json.Read();
                    tables.Add(new(name, action, CountItems(ref json)));
                }
            }
            else if (!_isBatch && json.TokenType == JsonTokenType.String && member.SequenceEqual("TableName"u8))
            {
                tables.Clear();
                tables.Add(new(TextOf(ref json, body), action, Items: 1));
            }
            else if (_readsIndexes && json.TokenType == JsonTokenType.String && member.SequenceEqual("IndexName"u8))
            {
                index = Encoding.UTF8.GetString(json.ValueSpan);
            }

            json.Skip();
        }

        return index;
    }

    private readonly record struct NamedTable(ReadOnlyMemory<byte> Name, PolicyAction Action, int Items);
}
