using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Router.Tags;

namespace DynaCluster.Router.Tables;

/// <summary>The rules of --strict-validation for CreateTable and UpdateTable.</summary>
internal static class StrictTableRules
{
    public static ApiError? Check(CreateTableWire wire)
    {
        bool isOnDemand = TableDraft.ToBillingMode(wire.BillingMode) == BillingMode.PayPerRequest;
        return (wire.Tags.Count > Limits.TableTagsMax ? ApiErrors.TooManyTags() : null)
            ?? TagConstraints.CheckCharacters(wire.Tags)
            ?? CheckInitialWarm(wire.Warm, isOnDemand, wire.Throughput, "table")
            ?? First(wire.GlobalIndexes?.Select(index => CheckInitialWarm(index, isOnDemand)));
    }

    /// <param name="table">Null if this node does not know it.</param>
    public static ApiError? Check(UpdateTableWire wire, TableDefinition? table)
        => CheckCombination(wire) ?? (table is null ? null : CheckWarm(wire, table) ?? CheckState(wire, table));

    private static ApiError? CheckState(UpdateTableWire wire, TableDefinition table)
        => table.Global?.Others().Any(static one
            => one.ShownStatus() is TableReplicaStatus.Creating or TableReplicaStatus.Deleting) == true
            ? ApiErrors.TableInUse(table.Name, "updated")
            : wire.Encryption is { } asked && table.Encryption is not null && asked.KmsKey == table.KmsKeyHere()
            ? ApiErrors.KeyUnchanged
            : null;

    private static ApiError? CheckCombination(UpdateTableWire wire)
    {
        bool throughput = wire.Throughput is not null || wire.BillingMode is not null;
        bool stream = wire.Stream is not null;
        bool indexes = wire.GlobalIndexUpdates is { Count: > 0 } || wire.VectorIndexUpdates.Count > 0;
        bool addsOrDropsIndex = wire.GlobalIndexUpdates?.Exists(static update => update.Update is null) == true
            || wire.VectorIndexUpdates.Count > 0;
        bool[] changes =
        [
            throughput, stream, indexes, wire.OnDemand is not null, wire.DeletionProtection is not null,
            wire.TableClass is not null, wire.Warm is not null, wire.DisassociationProtection is not null,
        ];
        return changes.Count(static isChanged => isChanged) < 2 ? null
            : wire.DisassociationProtection is not null
                ? ApiErrors.ChangeNotAlone("DisassociationProtection modification")
            : wire.DeletionProtection is not null ? ApiErrors.ChangeNotAlone("DeletionProtection modification")
            : wire.TableClass is not null ? ApiErrors.ChangeNotAlone("TableClass modification")
            : wire.Warm is not null ? ApiErrors.ChangeNotAlone("WarmThroughput")
            : wire.OnDemand is not null && (stream || indexes) ? ApiErrors.CeilingsNotAlone
            : throughput && stream ? ApiErrors.StreamWithThroughput
            : throughput && addsOrDropsIndex ? ApiErrors.IndexWithThroughput
            : stream && addsOrDropsIndex ? ApiErrors.IndexWithStream
            : null;
    }

    private static ApiError? CheckWarm(UpdateTableWire wire, TableDefinition table)
        => CheckAtLeast(wire.Warm, WarmUnits.Of(table), "table", ApiErrors.WarmDecreased)
            ?? First(wire.GlobalIndexUpdates?.Select(update => update switch
            {
                { Create: { } created } => CheckInitialWarm(created, table.BillingMode == BillingMode.PayPerRequest),
                { Update: { } changed } when table.Gsis.FirstOrDefault(one => one.Name == changed.Name)
                    is { } index => CheckAtLeast(
                        changed.Warm, WarmUnits.Of(table, index), $"index {index.Name}", ApiErrors.WarmDecreased),
                _ => null,
            }));

    private static ApiError? CheckInitialWarm(GlobalIndexMember index, bool isOnDemand)
        => CheckInitialWarm(index.Warm, isOnDemand, index.Throughput, $"index {index.Name}");

    private static ApiError? CheckInitialWarm(WarmMember? warm, bool isOnDemand, ThroughputMember? units, string owner)
        => isOnDemand
            ? CheckAtLeast(warm, WarmUnits.OnDemand, owner, ApiErrors.WarmBelowOnDemand)
            : CheckAtLeast(warm, new(units?.Read ?? 0, units?.Write ?? 0), owner, ApiErrors.WarmBelowProvisioned);

    private static ApiError? CheckAtLeast(
        WarmMember? warm, WarmUnits minimum, string owner, Func<string, string, ApiError> error)
        => warm?.Read < minimum.Read ? error("Read", owner)
            : warm?.Write < minimum.Write ? error("Write", owner)
            : null;

    private static ApiError? First(IEnumerable<ApiError?>? errors) => errors?.OfType<ApiError>().FirstOrDefault();
}
