using DynaCluster.Model.Files;
using DynaCluster.Node.Cluster;
using DynaCluster.Server.Options;

namespace DynaCluster.Server.Folders;

/// <summary>Keeps local mode, which has no authentication, out of the data directories of other servers.</summary>
internal static class LocalFolder
{
    /// <summary>An empty file in each data directory that only local mode has opened.</summary>
    public const string MarkName = "local-mode";

    /// <summary>Call this before anything is written.</summary>
    /// <exception cref="StartRefusedException">The settings name another server's directory.</exception>
    public static void Check(ServerOptions options)
    {
        if (options.Local is not { } local)
        {
            return;
        }

        foreach (string path in (string[])[local.DbPath ?? options.Data, options.Data])
        {
            // The archive of a lost node may be all that a data directory has.
            bool isUsed = File.Exists(Path.Combine(path, FolderManifest.FileName))
                || File.Exists(Path.Combine(path, NodeIdentity.FileName))
                || (path == options.Data && Directory.Exists(Path.Combine(path, DataFolder.ArchiveName)));
            if (isUsed && !File.Exists(Path.Combine(path, MarkName)))
            {
                throw StartRefusedException.WrongOptions(
                    $"The data directory {path} has been used without local mode, so local mode does not open it."
                    + $"{Environment.NewLine}Remove DynamoDB Local's flags and use --data and --port, or choose "
                    + $"another directory with {LocalFlags.DbPath} DIR.");
            }

            if (path != options.Data && File.Exists(Path.Combine(path, MarkName)))
            {
                throw StartRefusedException.WrongOptions($"{path} is a data directory of local mode. Open it with "
                    + $"--data instead of {LocalFlags.DbPath}.");
            }
        }
    }

    /// <summary>Marks a new directory of local mode. Any other server removes the mark, because its data may matter.
    /// </summary>
    public static void Mark(ServerOptions options, bool isNew)
    {
        string mark = Path.Combine(options.Data, MarkName);
        if (options.Local is not null && isNew)
        {
            DurableFile.Replace(mark, []);
        }
        else if (options.Local is null && File.Exists(mark))
        {
            File.Delete(mark);
            DurableFile.SyncFolder(options.Data);
        }
    }

    /// <summary>DynamoDB Local names its files shared-local-instance.db or ACCESSKEY_REGION.db.</summary>
    public static string? FindDatabaseOfLocal(LocalOptions local) => local.DbPath is null
        ? null
        : Directory.EnumerateFiles(local.DbPath, "*.db", new EnumerationOptions()).Order(StringComparer.Ordinal)
            .FirstOrDefault(static file => Path.GetFileName(file) is var name
                && (name == "shared-local-instance.db" || name.Contains('_', StringComparison.Ordinal)));
}
