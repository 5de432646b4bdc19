using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Tables;

/// <summary>The service model's constraints on global secondary index members.</summary>
internal static class IndexConstraints
{
    public static void Check(List<GlobalIndexMember>? indexes, string member, ref Constraints constraints)
    {
        for (int i = 0; i < indexes?.Count; i++)
        {
            CheckWhole(indexes[i], $"{member}.{i + 1}.member.", ref constraints);
        }
    }

    public static void Check(List<GlobalIndexUpdateMember>? updates, ref Constraints constraints)
    {
        for (int i = 0; i < updates?.Count; i++)
        {
            string path = $"globalSecondaryIndexUpdates.{i + 1}.member.";
            if (updates[i].Update is { } update)
            {
                TableNames.CheckIndex(update.Name, path + "update.indexName", ref constraints);
                TableConstraints.CheckThroughput(update.Throughput, path + "update.", ref constraints);
                TableConstraints.CheckWarm(update.Warm, path + "update.", ref constraints);
            }

            if (updates[i].Create is { } create)
            {
                CheckWhole(create, path + "create.", ref constraints);
            }

            if (updates[i].Delete is { } delete)
            {
                TableNames.CheckIndex(delete.Name, path + "delete.indexName", ref constraints);
            }
        }
    }

    private static void CheckWhole(GlobalIndexMember index, string path, ref Constraints constraints)
    {
        TableNames.CheckIndex(index.Name, path + "indexName", ref constraints);
        TableConstraints.CheckKeySchema(index.KeySchema, path + "keySchema", ref constraints, int.MaxValue);
        TableConstraints.CheckProjection(index.Projection, path + "projection", ref constraints);
        TableConstraints.CheckThroughput(index.Throughput, path, ref constraints);
        TableConstraints.CheckWarm(index.Warm, path, ref constraints);
    }
}
