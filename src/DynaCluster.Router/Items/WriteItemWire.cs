using DynaCluster.Model.Items;
using DynaCluster.Router.Json;
using DynaCluster.Router.Parameters;

namespace DynaCluster.Router.Items;

/// <summary>Reads the JSON requests of PutItem, UpdateItem and DeleteItem.</summary>
internal static class WriteItemWire
{
    public const ExpressionKinds UpdateExpressions = ExpressionKinds.Update | ExpressionKinds.Condition;

    public static void ReadPut(RequestBody body, ItemWriter scratch, ref WriteItemInput input)
        => Read(body, scratch, "Item"u8, ExpressionKinds.Condition, ref input);

    public static void ReadUpdate(RequestBody body, ItemWriter scratch, ref WriteItemInput input)
        => Read(body, scratch, "Key"u8, UpdateExpressions, ref input);

    public static void ReadDelete(RequestBody body, ItemWriter scratch, ref WriteItemInput input)
        => Read(body, scratch, "Key"u8, ExpressionKinds.Condition, ref input);

    private static void Read(
        RequestBody body, ItemWriter scratch, ReadOnlySpan<byte> itemMember, ExpressionKinds expressions,
        ref WriteItemInput input)
    {
        var json = new RequestJson(body);
        json.BeginObject();
        while (json.NextMember())
        {
            if (json.Is(itemMember))
            {
                input.Item.Read(ref json, scratch);
            }
            else
            {
                input.ReadShared(ref json, scratch, expressions);
            }
        }

        json.End();
    }
}
