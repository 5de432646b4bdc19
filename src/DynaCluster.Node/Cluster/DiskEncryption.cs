using DynaCluster.Consensus.Logs;
using DynaCluster.Model.Encryption;
using DynaCluster.Node.Hosting;
using DynaCluster.Protocol;
using DynaCluster.Storage.Folders;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// Finds the files of a data directory that are plaintext or have old data keys, and converts the log and the small
/// files. The remaining work is always derived from the files, so a plaintext snapshot that arrives late is found too.
/// </summary>
internal sealed class DiskEncryption(
    DiskNodeSettings settings, NodeLog log, SegmentLogStore segments, StoreRebuilder rebuilder)
{
    private NodeKeys Keys => settings.Keys;

    private string[] SmallFiles =>
    [
        Path.Combine(settings.Folder, NodeKeys.FileName), Path.Combine(settings.Folder, CatalogCopyFile.FileName),
        .. settings.KeyringFile is { } keyring ? [keyring] : Array.Empty<string>(),
    ];

    public StoreRebuilder Rebuilder => rebuilder;

    /// <summary>The directories in which a node keeps stores, and copies of them.</summary>
    public static IEnumerable<string> StoreFolders(string folder) => ((string[])["groups", "shelf"])
        .Select(name => Path.Combine(folder, name)).Where(Directory.Exists).SelectMany(Directory.GetDirectories);

    /// <summary>Wraps the small files with the first master key.</summary>
    /// <exception cref="IOException">A file cannot be written.</exception>
    public void RewrapSmallFiles() => Array.ForEach(SmallFiles, Keys.Rewrap);

    /// <summary>Called when the cluster has accepted the node's master keys. Stores that are opened later wrap their
    /// own keys.</summary>
    /// <inheritdoc cref="RewrapSmallFiles" path="/exception"/>
    public void NoteAccepted()
    {
        Keys.IsAccepted = true;
        RewrapSmallFiles();
        foreach (string folder in ReplicaFolders.CompleteIn(Path.Combine(settings.Folder, "groups")))
        {
            Keys.Rewrap(Path.Combine(folder, NodeKeys.FileName));
        }
    }

    /// <summary>Takes one step towards a log without older keys.</summary>
    /// <returns>False if there was nothing to do, or the disk is nearly full.</returns>
    public async Task<bool> RenewLogAsync(uint generation, CancellationToken token)
    {
        if (segments.Files.All(file => file.Generation >= generation) || rebuilder.Space.RoomBytes < 0)
        {
            return false;
        }

        await log.RenewAsync().WaitAsync(token);
        return true;
    }

    public NodeEncryption Survey()
    {
        uint wanted = Math.Max(1, Keys.Required());
        IEnumerable<(string Path, uint Generation)> files = StoreFolders(settings.Folder)
            .Select(folder => (folder, GenerationOf(folder) ?? wanted)).Concat(segments.Files)
            .Concat(SmallFiles.Where(static path => File.Exists(path) && !IsWrapped(path))
                .Select(static path => (path, 0u)));
        NodeEncryption survey = new()
        {
            MasterKeys = { Keys.Master.Ids },
            Pending =
            {
                files.Where(file => file.Generation < wanted).OrderBy(static file => file.Path, StringComparer.Ordinal)
                    .Select(file => new PendingFile
                    {
                        Path = Path.GetRelativePath(settings.Folder, file.Path),
                        Generation = file.Generation,
                    }),
            },
        };
        if (survey.Pending.Count > 0)
        {
            survey.Problem = rebuilder.Space.RoomBytes < 0
                ? "The disk is nearly full. Enlarge the disk, or delete data."
                : rebuilder.Problem ?? "";
        }

        if (rebuilder.Progress is { } progress)
        {
            (survey.RebuildingGroup, survey.CopiedBytes, survey.TotalBytes) = progress;
        }

        return survey;
    }

    private static bool IsWrapped(string path) => MasterKeys.WrapperOf(File.ReadAllBytes(path)) != 0;

    /// <returns>Null if the directory has no store yet, is being deleted, or has keys that are still arriving.
    /// </returns>
    private uint? GenerationOf(string folder)
    {
        try
        {
            // The keys are written before the store.
            bool hasStore = Directory.Exists(Path.Combine(folder, "state"));
            return StoreKey.Find(folder, Keys.Master)?.Generation ?? (hasStore && Directory.Exists(folder) ? 0 : null);
        }
        catch (Exception e) when (e is MasterKeyException or FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
