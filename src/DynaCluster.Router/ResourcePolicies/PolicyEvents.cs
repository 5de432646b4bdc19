using Microsoft.Extensions.Logging;

namespace DynaCluster.Router.ResourcePolicies;

internal static partial class PolicyEvents
{
    [LoggerMessage(EventName = "ResourcePolicyWarning", Level = LogLevel.Warning,
        Message = "The new resource policy of {Resource} may not do what is intended. {Warning}")]
    public static partial void ResourcePolicyWarning(this ILogger log, string resource, string warning);

    [LoggerMessage(EventName = "ReplicaWithoutPolicy", Level = LogLevel.Warning,
        Message = "Table {Table} has a resource policy, which does not apply to its new replica in {Region}. Store a "
            + "policy for the replica in that region")]
    public static partial void ReplicaWithoutPolicy(this ILogger log, string table, string region);
}
