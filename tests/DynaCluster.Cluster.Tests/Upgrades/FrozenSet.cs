using System.Formats.Tar;
using System.IO.Compression;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Upgrades;

/// <summary>The data directories of three nodes of an earlier version, which were killed together. README.md describes
/// the sets.</summary>
/// <param name="Level">The cluster's feature level, which determines what the set contains.</param>
internal sealed record FrozenSet(string Name, uint Level)
{
    public static IReadOnlyList<FrozenSet> All { get; } =
    [
        new("a4ba5ae", 1) { HasTags = false }, new("e994aff", 4), new("940faeec", 11), new("495dab0d", 21),
        new("fe19441a-level-1", 1), new("fe19441a-level-27", 27),
    ];

    public bool HasTags { get; private init; } = true;

    /// <summary>Whether it has prepared transactions, a running import, an access key, the tags that are settings and
    /// a table with point-in-time recovery.</summary>
    public bool HasOpenWork => Level >= 4;

    public bool HasBackup => Level >= 5;

    public static FrozenSet Named(string name) => All.Single(set => set.Name == name);

    public async Task ExtractAsync(string folder)
    {
        await using FileStream file = File.OpenRead(
            Path.Combine(ServerBinary.Root, $"tests/DynaCluster.Cluster.Tests/Upgrades/Clusters/{Name}.tar.zst"));
        await using ZstandardStream tar = new(file, CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(
            tar, folder, overwriteFiles: false, TestContext.Current.CancellationToken);
    }
}
