namespace DynaCluster.Model.Errors;

/// <summary>Errors about strongly consistent global tables and stretch clusters.</summary>
public static partial class ApiErrors
{
    private const string StrongTables = "global tables with MultiRegionConsistency set to STRONG";

    /// <summary>Never reaches a client. Its status is below 500, so that nothing retries it at the same group.
    /// </summary>
    public static ApiError NotOwner { get; } =
        new("NotOwner", 400, "Another cluster owns the table.") { Code = ErrorCode.NotOwner };

    public static ApiError OwnerChanging { get; } = Unavailable(
        "The table is being handed over between regions. Retry the request. `dyna region status` shows the progress.");

    public static ApiError OwnerUnreachable { get; } = Unavailable(
        "This region cannot reach a quorum of the table's regions. Use another region or an eventually consistent "
        + "read, and check `dyna region status`.");

    public static ApiError FormerOwnerUnreachable { get; } = Unavailable(
        "The table has changed its consistency mode, and the cluster that remembers its earlier ClientRequestTokens is "
        + "unreachable. Retry the request. That cluster is needed for ten minutes after the change.");

    public static ApiError StretchLacksZones { get; } = Unavailable(
        "One region holds a majority of the stretch cluster's replicas. Start a stretch node in each region, and wait "
        + "until `dyna status` there shows three replicas of each group.");

    public static ApiError StretchRolledBack { get; } = Unavailable(
        "The stretch cluster was rolled back and may lack acknowledged writes. See docs/runbooks/strong-tables.md.");

    public static ApiError MirrorBehind { get; } = Unavailable(
        "This region has not received the table's latest writes yet. Retry when `dyna region status` shows no lag.");

    public static ApiError StrongReplicaCount { get; } = Validation($"Unsupported replica count for {StrongTables}.");

    public static ApiError WitnessWithoutStrong { get; } = Validation(
        "MultiRegionConsistency must be set as STRONG when GlobalTableWitnessUpdates parameter is present.");

    public static ApiError WitnessActionCount { get; } =
        Validation("An element of GlobalTableWitnessUpdates must have exactly one of Create and Delete.");

    public static ApiError WitnessOfNewReplica { get; } =
        Validation("Cannot target multiple regions with the same action");

    public static ApiError WitnessIsLocal { get; } = Validation(
        "Cannot add a witness in the same region as an existing replica when creating a global table with "
        + "MultiRegionConsistency set to STRONG.");

    public static ApiError StrongChangeNotAlone { get; } =
        Validation("Requests that modify replicas or witnesses must not also modify other fields");

    public static ApiError StrongHasAllReplicas { get; } =
        Validation("Cannot add replicas to a global table with strong MultiRegionConsistency");

    public static ApiError ConsistencyOfGlobalTable { get; } =
        Validation("MultiRegionConsistency parameter is unsupported on existing global table");

    public static ApiError ConsistencyWithoutCreate { get; } =
        Validation("Only Replica Create actions are supported when MultiRegionConsistency parameter is provided.");

    public static ApiError WitnessNotDeleted { get; } =
        Validation("Update table delete operation does not include all witnesses.");

    public static ApiError OneStrongReplicaDeleted { get; } =
        Validation($"Deletion of only one table replica is not supported for {StrongTables}.");

    public static ApiError StrongDisassociation { get; } = Validation(
        $"Disassociation is not supported for {StrongTables}. Delete both other members in one request instead.");

    public static ApiError StrongSettingsMixed { get; } = Validation(
        "For a strongly consistent table, change the stream, deletion protection, encryption and warm throughput in "
        + "another request than the capacity, table class and indexes.");

    public static ApiError StrongTransactionMixed { get; } = Validation(
        "A transaction that uses a strongly consistent global table can use only tables of the same stretch cluster. "
        + "Use a separate transaction for the other tables.");

    public static ApiError StretchHoldsOnlyStrong { get; } =
        Validation("A stretch cluster cannot hold a replica. Use MultiRegionConsistency STRONG with its regions.");

    public static ApiError StrongLacks(string feature) => Validation(
        $"{feature} not supported for {StrongTables}. Remove --strict-validation from the server to allow this.");

    public static ApiError NoStretchCluster(string regions) => Validation(
        "MultiRegionConsistency STRONG needs a stretch cluster, and none is connected to this region. In each of the "
        + $"three regions, start a node with `--region stretch --stretch {regions} --zone REGION`, joined to the "
        + "others with --join. Then run `dyna region add stretch --endpoints HOST:GRPCPORT` here. To try it on one "
        + "machine, run `dyna lab up --regions 3 --strong`.");

    public static ApiError StrongRegionsUnsupported(IEnumerable<string> regions)
        => Validation($"Unsupported Region(s) specified for {StrongTables}: [{string.Join(", ", regions)}].");

    public static ApiError MemberNotConnected(string region, string other) => Validation(
        $"{region} is not connected to {other}. Run `dyna region add {other} --endpoints HOST:GRPCPORT` in {region}.");

    public static ApiError WitnessNotFound(string region) => Validation(
        "Update global table operation failed because one or more witnesses were not part of the global table. Please "
        + $"retry the request without these witnesses: [{region}].");

    public static ApiError TableWithoutOwner(string table) => Validation(
        $"The table {table} has lost its connection to the other replicas, and serves only eventually consistent "
        + $"reads. It may lack their last writes. Delete it, or run `dyna table promote {table} --accept-loss` "
        + "unless another region has done so.");

    public static ApiError PromotionRevoked(string table) => Validation(
        $"Another region is promoting {table} at the same time, so it was not promoted here. Choose one region, and "
        + "run the command again only there.");

    public static ApiError PromotedElsewhere(string table, string region) => Validation(
        $"{table} has been promoted in {region}, and two writable copies would diverge. Send the clients there. To "
        + $"choose this region instead, first delete the table in {region}, or remove that region if it is lost.");

    public static ApiError WitnessDeletedAlone(string replica) => Validation(
        $"A witness cannot be deleted alone. Delete the replica in {replica} in the same request.");

    public static ApiError NoMirror(string table) => Validation(
        $"{table} is not a complete replica of a strongly consistent table in this region, so it cannot be promoted. "
        + "It may be independent already. `dyna region status` lists such tables.");

    public static ApiError OwnerNotRemoved(string table, string owner) => Validation(
        $"{table} still belongs to {owner}. If that cluster can return, wait for it, and dissolve the table without "
        + $"loss. If it is permanently lost, first run `dyna region remove {owner} --lost` in every region.");

    public static ApiError StretchTableInUse(string table) => Validation(
        $"{table} still has a replica in a region. Dissolve the table there, or remove lost regions from this cluster "
        + "with `dyna region remove REGION --lost`.");

    public static ApiError GatewayCallMalformed(string part) => Validation(
        $"The stretch cluster has rejected a call because of {part}. Upgrade the stretch cluster before the regions.");

    public static ApiError StretchDiffers(string zones) => Validation(zones.Length == 0
        ? "The cluster is not a stretch cluster. Remove --stretch, or join another cluster."
        : $"The cluster is a stretch cluster. Start the node with --stretch {zones}, and one of these as --zone.");
}
