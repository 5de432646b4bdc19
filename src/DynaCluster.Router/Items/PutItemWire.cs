using DynaCluster.Model.Items;
using DynaCluster.Router.Json;
using DynaCluster.Router.Parameters;

namespace DynaCluster.Router.Items;

internal static class PutItemWire
{
    public const ExpressionKinds Expressions = ExpressionKinds.Condition;

    public static void Read(RequestBody body, ItemWriter scratch, ref WriteItemInput input)
    {
        var json = new RequestJson(body);
        json.BeginObject();
        while (json.NextMember())
        {
            if (json.Is("Item"u8))
            {
                input.Item.Read(ref json, scratch);
            }
            else
            {
                input.ReadShared(ref json, scratch, Expressions);
            }
        }

        json.End();
    }
}
