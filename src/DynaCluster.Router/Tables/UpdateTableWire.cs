using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Tables;

/// <summary>A parsed UpdateTable request, with each member checked on its own against the service model.</summary>
public sealed class UpdateTableWire
{
    public string Name { get; init; } = "";

    public List<AttributeDefinitionMember>? AttributeDefinitions { get; init; }

    public List<GlobalIndexUpdateMember>? GlobalIndexUpdates { get; init; }

    public IReadOnlyList<VectorIndexUpdate> VectorIndexUpdates { get; init; } = [];

    public List<ReplicaUpdateMember>? ReplicaUpdates { get; init; }

    public string? BillingMode { get; init; }

    public ThroughputMember? Throughput { get; init; }

    public OnDemandMember? OnDemand { get; init; }

    public WarmMember? Warm { get; init; }

    public string? TableClass { get; init; }

    public bool? DeletionProtection { get; init; }

    public bool? DisassociationProtection { get; init; }

    /// <summary>Its Enabled is there.</summary>
    public StreamMember? Stream { get; init; }

    public bool HasEncryption { get; init; }

    /// <summary>Null for the AWS owned key.</summary>
    public TableEncryption? Encryption { get; init; }

    /// <summary>EVENTUAL, STRONG or null.</summary>
    public string? MultiRegionConsistency { get; init; }

    public List<GlobalTableWitnessUpdate>? WitnessUpdates { get; init; }

    /// <summary>Whether it changes anything besides the replicas and their disassociation protection.</summary>
    internal bool ChangesSettings => BillingMode is not null || Throughput is not null || OnDemand is not null
        || Warm is not null || TableClass is not null || DeletionProtection is not null || Stream is not null
        || GlobalIndexUpdates is not null || VectorIndexUpdates.Count > 0 || Encryption is not null;

    public static Outcome<UpdateTableWire> Of(UpdateTableInput request, RouterOptions options)
    {
        Outcome<string> name = TableNameWire.Of(request.HasTableName ? request.TableName : null, options);
        if (name.Error is not null)
        {
            return name.Error;
        }

        Outcome<TableEncryption?> key = KmsKeys.Resolve(request.SseSpecification, "sSESpecification", options);
        UpdateTableWire wire = new()
        {
            HasEncryption = request.SseSpecification is not null,
            Encryption = key.Error is null ? key.Value : null,
            Name = name.Value,
            AttributeDefinitions = TableMembers.ListOf(
                request.AttributeDefinitions, request.AttributeDefinitionsIsEmpty, TableMembers.Of),
            GlobalIndexUpdates = TableMembers.ListOf(
                request.GlobalSecondaryIndexUpdates, request.GlobalSecondaryIndexUpdatesIsEmpty, TableMembers.Of),
            VectorIndexUpdates = request.VectorIndexUpdates,
            ReplicaUpdates = TableMembers.ListOf(
                request.ReplicaUpdates, request.ReplicaUpdatesIsEmpty, TableMembers.Of),
            BillingMode = request.HasBillingMode ? request.BillingMode : null,
            Throughput = TableMembers.Of(request.ProvisionedThroughput),
            OnDemand = TableMembers.Of(request.OnDemandThroughput),
            Warm = TableMembers.Of(request.WarmThroughput),
            TableClass = request.HasTableClass ? request.TableClass : null,
            DeletionProtection = request.HasDeletionProtectionEnabled ? request.DeletionProtectionEnabled : null,
            DisassociationProtection =
                request.HasDisassociationProtectionEnabled ? request.DisassociationProtectionEnabled : null,
            Stream = TableMembers.Of(request.StreamSpecification),
            MultiRegionConsistency = request.HasMultiRegionConsistency ? request.MultiRegionConsistency : null,
            WitnessUpdates = TableMembers.ListOf(
                request.GlobalTableWitnessUpdates, request.GlobalTableWitnessUpdatesIsEmpty, static one => one),
        };
        return (wire.Check() ?? key.Error ?? wire.ResolveReplicaKeys(options)) is { } error ? error : wire;
    }

    private ApiError? ResolveReplicaKeys(RouterOptions options)
    {
        foreach (ReplicaMember replica in (ReplicaUpdates ?? [])
            .SelectMany(static one => new[] { one.Create, one.Update }).OfType<ReplicaMember>()
            .Where(static one => one.KmsKey.Length > 0))
        {
            string region = replica.Region!; // required by Check
            Outcome<string> key = KmsKeys.Resolve(replica.KmsKey, region, options);
            if (key.Error is not null)
            {
                return key.Error;
            }

            // An empty key would leave the replica's earlier one in place.
            replica.KmsKey = key.Value.Length > 0 ? key.Value : KmsKeys.ManagedArn(region, options.Account);
        }

        return null;
    }

    private ApiError? Check()
    {
        Constraints constraints = default;
        TableConstraints.CheckAttributeDefinitions(AttributeDefinitions, ref constraints);
        TableConstraints.CheckBilling(BillingMode, Throughput, ref constraints);
        IndexConstraints.Check(GlobalIndexUpdates, ref constraints);
        VectorIndexMembers.Constrain(VectorIndexUpdates, ref constraints);
        TableConstraints.CheckWarm(Warm, "", ref constraints);
        TableConstraints.CheckStream(Stream, ref constraints);
        ReplicaConstraints.Check(ReplicaUpdates, ref constraints);
        constraints.OneOf(MultiRegionConsistency, "multiRegionConsistency", "EVENTUAL", "STRONG");
        StrongChanges.Check(WitnessUpdates, ref constraints);
        return constraints.Error ?? TableConstraints.CheckTableClass(TableClass);
    }
}
