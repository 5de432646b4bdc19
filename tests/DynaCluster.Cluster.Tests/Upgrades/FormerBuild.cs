using DynaCluster.Client.Admin;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Upgrades;

/// <summary>The server that users upgrade from. The suites that need it build it and pass its path.</summary>
internal static class FormerBuild
{
    public static string Server => Environment.GetEnvironmentVariable("DYNA_FORMER_SERVER")
        ?? throw new InvalidOperationException("DYNA_FORMER_SERVER is not set. Run the suite by ./dev test.");

    /// <summary>Starts the former server to find the feature level that it supports.</summary>
    public static async Task<uint> FindLevelAsync()
    {
        using TemporaryFolder folder = new();
        await using ServerProcess server =
            await ServerProcess.StartAsync(folder.Path, ["--groups", "1", "--disk-reserve", "0"], binary: Server);
        return await ReadLevelAsync(new Uri(server.Grpc).Authority);
    }

    /// <summary>The feature level of the cluster at a gRPC address.</summary>
    public static async Task<uint> ReadLevelAsync(string address)
    {
        using AdminClient admin = new(address);
        ClusterStatusResponse status = await admin.StatusAsync(TestContext.Current.CancellationToken);
        return FeatureLevels.OfCluster(status.Nodes.Select(static node => node.Definition));
    }
}
