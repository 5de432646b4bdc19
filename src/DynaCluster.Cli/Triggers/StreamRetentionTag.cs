using DynaCluster.Client;
using DynaCluster.Client.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Triggers;

/// <summary>Reads the tag that says how long a table's streams keep their records.</summary>
internal static class StreamRetentionTag
{
    /// <returns>The hours; null if the caller may not list tags.</returns>
    public static async Task<uint?> ReadAsync(DynaClient client, TableDescription table, CancellationToken token)
    {
        try
        {
            return StreamRetention.ParseHours((await client.ListTagsAsync(table.TableArn, token))
                .FirstOrDefault(static tag => tag.Key == StreamRetention.Tag)?.Value) ?? StreamRetention.DefaultHours;
        }
        catch (DynaException denied) when (denied.Name == "AccessDeniedException")
        {
            return null;
        }
    }
}
