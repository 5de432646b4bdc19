namespace DynaCluster.Server.Options;

/// <summary>The settings of a server that replaces DynamoDB Local.</summary>
/// <param name="DbPath">The directory in which DynamoDB Local would keep its files; null if nothing is kept.</param>
/// <param name="WithoutEffect">The flags that change nothing here.</param>
public sealed record LocalOptions(string? DbPath, bool IsSharedDb, IReadOnlyList<string> WithoutEffect)
{
    /// <summary>The data directory within <see cref="DbPath"/>, which may have other files.</summary>
    public const string DataName = "dynacluster-local";

    /// <summary>Whether the HTTP port is on ::1 too, to which some clients resolve localhost.</summary>
    public bool HasIPv6Loopback { get; init; }

    /// <summary>Whether this process runs in the project's image, whose Dockerfile sets the variable.</summary>
    public static bool IsInImage => Environment.GetEnvironmentVariable("DYNACLUSTER_IN_IMAGE") == "true";
}
