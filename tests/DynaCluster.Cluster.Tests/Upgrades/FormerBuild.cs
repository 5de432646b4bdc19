namespace DynaCluster.Cluster.Tests.Upgrades;

/// <summary>The server that users upgrade from. ./dev test upgrade builds it and passes its path.</summary>
internal static class FormerBuild
{
    public static string Server => Environment.GetEnvironmentVariable("DYNA_FORMER_SERVER")
        ?? throw new InvalidOperationException("DYNA_FORMER_SERVER is not set. Run this test by ./dev test upgrade.");
}
