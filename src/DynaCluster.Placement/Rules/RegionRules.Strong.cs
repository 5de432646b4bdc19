using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>Rules for the requests that create, rebuild and dissolve a strongly consistent table.</summary>
public static partial class RegionRules
{
    /// <summary>Rejects a change that this catalog must leave to the table's owner.</summary>
    internal static ApiError? CheckOwner(TableDefinition table, UpdateTableChange change)
        => table.Global?.IsMirror() != true || !change.IsForOwner() ? null
            : change.IsForRegion() ? ApiErrors.StrongSettingsMixed
            : ApiErrors.NotOwner;

    /// <summary>A member may be deleted alone only if it has no owner, or if no other member has to hear from it.
    /// </summary>
    internal static ApiError? CheckOwnedDeletion(CatalogEdit edit, TableDefinition table)
        => table.Global is not { Ownership: not null } global || global.IsOwnerless(edit.ReadRegions()) ? null
            : global.OwnRegion == global.Ownership.Stretch
                ? global.IsOwner() && !global.VisibleOthers().Any(GlobalTables.IsDestination)
                    ? null
                    : ApiErrors.StretchTableInUse(table.Name)
            : table.IsStrong() ? ApiErrors.OneStrongReplicaDeleted
            : global.Others().Any(static one => one.Status != TableReplicaStatus.CreationFailed)
                ? ApiErrors.ReplicaInUse
            : null;

    private static ApiError? CheckConversion(CatalogEdit edit, TableDefinition table, UpdateTableChange change)
    {
        string[] created = [.. change.Replicas.Select(static one => one.Replica.Region)];
        string[] zones = [edit.Region, .. created.Append(change.CreateWitness).Where(static one => one.Length > 0)];
        List<RegionDefinition> regions = edit.ReadRegions();
        RegionDefinition? stretch = FindStretch(regions, zones);
        ApiError? error = created.Contains(edit.Region) ? ApiErrors.ReplicaIsLocal
            : change.CreateWitness == edit.Region ? ApiErrors.WitnessIsLocal
            : table.IsStrong() ? ApiErrors.StrongHasAllReplicas
            : table.IsGlobal() ? ApiErrors.ConsistencyOfGlobalTable
            : ConsistentIndexRules.CheckConversion(table) is { } tagged ? tagged
            : stretch is null ? ApiErrors.NoStretchCluster(string.Join(',', zones))
            : zones.Except(stretch.StretchZones).ToArray() is [_, ..] other ? ApiErrors.StrongRegionsUnsupported(other)
            : table.Encryption is not null && !stretch.Encrypts ? ApiErrors.RegionNotEncrypted(stretch.Name)
            : null;
        return error ?? CheckLevels(edit, [.. created, stretch!.Name]) // without one, there is an error
            ?? change.Replicas.Select(one => CheckNewReplica(edit, table, one.Replica)).OfType<ApiError>()
                .FirstOrDefault();
    }

    /// <summary>The stretch cluster that has most of the zones.</summary>
    private static RegionDefinition? FindStretch(List<RegionDefinition> regions, IEnumerable<string> zones)
        => regions.Where(StretchFacts.IsStretch).MaxBy(one => one.StretchZones.Intersect(zones).Count());

    /// <summary>A region that --hold-level keeps below the lowest level may ignore the table (hazard G7).</summary>
    private static ApiError? CheckLevels(CatalogEdit edit, string[] members)
        => edit.ReadRegions().Where(one => members.Contains(one.Name)).Require(FeatureLevels.Lowest);

    /// <summary>Checks the creation or deletion of members in the catalog of the owner.</summary>
    private static ApiError? CheckMembers(CatalogEdit edit, TableDefinition table, UpdateTableChange change)
    {
        GlobalTable global = table.Global;
        if (change.Replicas[0] is not { Action: ReplicaAction.Create, Replica: var asked })
        {
            return CheckDissolution(table, change);
        }

        bool isMissing = FindReplica(table, asked.Region) is null && asked.Region != global.Ownership.Witness
            && edit.FindCluster()!.StretchZones.Contains(asked.Region); // a table is in a defined cluster
        return !table.IsStrong() ? ApiErrors.ReplicaInUse
            : change.Consistency.Length > 0 ? ApiErrors.ConsistencyOfGlobalTable
            : !isMissing ? ApiErrors.StrongHasAllReplicas
            : global.Ownership.Successor != 0 ? ApiErrors.ReplicaInUse
            : CheckLevels(edit, [asked.Region]) ?? CheckNewReplica(edit, table, asked);
    }

