namespace DynaCluster.Protocol;

/// <summary>
/// The features that an earlier version would break. Each node announces the highest level that it supports, and a
/// feature is available once every node that is not removed has announced its level.
/// </summary>
public static class FeatureLevels
{
    /// <summary>The level of the oldest version that can be upgraded, which has none of these features.</summary>
    public const uint Lowest = 1;

    /// <summary>Every level above the lowest, ascending, with the feature that it adds.</summary>
    public static IReadOnlyList<(uint Level, string Feature)> All { get; } =
    [
        (NodeDefinition.TransactionsLevel, "transactions across partition groups"),
        (NodeDefinition.CredentialsLevel, "access keys"),
        (NodeDefinition.LoadsLevel, "imports into new tables"),
        (NodeDefinition.RecoveryLevel, "backups and point-in-time recovery"),
        (NodeDefinition.PoliciesLevel, "policies, groups, roles and networks"),
        (NodeDefinition.CapacityLevel, "capacity limits, auto scaling and usage records"),
        (NodeDefinition.EncryptionLevel, "encryption at rest"),
        (NodeDefinition.DaxLevel, "the DAX protocol"),
        (NodeDefinition.KinesisLevel, "Kinesis destinations"),
        (NodeDefinition.ElasticityLevel, "splits, drains and the automatic replacement of nodes"),
        (NodeDefinition.TolerantPoliciesLevel, "policies with unknown actions or the condition key of auto scaling"),
        (NodeDefinition.RepairLevel, "the renewal and comparison of replicas, and recovery from future timestamps"),
        (NodeDefinition.ReplicasLevel, "five replicas"),
        (NodeDefinition.HistoryLevel, "the detection of clones and rollbacks"),
        (NodeDefinition.BulkPutLevel, "bulk puts, filtered exports and the disassociation of replicas"),
        (NodeDefinition.StrongLevel, "strongly consistent global tables"),
        (NodeDefinition.VectorLevel, "vector indexes"),
        (NodeDefinition.RewindLevel, "rewinds and default protection"),
        (NodeDefinition.IamLevel, "web identities and the IAM API"),
        (NodeDefinition.PatternsLevel, "policies that name the actions of access patterns"),
        (NodeDefinition.ClaimsLevel,
            "claims to promotions, the handover of tokens, rewinds with Denies and patterns for GitHub's ids"),
        (NodeDefinition.StreamsLevel, "shard ids with a time, and longer retention of streams"),
    ];

    /// <summary>The level that this version supports.</summary>
    public static uint Supported => All[^1].Level;

    /// <summary>The level that a node announces so that the cluster neither gains nor loses a feature.</summary>
    /// <param name="nodes">The nodes in the catalog; none before the cluster exists.</param>
    public static uint Held(IEnumerable<NodeDefinition> nodes) => Math.Clamp(
        nodes.Where(static node => node.State != NodeState.Removed).Select(static node => node.Level).DefaultIfEmpty()
            .Min(),
        Lowest,
        Supported);

    /// <summary>The features that are unavailable while a node announces this level.</summary>
    public static IEnumerable<string> Above(uint level)
        => All.Where(one => one.Level > level).Select(static one => one.Feature);
}
