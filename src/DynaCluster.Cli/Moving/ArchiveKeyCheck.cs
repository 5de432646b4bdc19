using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Stores;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Files;
using DynaCluster.Model.Quantities;

namespace DynaCluster.Cli.Moving;

/// <summary>Decrypts every file of an archive directory without a server, which shows that a copy of the master key is
/// the right one.</summary>
internal static class ArchiveKeyCheck
{
    private const int FailuresShownMax = 10;

    /// <param name="directory">An archive, or a part that was copied out of one.</param>
    /// <returns>The result as a sentence.</returns>
    /// <exception cref="CliException">Some files cannot be decrypted, or none is encrypted.</exception>
    public static async Task<string> RunAsync(
        string directory, MasterKeys master, ProgressLine progress, CancellationToken token)
    {
        if (!Directory.Exists(directory))
        {
            throw new CliException(directory.StartsWith("s3://", StringComparison.OrdinalIgnoreCase)
                ? "--archive must be a directory. Download the archive from S3 first, for example with `aws s3 sync`."
                : $"There is no directory {directory}. Specify the directory of an archive.");
        }

        EncryptedStore store =
            new(new FolderStore(Path.GetFullPath(directory), FreeSpace.Unlimited), new NodeKeys("", master));
        string[] files = [.. (await store.ListAllAsync("", token)).Where(static path
            => !ObjectStores.IsNeverEncrypted(path) && !ArchiveKeys.IsKeyFile(path)
                && !path.EndsWith(".partial", StringComparison.Ordinal))];
        (int decrypted, int plain, long bytes) = (0, 0, 0);
        List<string> failures = [];
        foreach (string file in files)
        {
            progress.Show(() => $"{decrypted + plain + failures.Count:N0} of {files.Length:N0} files");
            try
            {
                if (await store.IsPlainAsync(file, token))
                {
                    plain++;
                }
                else if (await store.GetAsync(file, token) is { } content) // the cluster may have deleted it
                {
                    (decrypted, bytes) = (decrypted + 1, bytes + content.Length);
                }
            }
            catch (ArchiveDamagedException damage)
            {
                failures.Add(damage.Message);
            }
        }

        return failures.Count > 0
            ? throw new CliException(string.Join(
                Environment.NewLine,
                failures.Take(FailuresShownMax)
                    .Prepend($"{failures.Count:N0} of {files.Length:N0} files cannot be decrypted.")))
            : decrypted == 0
                ? throw new CliException($"{directory} has no encrypted files. Specify the directory of an archive.")
                : $"The master key decrypts all {decrypted:N0} encrypted files ({ByteSize.Describe(bytes)})."
                    + (plain > 0 ? $" {plain:N0} other files are plaintext." : "");
    }
}
