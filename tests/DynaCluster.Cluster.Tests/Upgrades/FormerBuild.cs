namespace DynaCluster.Cluster.Tests.Upgrades;

/// <summary>The server that users upgrade from. The suites that need it build it and pass its path.</summary>
internal static class FormerBuild
{
    public static string Server => Environment.GetEnvironmentVariable("DYNA_FORMER_SERVER")
        ?? throw new InvalidOperationException("DYNA_FORMER_SERVER is not set. Run the suite by ./dev test.");
}
