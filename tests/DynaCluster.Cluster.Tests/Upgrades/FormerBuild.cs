using DynaCluster.Client.Admin;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Upgrades;

/// <summary>The servers of earlier commits. The suites that need them build them and pass their paths.</summary>
internal static class FormerBuild
{
    /// <summary>The oldest supported version.</summary>
    public static string Server => Find("DYNA_FORMER_SERVER");

    /// <summary>An older one, whose data directories have the same format.</summary>
    public static string Refused => Find("DYNA_REFUSED_SERVER");

    /// <summary>The lowest level in the catalog at a gRPC address.</summary>
    public static async Task<uint> ReadLevelAsync(string address)
    {
        using AdminClient admin = new(address);
        ClusterStatusResponse status = await admin.StatusAsync(TestContext.Current.CancellationToken);
        return status.Nodes.Min(static node => node.Definition.Level);
    }

    private static string Find(string variable) => Environment.GetEnvironmentVariable(variable)
        ?? throw new InvalidOperationException($"{variable} is not set. Run the suite by ./dev test.");
}
