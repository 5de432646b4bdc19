using DynaCluster.Model.Files;
using DynaCluster.Server.Logging;
using DynaCluster.Server.Options;

namespace DynaCluster.Server.Folders;

/// <summary>The file of --bootstrap-file, which lets a node create a cluster once.</summary>
internal static class BootstrapFile
{
    public static bool Exists(ServerOptions options) => File.Exists(options.BootstrapFile);

    /// <summary>Call it when the node's identity is durable.</summary>
    public static void Remove(ServerOptions options, ILogger log)
    {
        if (options.BootstrapFile is not { } path || !Exists(options))
        {
            return;
        }

        try
        {
            File.Delete(path);
            DurableFile.SyncFolder(Path.GetDirectoryName(path)!); // a file is in a directory
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.BootstrapFileKept(path, e.Message);
        }
    }
}
