namespace DynaCluster.Model.Errors;

/// <summary>Errors about regions and global tables.</summary>
public static partial class ApiErrors
{
    public static ApiError TooManyRegions { get; } =
        LimitExceeded($"A region can be connected to at most {Limits.RegionsMax} other regions. Remove one first.");

    public static ApiError ReplicaIsLocal { get; } = Validation(
        "Cannot add or delete the local region through ReplicaUpdates. "
        + "Use CreateTable, DeleteTable, or UpdateTable as required.");

    public static ApiError ReplicaInUse { get; } =
        ResourceInUse("The resource which you are attempting to change is in use.");

    public static ApiError ReplicaSeeded { get; } = Validation(
        "Replica cannot be deleted because it has acted as a source region for new replica(s) being added to the table "
        + "in the last 24 hours.");

    public static ApiError ReplicaOfProvisioned { get; } =
        Validation("Table write capacity should either be Pay-Per-Request or AutoScaled.");

    public static ApiError StreamOfReplica { get; } =
        InvalidParameter("Disabling Stream is not allowed for a Global Table replica.");

    public static ApiError ReplicasNotAlone { get; } =
        InvalidParameter("Replica modification must be the only operation in the request");

    public static ApiError TableWithoutReplicas { get; } =
        Validation("Replica specified in the Replica Update or Replica Delete action of the request was not found.");

    public static ApiError ReplicaActionMissing { get; } =
        Validation("There are no actions specified in the Replica Update Action of the request.");

    public static ApiError ReplicaActionsMixed { get; } =
        Validation("Update table operation with more than one type of replica actions not allowed.");

    public static ApiError OneReplicaAtOnce { get; } =
        Validation("Update table operation with more than one create or delete replica actions not allowed");

    /// <summary>As the service says it since it makes no tables of the older version any more.</summary>
    public static ApiError GlobalTablesWithdrawn { get; } = InvalidParameter(
        "DynamoDB global tables version 2017.11.29 is not supported. We recommend using DynamoDB global tables version "
        + "2019.11.21, instead of version 2017.11.29 (Legacy).");

    public static ApiError GlobalTableAlone { get; } =
        InvalidParameter("ReplicationGroup must include a region other than the table's own");

    public static ApiError GlobalTableProvisionedElsewhere { get; } = InvalidParameter(
        "UpdateGlobalTableSettings cannot make a table PROVISIONED: use UpdateTable with BillingMode and "
        + "ProvisionedThroughput");

    /// <summary>UpdateTable says the same by <see cref="ReplicaExists"/>.</summary>
    public static ApiError GlobalReplicaExists(string table)
        => ReplicaExists(table) with { Type = "ReplicaAlreadyExistsException" };

    /// <summary>UpdateTable says the same by <see cref="ReplicaNotFound"/>.</summary>
    public static ApiError GlobalReplicaNotFound(string region)
        => ReplicaNotFound(region) with { Type = "ReplicaNotFoundException" };

    public static ApiError GlobalIndexNotFound(string index)
        => new("IndexNotFoundException", 400, $"Index not found: {index}");

    public static ApiError GlobalTableExists(string table)
        => new("GlobalTableAlreadyExistsException", 400, $"Global table with name: '{table}' already exists.");

    public static ApiError GlobalTableNotFound(string table)
        => new("GlobalTableNotFoundException", 400, $"Global table not found: {NoSuchGlobalTable(table)}");

    /// <summary>As the operations on settings say it.</summary>
    public static ApiError GlobalTableSettingsNotFound(string table)
        => new("GlobalTableNotFoundException", 400, NoSuchGlobalTable(table));

    /// <summary>Also of one that is still being deleted there.</summary>
    public static ApiError ReplicaExists(string table) => Validation(
        $"Failed to create a the new replica of table with name: ‘{table}’ because one or more replicas already "
        + "existed as tables.");

