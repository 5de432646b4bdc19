namespace DynaCluster.Model.Errors;

/// <summary>Errors of the disassociation of a replica.</summary>
public static partial class ApiErrors
{
    public static ApiError DisassociationOfSeed { get; } = Validation(
        "The replica cannot be disassociated because it has acted as a source region for new replica(s) being added to "
        + "the table in the last 24 hours. Retry after that time.");

    public static ApiError DisassociationWithoutReplicas(string table)
        => Validation($"Table {table} has no replicas in other regions, so there is nothing to disassociate it from.");

    public static ApiError DisassociationOfOtherRegion(string region)
        => Validation($"A replica can be disassociated only in its own region. Send the request to {region}.");

    public static ApiError DisassociationProtected(string table) => Validation(
        $"The replica of table {table} is protected against disassociation. Set DisassociationProtectionEnabled to "
        + "false with a separate UpdateTable request first.");

    public static ApiError DisassociationBlocked(string region) => ResourceInUse(
        $"The replica in {region} is not ACTIVE. Wait until it is, or delete it, and then repeat the disassociation.");
}
