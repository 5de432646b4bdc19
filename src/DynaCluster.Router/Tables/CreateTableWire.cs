using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Tags;

namespace DynaCluster.Router.Tables;

/// <summary>A parsed CreateTable request, with each member checked on its own against the service model.</summary>
public sealed class CreateTableWire
{
    public required string Name { get; init; }

    public required List<AttributeDefinitionMember> AttributeDefinitions { get; init; }

    public required List<KeySchemaMember> KeySchema { get; init; }

    public List<LocalIndexMember>? LocalIndexes { get; init; }

    public List<GlobalIndexMember>? GlobalIndexes { get; init; }

    public IReadOnlyList<VectorIndex> VectorIndexes { get; init; } = [];

    public string? BillingMode { get; init; }

    public ThroughputMember? Throughput { get; init; }

    public OnDemandMember? OnDemand { get; init; }

    public string? TableClass { get; init; }

    public bool DeletionProtection { get; init; }

    public IReadOnlyList<Tag> Tags { get; init; } = [];

    public WarmMember? Warm { get; init; }

    /// <summary>Its Enabled is there.</summary>
    public StreamMember? Stream { get; init; }

    /// <summary>Null for the AWS owned key.</summary>
    public TableEncryption? Encryption { get; init; }

    public static Outcome<CreateTableWire> Of(CreateTableRequest request, RouterOptions options)
    {
        Outcome<string> name = TableNameWire.Of(request.HasTableName ? request.TableName : null, options);
        if (name.Error is not null)
        {
            return name.Error;
        }

        Outcome<TableEncryption?> key = KmsKeys.Resolve(request.SseSpecification, "sSESpecification", options);
        CreateTableWire wire = new()
        {
            Encryption = key.Error is null ? key.Value : null,
            Name = name.Value,
            AttributeDefinitions = TableMembers.ListOf(
                request.AttributeDefinitions, request.AttributeDefinitionsIsEmpty, TableMembers.Of)!, // checked below
            KeySchema = TableMembers.ListOf(
                request.KeySchema, request.KeySchemaIsEmpty, TableMembers.Of)!, // checked below
            LocalIndexes = TableMembers.ListOf(
                request.LocalSecondaryIndexes, request.LocalSecondaryIndexesIsEmpty, TableMembers.Of),
            GlobalIndexes = TableMembers.ListOf(
                request.GlobalSecondaryIndexes, request.GlobalSecondaryIndexesIsEmpty, TableMembers.Of),
            VectorIndexes = request.VectorIndexes,
            BillingMode = request.HasBillingMode ? request.BillingMode : null,
            Throughput = TableMembers.Of(request.ProvisionedThroughput),
            OnDemand = TableMembers.Of(request.OnDemandThroughput),
            TableClass = request.HasTableClass ? request.TableClass : null,
            DeletionProtection = request.DeletionProtectionEnabled,
            Stream = TableMembers.Of(request.StreamSpecification),
            Tags = request.Tags,
            Warm = TableMembers.Of(request.WarmThroughput),
        };
        return (wire.Check() ?? key.Error) is { } error ? error : wire;
    }

    private ApiError? Check()
    {
        Constraints constraints = default;
        constraints.Required(AttributeDefinitions is not null, "attributeDefinitions");
        TableConstraints.CheckBilling(BillingMode, Throughput, ref constraints);
        TableConstraints.CheckKeySchema(KeySchema, "keySchema", ref constraints);
        TableConstraints.CheckAttributeDefinitions(AttributeDefinitions, ref constraints);
        IndexConstraints.Check(GlobalIndexes, "globalSecondaryIndexes", ref constraints);
        TableConstraints.CheckLocalIndexes(LocalIndexes, "localSecondaryIndexes", ref constraints);
        VectorIndexMembers.Constrain(VectorIndexes, "vectorIndexes", ref constraints);
        TableConstraints.CheckStream(Stream, ref constraints);
        TagConstraints.Check(Tags, ref constraints);
        TableConstraints.CheckWarm(Warm, "", ref constraints);
        return constraints.Error ?? TableConstraints.CheckTableClass(TableClass) ?? TagConstraints.CheckKeys(Tags);
    }
}
