using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Tags;

namespace DynaCluster.Router.Tables;

/// <summary>
/// Converts a CreateTable request into a table definition for the catalog. Checks run in DynamoDB's order: throughput,
/// table keys, local indexes, global index keys, vector indexes, unused attributes, global indexes.
/// </summary>
internal static partial class TableDraft
{
    /// <summary>Above this the service calls a number of units out of bounds.</summary>
    private const long UnitsMax = 1_000_000_000_000;

    public static Outcome<TableDefinition> Create(CreateTableWire wire)
    {
        ApiError? error = CheckThroughput(wire) ?? CheckTableKeys(wire) ?? CheckLocalIndexes(wire)
            ?? CheckGlobalKeysDefined(wire) ?? CheckVectorIndexes(wire) ?? CheckAttributesUsed(wire)
            ?? CheckGlobalIndexes(wire) ?? CheckStream(wire.Stream);
        if (error is not null)
        {
            return error;
        }

        var draft = new TableDefinition
        {
            Name = wire.Name,
            PartitionKey = KeyOf(wire, wire.KeySchema[0]),
            SortKey = wire.KeySchema.Count > 1 ? KeyOf(wire, wire.KeySchema[1]) : null,
            BillingMode = ToBillingMode(wire.BillingMode),
            ReadCapacityUnits = wire.Throughput?.Read ?? 0,
            WriteCapacityUnits = wire.Throughput?.Write ?? 0,
            MaxReadRequestUnits = wire.OnDemand?.MaxRead ?? 0,
            MaxWriteRequestUnits = wire.OnDemand?.MaxWrite ?? 0,
            WarmReadUnits = wire.Warm?.Read ?? 0,
            WarmWriteUnits = wire.Warm?.Write ?? 0,
            DeletionProtection = wire.DeletionProtection,
            TableClass = wire.TableClass ?? "",
            Encryption = wire.Encryption,
            Stream = wire.Stream is { Enabled: true, View: { } view }
                ? new TableStream { View = StreamViews.OfWord(view) }
                : null,
        };
        draft.Tags.Add(TagConstraints.ToDefinitions(wire.Tags));
        foreach (LocalIndexMember index in wire.LocalIndexes ?? [])
        {
            draft.LocalIndexes.Add(ToDefinition(wire, index));
        }

        foreach (GlobalIndexMember index in wire.GlobalIndexes ?? [])
        {
            draft.GlobalIndexes.Add(ToDefinition(
                index, key => ToKeyType(wire.AttributeDefinitions.First(defined => defined.Name == key).Type!)));
        }

        return AddVectorIndexes(wire, draft) is { } conflict ? conflict : draft;
    }

    public static BillingMode ToBillingMode(string? word)
        => word == "PAY_PER_REQUEST" ? BillingMode.PayPerRequest : BillingMode.Provisioned;

    public static KeyType ToKeyType(string word) => word switch
    {
        "S" => KeyType.String,
        "N" => KeyType.Number,
        _ => KeyType.Binary,
    };

    /// <summary>Units within the service's outermost bounds.</summary>
    public static ApiError? CheckUnits(ThroughputMember throughput)
        => throughput.Read > UnitsMax ? ApiErrors.UnitsOutOfBounds(throughput.Read.Value, "ReadCapacityUnits")
            : throughput.Write > UnitsMax ? ApiErrors.UnitsOutOfBounds(throughput.Write.Value, "WriteCapacityUnits")
            : null;

    /// <param name="mayClear">Whether -1 takes a ceiling away.</param>
    public static ApiError? CheckCeilings(OnDemandMember? ceilings, bool mayClear)
        => !IsCeiling(ceilings?.MaxRead, mayClear) ? ApiErrors.CeilingOutOfBounds("MaxReadRequestUnits")
            : !IsCeiling(ceilings?.MaxWrite, mayClear) ? ApiErrors.CeilingOutOfBounds("MaxWriteRequestUnits")
            : null;

    private static bool IsCeiling(long? units, bool mayClear) => units is null or >= 1 || (units == -1 && mayClear);

    private static ApiError? CheckStream(StreamMember? stream)
        => stream is { Enabled: true, View: null } ? ApiErrors.StreamViewMissing
            : stream is { Enabled: false, View: not null } ? ApiErrors.StreamViewWithoutStream
            : null;

    private static LocalIndexDefinition ToDefinition(CreateTableWire wire, LocalIndexMember index)
    {
        var definition = new LocalIndexDefinition
        {
            Name = index.Name, // the reader has checked that it is there
            SortKey = KeyOf(wire, index.KeySchema![1]), // checked: two elements
            Projection = ToProjectionType(index.Projection!), // required by the reader
        };
        definition.NonKeyAttributes.AddRange(index.Projection!.NonKeyAttributes ?? []); // required by the reader
        return definition;
    }

    public static ProjectionType ToProjectionType(ProjectionMember projection) => projection.Type switch
    {
        "ALL" => ProjectionType.All,
        "KEYS_ONLY" => ProjectionType.KeysOnly,
        _ => ProjectionType.Include,
    };

    private static KeyAttribute KeyOf(CreateTableWire wire, KeySchemaMember key)
    {
        AttributeDefinitionMember definition = wire.AttributeDefinitions.First(a => a.Name == key.Name);
        string type = definition.Type!; // required by the reader
        return new KeyAttribute { Name = definition.Name, Type = ToKeyType(type) };
    }

    private static ApiError? CheckThroughput(CreateTableWire wire)
    {
        if (ToBillingMode(wire.BillingMode) == BillingMode.PayPerRequest)
        {
            return wire.Throughput is null
                ? CheckCeilings(wire.OnDemand, mayClear: false)
                : ApiErrors.ThroughputOnDemand();
        }

        return wire.Throughput is null ? ApiErrors.ThroughputMissing()
            : wire.OnDemand?.MaxRead is not null ? ApiErrors.CeilingProvisioned("MaxReadRequestUnits")
            : wire.OnDemand?.MaxWrite is not null ? ApiErrors.CeilingProvisioned("MaxWriteRequestUnits")
            : CheckUnits(wire.Throughput);
    }
}