    private static ApiError? CheckDissolution(TableDefinition table, UpdateTableChange change)
    {
        (GlobalTable global, Ownership ownership) = (table.Global, table.Global.Ownership);
        uint staying = change.RequestingRegion != 0 ? change.RequestingRegion : global.OwnRegion;
        TableReplica[] others = [.. global.Visible().Where(one => one.RegionId != staying)];
        string[] named = [.. change.Replicas.Select(static one => one.Replica.Region)];
        TableReplica[] deleted = [.. others.Where(one => named.Contains(one.Region))];
        if (named.Except(others.Select(static one => one.Region)).FirstOrDefault() is { } unknown
            && (global.Find(staying)?.Region == unknown || others.Length > 0
                || global.Replicas.All(one => one.Region != unknown)))
        {
            // If every other replica was lost, their names still serve to dissolve the table.
            return global.Find(staying)?.Region == unknown ? ApiErrors.ReplicaIsLocal
                : ApiErrors.ReplicaNotFound(unknown);
        }

        return change.DeleteWitness.Length > 0 && change.DeleteWitness != ownership.Witness
                ? ApiErrors.WitnessNotFound(change.DeleteWitness)
            : DeletesOnlyFailed(table, change) ? null
            : !table.IsStrong() || global.IsDeparting(global.Own()!) // the first request wins (hazard G14)
                ? ApiErrors.ReplicaInUse
            : change.DeleteWitness != ownership.Witness ? ApiErrors.WitnessNotDeleted
            : deleted.Length < others.Length ? ApiErrors.OneStrongReplicaDeleted
            : Array.Find(deleted, static one => one.DeletionProtection) is { } kept
                ? ApiErrors.ReplicaProtected(table.Name, kept.Region)
            : null;
    }

    /// <summary>A replica whose creation has failed has no table, and is deleted like that of any global table.
    /// </summary>
    private static bool DeletesOnlyFailed(TableDefinition table, UpdateTableChange change)
        => (change.DeleteWitness.Length == 0 || !table.IsStrong()) && change.Replicas.All(
            one => FindReplica(table, one.Replica.Region) is { Status: TableReplicaStatus.CreationFailed });

    private static void Convert(
        CatalogEdit edit, TableDefinition table, UpdateTableChange change, DateTimeOffset now, Random random)
    {
        string[] zones =
            [edit.Region, change.CreateWitness, .. change.Replicas.Select(static one => one.Replica.Region)];
        RegionDefinition stretch = FindStretch(edit.ReadRegions(), zones)!; // checked
        if (table.Global is not null)
        {
            MakeIndependent(edit, table.Clone(), table); // former members must not recognize the table by its id
        }

        table.Global = NewGlobalTable(edit, random);
        table.Global.Ownership = new Ownership
        {
            Owner = table.Global.OwnRegion,
            Successor = stretch.Id,
            Stretch = stretch.Id,
            Witness = change.CreateWitness,
        };
        foreach (TableReplica member in change.Replicas.Select(static one => one.Replica)
            .Append(new TableReplica { Region = stretch.Name }))
        {
            CreateReplica(edit, table, member, now, random);
        }
    }

    private static void Dissolve(CatalogEdit edit, TableDefinition table, UpdateTableChange change)
    {
        table.Global.Ownership.DissolvedBy = change.Replicas[0].Requester;
        if (change.RequestingRegion == 0)
        {
            Cancel(edit, table, reason: null); // the conversion has not been committed
        }
        else
        {
            table.Global.Ownership.Successor = change.RequestingRegion;
        }
    }

    /// <summary>Checks that this cluster can hold a new member of a global table.</summary>
    private static ApiError? CheckMembership(CatalogEdit edit, GlobalTable global)
    {
        if (global.Ownership is null)
        {
            return edit.FindCluster()?.IsStretch() == true ? ApiErrors.StretchHoldsOnlyStrong : null;
        }

        List<RegionDefinition> regions = edit.ReadRegions();
        return global.Others().Where(GlobalTables.IsDestination)
            .Where(one => global.IsHidden(one) || global.OwnRegion == global.Ownership.Stretch)
            .FirstOrDefault(one => !regions.Exists(region => region.Id == one.RegionId)) is { } stranger
            ? ApiErrors.MemberNotConnected(edit.Region, stranger.Region)
            : null;
    }
}
