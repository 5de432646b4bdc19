using DynaCluster.Protocol.Api;
using DynaCluster.Protocol.Shapes;
using Google.Protobuf.Collections;

namespace DynaCluster.Router.Tables;

/// <summary>Converts the parts of table requests for validation, which needs null for every absent member.</summary>
internal static class TableMembers
{
    /// <param name="isEmpty">The list is present although it has no elements.</param>
    public static List<TMember>? ListOf<TGiven, TMember>(
        RepeatedField<TGiven> given, bool isEmpty, Func<TGiven, TMember> convert)
        => given.Count == 0 && !isEmpty ? null : [.. given.Select(convert)];

    public static AttributeDefinitionMember Of(AttributeDefinition given) => new(
        given.HasAttributeName ? given.AttributeName : null, given.HasAttributeType ? given.AttributeType : null);

    public static KeySchemaMember Of(KeySchemaElement given)
        => new(given.HasAttributeName ? given.AttributeName : null, given.HasKeyType ? given.KeyType : null);

    public static LocalIndexMember Of(LocalSecondaryIndex given) => new(
        given.HasIndexName ? given.IndexName : null,
        ListOf(given.KeySchema, given.KeySchemaIsEmpty, Of),
        Of(given.Projection));

    public static GlobalIndexMember Of(GlobalSecondaryIndex given) => new()
    {
        Name = given.HasIndexName ? given.IndexName : null,
        KeySchema = ListOf(given.KeySchema, given.KeySchemaIsEmpty, Of),
        Projection = Of(given.Projection),
        Throughput = Of(given.ProvisionedThroughput),
        OnDemand = Of(given.OnDemandThroughput),
        Warm = Of(given.WarmThroughput),
    };

    public static GlobalIndexUpdateMember Of(GlobalIndexActions given) => new(
        given.Update is null ? null : Of(given.Update),
        given.Create is null ? null : Of(given.Create),
        given.Delete is null ? null : Of(given.Delete));

    public static ReplicaUpdateMember Of(ReplicationGroupUpdate given)
        => new(Of(given.Create), Of(given.Update), Of(given.Delete))
        {
            Disassociate = given.Disassociate is not { } action ? null : new()
            {
                Region = action.HasRegionName ? action.RegionName : null,
                DisassociationMode = action.HasDisassociationMode ? action.DisassociationMode : null,
            },
        };

    public static ThroughputMember? Of(ProvisionedThroughput? given) => given is null ? null : new(
        given.HasReadCapacityUnits ? given.ReadCapacityUnits : null,
        given.HasWriteCapacityUnits ? given.WriteCapacityUnits : null);

    public static OnDemandMember? Of(OnDemandThroughput? given) => given is null ? null : new(
        given.HasMaxReadRequestUnits ? given.MaxReadRequestUnits : null,
        given.HasMaxWriteRequestUnits ? given.MaxWriteRequestUnits : null);

    public static WarmMember? Of(WarmThroughput? given) => given is null ? null : new(
        given.HasReadUnitsPerSecond ? given.ReadUnitsPerSecond : null,
        given.HasWriteUnitsPerSecond ? given.WriteUnitsPerSecond : null);

    public static StreamMember? Of(StreamSpecification? given) => given is null ? null : new(
        given.HasStreamEnabled ? given.StreamEnabled : null, given.HasStreamViewType ? given.StreamViewType : null);

    public static ProjectionMember? Of(Projection? given) => given is null ? null : new(
        given.HasProjectionType ? given.ProjectionType : null,
        ListOf(given.NonKeyAttributes, given.NonKeyAttributesIsEmpty, static name => name));

    private static ReplicaMember? Of(ReplicationGroupMemberAction? given) => given is null ? null : new()
    {
        Region = given.HasRegionName ? given.RegionName : null,
        ReadUnits = Of(given.ProvisionedThroughputOverride),
        ReadCeiling = Of(given.OnDemandThroughputOverride),
        TableClass = given.HasTableClassOverride ? given.TableClassOverride : null,
        KmsKey = given.KmsMasterKeyId,
        Indexes = ListOf(given.GlobalSecondaryIndexes, given.GlobalSecondaryIndexesIsEmpty, Of),
    };

    private static ReplicaIndexMember Of(ReplicaGlobalSecondaryIndex given) => new(
        given.HasIndexName ? given.IndexName : null,
        Of(given.ProvisionedThroughputOverride),
        Of(given.OnDemandThroughputOverride));

    private static long? Of(ProvisionedThroughputOverride? given)
        => given is { HasReadCapacityUnits: true } ? given.ReadCapacityUnits : null;

    private static long? Of(OnDemandThroughputOverride? given)
        => given is { HasMaxReadRequestUnits: true } ? given.MaxReadRequestUnits : null;
}
