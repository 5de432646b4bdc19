using System.Globalization;
using System.Text;
using DynaCluster.Archive.Stores;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Timelines;

/// <summary>The files that tell a cluster that another one has replaced it. The name says everything, because the two
/// clusters need not share a master key.</summary>
internal static class RetirementFiles
{
    public static Task WriteAsync(IObjectStore archive, Retirement retirement, CancellationToken token)
        => archive.PutAsync(
            FormattableString.Invariant(
                $"{DirectoryOf(retirement.ClusterId)}/{retirement.AtMs}_{retirement.Successor}"),
            Encoding.UTF8.GetBytes($"The cluster {retirement.Successor} has replaced {retirement.ClusterId}.\n"),
            token);

    /// <returns>The latest retirement of a cluster; null if it has none.</returns>
    public static async Task<Retirement?> FindAsync(IObjectStore archive, string cluster, CancellationToken token)
        => (await archive.ListAsync(DirectoryOf(cluster), token)).Select(name => Parse(cluster, name))
            .MaxBy(static retirement => retirement?.AtMs);

    private static string DirectoryOf(string cluster) => ObjectStores.RetirementsPrefix + cluster;

    private static Retirement? Parse(string cluster, string name)
        => name.Split('_') is [var time, var successor] && Guid.TryParseExact(successor, "D", out _)
            && long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out long atMs)
            ? new Retirement { ClusterId = cluster, Successor = successor, AtMs = atMs }
            : null;
}
