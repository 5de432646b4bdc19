using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Tables;

/// <summary>UpdateTable: billing mode, throughput, deletion protection, table class, global indexes, stream,
/// replicas and the choice of key.</summary>
internal sealed class UpdateTableOperation(RouterContext context, TableStatistics statistics)
    : MessageOperation<UpdateTableInput, UpdateTableOutput>("UpdateTable")
{
    private readonly TableDescriber _describer = new(context.Options, context.Catalog);

    protected override IEnumerable<Demand> DemandsOf(UpdateTableInput request)
        => ReplicaChanges.DemandsOf(
            Name, request.TableName, request.ReplicaUpdates.Any(static one => one.Create is not null),
            request.ReplicaUpdates.Any(static one => one.Delete is not null))
            .Concat(request.ReplicaUpdates.Any(static one => one.Disassociate is not null)
                ? [new Demand("DisassociateTableReplica", request.TableName)]
                : [])
            .Concat(StrongChanges.DemandsOf(request.TableName, request.GlobalTableWitnessUpdates));

    protected override async ValueTask<Outcome<UpdateTableOutput>> ActAsync(
        UpdateTableInput request, RequestAccess access, CancellationToken token)
    {
        Outcome<UpdateTableWire> wire = UpdateTableWire.Of(request, context.Options);
        if (wire.Error is not null)
        {
            return wire.Error;
        }

        TableDefinition? known = context.FindTable(access, wire.Value.Name)?.Definition;
        Outcome<UpdateTableChange> change = ToChange(wire.Value, known);
        ApiError? error = change.Error ?? (context.Options.IsStrict ? StrictTableRules.Check(wire.Value, known) : null)
            ?? StrongChanges.CheckStrict(context, change.Value, known);
        if (error is not null || context.IsBeingRestored(wire.Value.Name))
        {
            return error ?? ApiErrors.TableNotFound(wire.Value.Name);
        }

        Outcome<TableDefinition> updated = await context.ChangeTableAsync(
            access, wire.Value.Name, new CatalogRequest { UpdateTable = change.Value }, token);
        if (updated.Error is not null)
        {
            return updated.Error;
        }

        ReplicaChanges.WarnOfPolicy(context, change.Value, updated.Value);
        TableCounts counts = await statistics.CountAsync(updated.Value, token);
        return new UpdateTableOutput { TableDescription = _describer.Describe(updated.Value, counts) };
    }

    protected override ApiError? CheckMembers(UpdateTableInput request)
        => UpdateTableWire.Of(request, context.Options).Error;

    private Outcome<UpdateTableChange> ToChange(UpdateTableWire wire, TableDefinition? known)
    {
        if (wire.Throughput is null && wire.BillingMode is null && wire.OnDemand is null && wire.TableClass is null
            && wire.DeletionProtection is null && wire.Stream is null && wire.GlobalIndexUpdates is not { Count: > 0 }
            && wire.ReplicaUpdates is null && wire.Warm is null && wire.Encryption is null
            && wire.VectorIndexUpdates.Count == 0 && !StrongChanges.DeletesOnlyWitness(wire, known)
            && wire.DisassociationProtection is null && (!wire.HasEncryption || known is { Encryption: null }))
        {
            return wire.HasEncryption && context.Catalog.Current.CanEncrypt()
                ? ApiErrors.EncryptedByDefault
                : ApiErrors.NothingToUpdate;
        }

        var change = new UpdateTableChange { Name = wire.Name };
        if (wire.DeletionProtection is { } protection)
        {
            change.DeletionProtection = protection;
        }

        if (wire.DisassociationProtection is { } stays)
        {
            change.DisassociationProtection = stays;
        }

        if (wire.HasEncryption)
        {
            (change.Encrypted, change.KmsKey) = (wire.Encryption is not null, wire.Encryption?.KmsKey ?? "");
        }

        if (wire.TableClass is not null)
        {
            change.TableClass = wire.TableClass;
        }

        if (wire.Warm?.Read is { } warmRead)
        {
            change.WarmReadUnits = warmRead;
        }

        if (wire.Warm?.Write is { } warmWrite)
        {
            change.WarmWriteUnits = warmWrite;
        }

        foreach (AttributeDefinitionMember definition in wire.AttributeDefinitions ?? [])
        {
            change.AttributeDefinitions.Add(new KeyAttribute
            {
                Name = definition.Name,
                Type = TableDraft.ToKeyType(definition.Type!), // required by the reader
            });
        }

        ApiError? error = CheckDefinitions(wire, context.Options.IsStrict) ?? CheckProtectionAlone(wire)
            ?? AddCapacity(wire, change) ?? AddStream(wire, change) ?? IndexChanges.Add(wire, change)
            ?? IndexChanges.AddVectorIndex(wire, change)
            ?? (StrongChanges.Applies(wire, known)
                ? StrongChanges.Add(wire, change, known)
                : ReplicaChanges.Add(wire, change));
        return error is null ? change : error;
    }

    /// <summary>By default, only definitions that contradict each other are rejected.</summary>
    private static ApiError? CheckDefinitions(UpdateTableWire wire, bool isStrict)
        => wire.AttributeDefinitions?.GroupBy(static one => one.Name)
            .FirstOrDefault(same => (isStrict ? same : same.Distinct()).Count() > 1)?.Key is { } repeated
            ? ApiErrors.AttributeDefinedTwice(repeated)
            : null;

    /// <summary>True, which is the default, may accompany other changes.</summary>
    private static ApiError? CheckProtectionAlone(UpdateTableWire wire)
        => wire.DisassociationProtection == false && (wire.ChangesSettings || wire.ReplicaUpdates is not null)
            ? ApiErrors.ChangeNotAlone("DisassociationProtection modification")
            : null;

    private static ApiError? AddCapacity(UpdateTableWire wire, UpdateTableChange change)
    {
        if (wire.BillingMode == "PROVISIONED" && wire.Throughput is null)
        {
            return ApiErrors.UpdateWithoutThroughput;
        }

        if (wire is { BillingMode: "PAY_PER_REQUEST", Throughput: not null })
        {
            return ApiErrors.UpdateOnDemandWithThroughput;
        }

        if (wire.BillingMode is not null)
        {
            change.BillingMode = TableDraft.ToBillingMode(wire.BillingMode);
        }

        if (wire.Throughput is { } throughput)
        {
            if (TableDraft.CheckUnits(throughput) is { } error)
            {
                return error;
            }

            change.ReadCapacityUnits = throughput.Read!.Value; // required by the reader
            change.WriteCapacityUnits = throughput.Write!.Value; // required by the reader
        }

        if (wire.OnDemand?.MaxRead is { } read)
        {
            change.MaxReadRequestUnits = Math.Max(0, read); // -1: none any more
        }

        if (wire.OnDemand?.MaxWrite is { } write)
        {
            change.MaxWriteRequestUnits = Math.Max(0, write);
        }

        return TableDraft.CheckCeilings(wire.OnDemand, mayClear: true);
    }

    private static ApiError? AddStream(UpdateTableWire wire, UpdateTableChange change)
    {
        if (wire.Stream is not { } stream)
        {
            return null;
        }

        bool enabled = stream.Enabled!.Value; // required by the reader
        if (enabled == stream.View is null)
        {
            return enabled ? ApiErrors.UpdatedStreamViewMissing : ApiErrors.UpdatedStreamViewWithoutStream;
        }

        change.Stream = new StreamChange
        {
            Enabled = enabled,
            View = enabled ? StreamViews.OfWord(stream.View!) : StreamView.Unspecified, // checked above
        };
        return null;
    }
}
