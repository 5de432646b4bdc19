using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Tables;

/// <summary>Checks MultiRegionConsistency and GlobalTableWitnessUpdates, and adds them to a catalog change.</summary>
internal static class StrongChanges
{
    private const string Witnesses = "globalTableWitnessUpdates";

    public static IEnumerable<Demand> DemandsOf(string table, IEnumerable<GlobalTableWitnessUpdate> updates)
        => updates.Select(static one => one.Create is null ? "DeleteGlobalTableWitness" : "CreateGlobalTableWitness")
            .Distinct().Select(action => new Demand(action, table));

    public static void Check(List<GlobalTableWitnessUpdate>? updates, ref Constraints constraints)
    {
        if (updates is not null)
        {
            string shown = string.Join(", ", updates.Take(2).Select(static _ => "GlobalTableWitnessGroupUpdate"));
            constraints.Length(updates.Count, 1, 1, $"[{shown}]", Witnesses);
        }

        if (updates is [var update])
        {
            constraints.Required(update.Create?.HasRegionName != false, $"{Witnesses}.1.member.create.regionName");
            constraints.Required(update.Delete?.HasRegionName != false, $"{Witnesses}.1.member.delete.regionName");
        }
    }

    /// <summary>Whether the request adds or removes the members of a strongly consistent table.</summary>
    public static bool Applies(UpdateTableWire wire, TableDefinition? known)
        => wire.MultiRegionConsistency == StrongTables.Strong || wire.WitnessUpdates is not null
            || (known?.Global?.Ownership is not null
                && wire.ReplicaUpdates?.TrueForAll(static one => (one.Create ?? one.Delete) is not null) == true);

    /// <summary>Whether the request names only the witness of a table that has one. That dissolves the table if its
    /// other replica was lost.</summary>
    public static bool DeletesOnlyWitness(UpdateTableWire wire, TableDefinition? known)
        => wire is { ReplicaUpdates: null, WitnessUpdates: [{ Create: null, Delete: not null }] }
            && known is { Global.Ownership.Witness.Length: > 0 };

    public static ApiError? Add(UpdateTableWire wire, UpdateTableChange change, TableDefinition? known)
    {
        if (wire.ChangesSettings || wire.DisassociationProtection is not null
            || (wire.ReplicaUpdates is null && !DeletesOnlyWitness(wire, known)))
        {
            return ApiErrors.StrongChangeNotAlone;
        }

        GlobalTableWitnessUpdate? witness = wire.WitnessUpdates?.Single();
        change.Consistency = wire.MultiRegionConsistency ?? "";
        (change.CreateWitness, change.DeleteWitness) =
            (witness?.Create?.RegionName ?? "", witness?.Delete?.RegionName ?? "");
        return (wire.ReplicaUpdates is { } updates
                ? ReplicaChanges.Add(updates, change)
                : AddLostReplicas(known!.Global, change)) // it has a witness
            ?? (witness is not null && change.CreateWitness.Length > 0 == change.DeleteWitness.Length > 0
                ? ApiErrors.WitnessActionCount
                : CheckActions(change));
    }

    /// <summary>Rejects a conversion that --strict-validation forbids.</summary>
    public static ApiError? CheckStrict(RouterContext context, UpdateTableChange change, TableDefinition? known)
        => change.Consistency != StrongTables.Strong || !context.Options.IsStrict || known is null ? null
            : known.LocalIndexes.Count > 0 ? ApiErrors.StrongLacks("Local secondary indexes are")
            : SharedSettings.ExpiryAttribute(known) is not null ? ApiErrors.StrongLacks("Time To Live is")
            : null;

    /// <summary>Owners of every version accept the name of a lost replica, but need at least one replica.</summary>
    private static ApiError? AddLostReplicas(GlobalTable global, UpdateTableChange change)
    {
        TableReplica[] others = [.. global.Replicas.Where(one => one.RegionId != global.OwnRegion
            && !global.IsHidden(one))];
        change.Replicas.Add(others.Select(static one => new ReplicaChange
        {
            Action = ReplicaAction.Delete,
            Replica = new TableReplica { Region = one.Region },
        }));
        return Array.Find(others, static one => one.Status != TableReplicaStatus.Removed) is { } remaining
            ? ApiErrors.WitnessDeletedAlone(remaining.Region)
            : null;
    }

    private static ApiError? CheckActions(UpdateTableChange change)
    {
        bool isStrong = change.Consistency == StrongTables.Strong;
        bool creates = change.DeleteWitness.Length == 0
            && change.Replicas.All(static one => one.Action == ReplicaAction.Create);
        string[] regions = [.. change.Replicas.Select(static one => one.Replica.Region)];
        int members = regions.Length + (change.CreateWitness.Length > 0 ? 1 : 0);
        return change.CreateWitness.Length > 0 && !isStrong ? ApiErrors.WitnessWithoutStrong
            : change.Consistency.Length > 0 && !creates ? ApiErrors.ConsistencyWithoutCreate
            : !creates && change.Replicas.Any(static one => one.Action != ReplicaAction.Delete)
                ? ApiErrors.ReplicaActionsMixed
            : !creates ? null
            : regions.Append(change.CreateWitness).Distinct().Count() <= regions.Length ? ApiErrors.WitnessOfNewReplica
            : isStrong && members != 2 ? ApiErrors.StrongReplicaCount
            : !isStrong && members != 1 ? ApiErrors.OneReplicaAtOnce
            : null;
    }
}
