namespace DynaCluster.Protocol;

/// <summary>A node's description of itself, including the feature level that it supports.</summary>
public sealed partial class NodeDefinition
{
    /// <summary>The level of versions that can take part in transactions across groups.</summary>
    public const uint TransactionsLevel = 2;

    /// <summary>The level of versions that check credentials when the catalog requires it.</summary>
    public const uint CredentialsLevel = 3;

    /// <summary>The level of versions that support bulk imports into tables.</summary>
    public const uint LoadsLevel = 4;

    /// <summary>The level of versions that record changes for backups and point-in-time recovery.</summary>
    public const uint RecoveryLevel = 5;

    /// <summary>The level of versions that enforce policies and accept session tokens.</summary>
    public const uint PoliciesLevel = 6;

    /// <summary>The level of versions that enforce capacity, scale tables and record usage.</summary>
    public const uint CapacityLevel = 7;

    /// <summary>The level of versions that encrypt their files.</summary>
    public const uint EncryptionLevel = 8;

    /// <summary>The level of versions that hide the system table of DAX.</summary>
    public const uint DaxLevel = 9;

    /// <summary>The level of versions that deliver changes to Kinesis destinations.</summary>
    public const uint KinesisLevel = 10;

    /// <summary>The level of versions that drain nodes and split groups.</summary>
    public const uint ElasticityLevel = 11;

    /// <summary>The level of versions that accept unknown actions in an Allow, and the condition key of auto scaling.
    /// </summary>
    public const uint TolerantPoliciesLevel = 12;

    /// <summary>The level of versions that renew replicas, act on comparisons and set a group's clock back.</summary>
    public const uint RepairLevel = 13;

    /// <summary>The level of versions that place five replicas, and check a node's change of its zone.</summary>
    public const uint ReplicasLevel = 14;

    /// <summary>The level of versions that keep and compare the run records of data directories.</summary>
    public const uint HistoryLevel = 15;

    /// <summary>The level of versions that run bulk puts, filter exports and disassociate replicas.</summary>
    public const uint BulkPutLevel = 16;

    /// <summary>The level of versions that know that a global table can have an owner.</summary>
    public const uint StrongLevel = 17;

    /// <summary>The level of versions that maintain and search vector indexes.</summary>
    public const uint VectorLevel = 18;

    /// <summary>The level of versions that rewind tables and protect new ones.</summary>
    public const uint RewindLevel = 19;

    /// <summary>The level of versions that know providers, paths and policy versions, and serve the IAM API.</summary>
    public const uint IamLevel = 20;

    /// <summary>The level of versions that know the actions of access patterns.</summary>
    public const uint PatternsLevel = 21;

    /// <summary>
    /// The level of versions that keep claims to promotions, hand a table's tokens over, apply a caller's Denies to a
    /// rewind, and accept GitHub's subjects with ids.
    /// </summary>
    public const uint ClaimsLevel = 22;

    /// <summary>The level of versions that put a time into shard ids, and keep streams longer than a day.</summary>
    public const uint StreamsLevel = 23;

    public Evacuation Evacuation => Standing?.Evacuation ?? Evacuation.None;

    /// <summary>Whether replicas may be placed on the node.</summary>
    public bool TakesReplicas => this is { State: NodeState.Active, Storage: true, Evacuation: Evacuation.None };

    /// <summary>Whether the node is being evacuated, or has recently returned.</summary>
    public bool DeclinesLeadership(DateTimeOffset now)
        => Evacuation != Evacuation.None || Standing?.LeadsFromMs > now.ToUnixTimeMilliseconds();

    /// <summary>Whether this node lets the cluster use a level. An unreachable node counts, as it may return.</summary>
    public bool Reaches(uint level) => State == NodeState.Removed || Level >= level;
}
