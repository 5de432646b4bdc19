using DynaCluster.Model.Items;
using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Transactions;

internal static class TransactWriteItemsWire
{
    public static void Read(RequestBody body, ItemWriter scratch, ref TransactWriteInput input)
    {
        scratch.MakeRoom(body.Length); // no item is longer encoded than as JSON
        RequestJson json = new(body);
        json.BeginObject();
        while (json.NextMember())
        {
            if (json.Is("TransactItems"u8))
            {
                input.Given = true;
                json.BeginList();
                while (json.NextPart(input.Actions.Count))
                {
                    input.Actions.Add(ReadAction(ref json, scratch));
                }
            }
            else if (json.Is("ClientRequestToken"u8))
            {
                input.ClientRequestToken = json.ReadUtf8();
            }
            else if (json.Is("ReturnConsumedCapacity"u8))
            {
                input.ReturnConsumedCapacity = json.ReadUtf8();
            }
            else if (json.Is("ReturnItemCollectionMetrics"u8))
            {
                input.ReturnItemCollectionMetrics = json.ReadUtf8();
            }
            else
            {
                json.Skip();
            }
        }

        json.End();
    }

    /// <summary>Writes nothing when there is nothing to say.</summary>
    public static void Write(ResponseWriter response, in TransactWriteDone done)
    {
        TransactWriteCall call = done.Call;
        if (call.Capacity == CapacityMode.None && !call.CollectionMetrics)
        {
            return;
        }

        AnswerJson json = new(response);
        json.BeginObject();
        if (call.Capacity != CapacityMode.None)
        {
            TableUnits.Write(ref json, call.Capacity, done.Units);
        }

        if (call.CollectionMetrics)
        {
            WriteMetrics(ref json, done);
        }

        json.EndObject();
        json.Flush();
    }

    private static void WriteMetrics(ref AnswerJson json, in TransactWriteDone done)
    {
        json.Name("ItemCollectionMetrics"u8);
        json.BeginObject();
        foreach (IGrouping<uint, int> table in Enumerable.Range(0, done.Call.Actions.Length)
            .Where(done.HasMetrics).GroupBy(done.TableOf))
        {
            json.Name(done.Call.Actions[table.First()].TableName.Span);
            json.BeginList();
            foreach (int i in table)
            {
                ItemCollectionMetricsWire.Write(
                    ref json, done.Call.Actions[i].Table, new MapView(done.Call.Actions[i].Request.Item.Span),
                    done.Answer.Actions[i].CollectionBytes);
            }

            json.EndList();
        }

        json.EndObject();
    }

    private static TransactAction ReadAction(ref RequestJson json, ItemWriter scratch)
    {
        TransactAction action = new();
        json.BeginElement("TransactWriteItem");
        while (json.NextMember())
        {
            if (json.Is("Put"u8))
            {
                ReadMember(ref json, scratch, action, WriteKind.Put);
            }
            else if (json.Is("Update"u8))
            {
                ReadMember(ref json, scratch, action, WriteKind.Update);
            }
            else if (json.Is("Delete"u8))
            {
                ReadMember(ref json, scratch, action, WriteKind.Delete);
            }
            else if (json.Is("ConditionCheck"u8))
            {
                ReadMember(ref json, scratch, action, WriteKind.Check);
            }
            else
            {
                json.Skip();
            }
        }

        return action;
    }

    private static void ReadMember(ref RequestJson json, ItemWriter scratch, TransactAction action, WriteKind kind)
    {
        action.Kind = kind;
        action.Count++;
        action.Input = default;
        ExpressionKinds expressions =
            ExpressionKinds.Condition | (kind == WriteKind.Update ? ExpressionKinds.Update : ExpressionKinds.None);
        json.BeginStructure(kind == WriteKind.Check ? "ConditionCheck" : kind.ToString());
        while (json.NextMember())
        {
            if (kind == WriteKind.Put ? json.Is("Item"u8) : json.Is("Key"u8))
            {
                action.Input.Item.Read(ref json, scratch);
            }
            else
            {
                action.Input.ReadShared(ref json, scratch, expressions);
            }
        }

        action.Input.Legacy = default; // an action has no such members: they are passed over
    }
}
