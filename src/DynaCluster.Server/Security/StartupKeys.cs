using DynaCluster.Model.Encryption;
using DynaCluster.Node.Hosting;
using DynaCluster.Server.Logging;
using DynaCluster.Server.Options;
using DynaCluster.Storage.Folders;
using Microsoft.Extensions.Logging.Abstractions;

namespace DynaCluster.Server.Security;

/// <summary>Reads the master keys and checks them against the data directory, before anything is opened or written.
/// </summary>
internal static class StartupKeys
{
    private const UnixFileMode Executable
        = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <exception cref="StartRefusedException">A key cannot be read, or a file needs another one.</exception>
    public static async Task<NodeKeys> ReadAsync(ServerOptions options, ILogger log, CancellationToken token)
    {
        IReadOnlyList<string> sources = options.Security.MasterKeys;

        // An archive elsewhere outlives the process, so it must not depend on a key that does not.
        bool isThrowaway = sources.Count == 0 && options is { IsEphemeral: true, Backups.Archive: null };
        try
        {
            MasterKeys master = isThrowaway
                ? new MasterKeys([GcmCipher.NewKey()])
                : await MasterKeySource.ReadAsync(sources, TimeProvider.System, token);
            NodeKeys keys = new(options.Data, master) { IsThrowaway = isThrowaway };
            foreach (string folder in ReplicaFolders.CompleteIn(Path.Combine(options.Data, "groups")))
            {
                CheckStoreKey(folder, master);
            }

            foreach ((string file, string directory) in FindExposedKeys(options))
            {
                log.MasterKeyExposed(file, directory);
            }

            return keys;
        }
        catch (MasterKeyException e)
        {
            throw StartRefusedException.CannotStart(e.Message);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw StartRefusedException.CannotStart($"Cannot use the data directory {options.Data}: {e.Message}"
                + $"{Environment.NewLine}Give this user write access, or choose another directory with --data DIR.");
        }
    }

    /// <summary>Checks that a start with those settings could open the data directory. It runs no command, so it
    /// accepts keys from exec:, and it does not know the variables that env: will read.</summary>
    /// <inheritdoc cref="ReadAsync" path="/exception"/>
    public static async Task CheckAsync(ServerOptions next, MasterKeys current, Func<string, bool> canReadAgain)
    {
        (IReadOnlyList<string> sources, CancellationToken token) = (next.Security.MasterKeys, CancellationToken.None);
        foreach (string program in sources.Select(MasterKeySource.ProgramOf).OfType<string>().Where(Path.IsPathRooted))
        {
            if (!File.Exists(program))
            {
                throw StartRefusedException.CannotStart($"The program {program} of --master-key does not exist.");
            }

            if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(program) & Executable) == 0)
            {
                throw StartRefusedException.CannotStart($"The program {program} of --master-key is not executable.");
            }
        }

        if (sources.All(source => MasterKeySource.PathOf(source) is { } path && canReadAgain(path)))
        {
            try
            {
                MasterKeys found = await MasterKeySource.ReadAsync(sources, TimeProvider.System, token);
                if (!found.Ids.SequenceEqual(current.Ids)) // the full check reads a file of each group
                {
                    await ReadAsync(next, NullLogger.Instance, token);
                }
            }
            catch (MasterKeyException e)
            {
                throw StartRefusedException.CannotStart(e.Message);
            }
        }
    }

    /// <summary>The files of master keys that are inside a directory which they encrypt.</summary>
    public static IEnumerable<(string File, string Directory)> FindExposedKeys(ServerOptions options)
        => from path in options.Security.MasterKeys.Select(MasterKeySource.PathOf).OfType<string>()
           let exposed = new[] { options.Data, options.Backups.ArchiveDirectory }.OfType<string>().FirstOrDefault(folder
               => path.StartsWith(
                   Path.TrimEndingDirectorySeparator(folder) + Path.DirectorySeparatorChar, StringComparison.Ordinal))
           where exposed is not null
           select (path, exposed);

    private static void CheckStoreKey(string folder, MasterKeys master)
    {
        try
        {
            StoreKey.Find(folder, master);
        }
        catch (MasterKeyException e) when (e.IsDamage)
        {
            // The node repairs the store from another replica, or rejects the start if there is none.
        }
    }
}