    public static ApiError ReplicaNotFound(string region) => Validation(
        "Update global table operation failed because one or more replicas were not part of the global table. "
        + $"Please retry the request without these replicas: [{region}].");

    public static ApiError ReplicaProtected(string table, string region) => Validation(
        $"Cannot delete table {table} in region {region} because it has deletion protection enabled. "
        + "Disable deletion protection first.");

    /// <summary>The region may exist: nobody has introduced the two to each other.</summary>
    /// <param name="known">The regions that were, parted by ", ".</param>
    public static ApiError RegionNotSupported(string region, string known) => Validation(
        $"Region {region} is not supported. The latest version of global tables are only supported in the following "
        + $"regions: [{known}]. An operator can add the region with: dyna region add {region} --endpoints HOST:PORT");

    public static ApiError RegionNotFound(string region)
        => ResourceNotFound($"There is no other region named {region}.") with { Code = ErrorCode.RegionNotFound };

    /// <param name="part">What of it cannot be used.</param>
    public static ApiError RegionMalformed(string part)
        => Validation($"The region cannot be added: {part} cannot be used.");

    public static ApiError RegionIsOwn(string region)
        => Validation($"{region} is the local region. Every region needs its own name and its own cluster.");

    public static ApiError RegionNameTaken(string region, string own) => Validation(
        $"A different cluster is already registered as region {region}, and region names must be unique. If that "
        + $"cluster was lost and recreated, first run `dyna region remove {region} --lost` in {own} and in every "
        + "other remaining region.");

    public static ApiError ReplicasIncomplete(string region, IEnumerable<string> tables) => ResourceInUse(
        $"Nothing was changed, because these tables have not received all of their items, and no region but {region} "
        + $"has them: {string.Join(", ", tables)}. If {region} can return with its disks, wait for it. Otherwise add "
        + "--accept-incomplete, which makes the tables usable with the items that have arrived.");

    public static ApiError OnlyCompleteReplica(string table, string region) => ResourceInUse(
        $"This is the only complete replica of {table}, because the one in {region} is still being created. Wait "
        + "until that replica is ACTIVE, or delete it first.");

    public static ApiError RegionKnownAs(string region, string known)
        => Validation($"The cluster of {region} is already registered as region {known}.");

    /// <summary>Ids are hashes of names.</summary>
    public static ApiError RegionOfSameId(string region, string other) => Validation(
        $"The names {region} and {other} hash to the same region ID. Recreate one of the clusters with a different "
        + "region name.");

    public static ApiError RegionOfOtherAccount(string region, string account, string own)
        => Validation(
            $"Region {region} uses the account {account}, but this region uses {own}. Both regions must use the same "
            + "account.");

    public static ApiError RegionRolledBack { get; } = Unavailable(
        "This region was rolled back or cloned, so its global tables are stopped. Use another region. To copy the "
        + "tables again, run `dyna region rejoin` in this one.");

    public static ApiError RejoinLacksBackup(string table) => Validation(
        $"Table {table} has no verified backup from after the rollback. Run `dyna region rejoin` again.");

    public static ApiError RegionInUse(string region, string table) => ResourceInUse(
        $"Table {table} has a replica in {region}. Delete the replica first, or add --lost if that region's data is "
        + "permanently lost.");

    public static ApiError RegionDrains(string region, string table) => ResourceInUse(
        $"The deleted replica of table {table} in {region} may have writes that the others lack. Wait until it is "
        + $"gone, or give them up with `dyna changes discard replica {table} --of {region}`.");

    public static ApiError ReplicaNotDeleted(string table, string region) => Validation(
        $"Table {table} has no replica in {region} that is being deleted. Delete the replica first, or name its "
        + "region with --of.");

    public static ApiError NoGlobalTable(string table) => Validation($"{table} is not a global table.");

    private static string NoSuchGlobalTable(string table) => $"Global table with name: '{table}' does not exist.";
}
