using DynaCluster.Model.Items;
using DynaCluster.Protocol;
using DynaCluster.Router.Items;
using DynaCluster.Router.Json;
using DynaCluster.Router.Metering;

namespace DynaCluster.Router.Transactions;

/// <summary>A TransactGetItems request as parsed from the body.</summary>
internal sealed class TransactGetInput
{
    public bool Given { get; set; }

    public List<TransactGetAction> Items { get; } = [];

    public ReadOnlyMemory<byte>? ReturnConsumedCapacity { get; set; }
}

/// <summary>One item of a TransactGetItems request.</summary>
internal sealed class TransactGetAction
{
    public GetItemInput Input;

    public bool Given { get; set; }
}

internal static class TransactGetItemsWire
{
    public static void Read(RequestBody body, ItemWriter scratch, ref TransactGetInput input)
    {
        RequestJson json = new(body);
        json.BeginObject();
        while (json.NextMember())
        {
            if (json.Is("TransactItems"u8))
            {
                input.Given = true;
                json.BeginList();
                while (json.NextPart(input.Items.Count))
                {
                    input.Items.Add(ReadItem(ref json, scratch));
                }
            }
            else if (json.Is("ReturnConsumedCapacity"u8))
            {
                input.ReturnConsumedCapacity = json.ReadUtf8();
            }
            else
            {
                json.Skip();
            }
        }

        json.End();
    }

    public static void Write(ResponseWriter response, in TransactGetDone done)
    {
        AnswerJson json = new(response);
        json.BeginObject();
        json.Name("Responses"u8);
        json.BeginList();
        foreach (GetResponse item in done.Items)
        {
            json.BeginObject();
            if (item.Found)
            {
                json.Name("Item"u8);
                json.Item(new MapView(item.Item.Span));
            }

            json.EndObject();
        }

        json.EndList();
        if (done.Call.Capacity != CapacityMode.None)
        {
            TableUnits.Write(ref json, done.Call.Capacity, done.Units);
        }

        json.EndObject();
        json.Flush();
    }

    private static TransactGetAction ReadItem(ref RequestJson json, ItemWriter scratch)
    {
        TransactGetAction item = new();
        json.BeginElement("TransactGetItem");
        while (json.NextMember())
        {
            if (!json.Is("Get"u8))
            {
                json.Skip();
                continue;
            }

            item.Given = true;
            json.BeginStructure("Get");
            while (json.NextMember())
            {
                if (json.Is("TableName"u8))
                {
                    item.Input.TableName = json.ReadUtf8();
                }
                else if (json.Is("Key"u8))
                {
                    item.Input.Key.Read(ref json, scratch);
                }
                else if (!item.Input.Expressions.TryRead(ref json, scratch, GetItemWire.Expressions))
                {
                    json.Skip();
                }
            }
        }

        return item;
    }
}
