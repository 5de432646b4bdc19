using System.Globalization;
using System.IO.Hashing;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Files;

namespace DynaCluster.Storage.Folders;

/// <summary>
/// A group's directory. <c>dynacluster.group</c> records the format, the minimum reader version and the owning replica,
/// with a checksum; <c>state/</c> holds RocksDB. The file is first marked "creating", then "ready" once the state
/// exists, which distinguishes an unfinished creation from lost state.
/// </summary>
internal static class GroupFolder
{
    private const int Reader = 2;

    /// <summary>The format and minimum reader of an unencrypted store.</summary>
    private const int PlainFormat = 1;

    /// <summary>The format and minimum reader of an encrypted store.</summary>
    private const int Format = 2;

    private const string FileName = "dynacluster.group";
    private const string Creating = "creating";
    private const string Ready = "ready";

    public static string StateFolder(string folder) => Path.Combine(folder, "state");

    /// <summary>
    /// Creates the directory if it does not exist, and otherwise checks that it belongs to this replica.
    /// </summary>
    /// <returns>True if the caller must create the state.</returns>
    /// <exception cref="FolderRefusedException">The directory is too new, damaged, or belongs to another
    /// replica.</exception>
    public static bool Prepare(string folder, GroupIdentity identity)
    {
        Invariant.That(identity.Cluster.Length > 0 && !identity.Cluster.Any(char.IsWhiteSpace));
        string file = Path.Combine(folder, FileName);
        if (!File.Exists(file))
        {
            if (Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder)
                .Any(entry => Path.GetFileName(entry) != FileName + ".new"))
            {
                throw FolderRefusedException.Damaged(
                    $"The directory {folder} contains files but no {FileName}, so it is damaged or does not belong to "
                    + "a partition group.");
            }

            Directory.CreateDirectory(folder);
            DurableFile.Replace(file, Encode(folder, identity, Creating));
            DurableFile.SyncFolder(Path.GetDirectoryName(Path.GetFullPath(folder)) ?? folder);
            return true;
        }

        Dictionary<string, string> lines = Decode(folder, File.ReadAllBytes(file));
        CheckIdentity(folder, lines, identity);
        if (lines["state"] == Creating)
        {
            return true;
        }

        if (!File.Exists(Path.Combine(StateFolder(folder), "CURRENT")))
        {
            throw FolderRefusedException.Damaged(
                $"The directory {folder} has lost its state: files are missing in {StateFolder(folder)}.");
        }

        return false;
    }

    /// <summary>Durably assigns this identity to a directory that was copied from another replica.</summary>
    /// <exception cref="FolderRefusedException">The directory contains no complete state.</exception>
    public static void Adopt(string folder, GroupIdentity identity)
    {
        if (!File.Exists(Path.Combine(StateFolder(folder), "CURRENT")))
        {
            throw new FolderRefusedException($"The snapshot in {folder} contains no state and must be fetched again.");
        }

        DurableFile.Replace(Path.Combine(folder, FileName), Encode(folder, identity, Ready));
    }

    /// <summary>Durably marks the directory as ready, which means that the state exists.</summary>
    public static void Finish(string folder, GroupIdentity identity)
    {
        DurableFile.SyncFolder(StateFolder(folder));
        DurableFile.Replace(Path.Combine(folder, FileName), Encode(folder, identity, Ready));
    }

    private static byte[] Encode(string folder, GroupIdentity identity, string state)
    {
        int format = File.Exists(Path.Combine(folder, NodeKeys.FileName)) ? Format : PlainFormat;
        string text = string.Create(CultureInfo.InvariantCulture, $"""
            format {format}
            minimum-reader {format}
            cluster {identity.Cluster}
            group {identity.Group}
            replica {identity.Replica}
            state {state}

            """);
        byte[] body = Encoding.UTF8.GetBytes(text);
        return [.. body, .. Encoding.UTF8.GetBytes($"checksum {Crc32.HashToUInt32(body):x8}\n")];
    }

    private static Dictionary<string, string> Decode(string folder, byte[] content)
    {
        int end = content.AsSpan().LastIndexOf("checksum "u8);
        string sum = end < 0 ? "" : Encoding.UTF8.GetString(content.AsSpan(end)).TrimEnd();
        if (end < 0 || sum != $"checksum {Crc32.HashToUInt32(content.AsSpan(0, end)):x8}")
        {
            throw Damaged(folder);
        }

        Dictionary<string, string> lines = [];
        string text = Encoding.UTF8.GetString(content, 0, end);
        foreach (string line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            int space = line.IndexOf(' ', StringComparison.Ordinal);
            lines[space < 0 ? line : line[..space]] = space < 0 ? "" : line[(space + 1)..];
        }

        if (!int.TryParse(lines.GetValueOrDefault("minimum-reader"), CultureInfo.InvariantCulture, out int needed))
        {
            throw Damaged(folder);
        }

        if (needed > Reader)
        {
            throw new FolderRefusedException(
                $"The directory {folder} was written by a newer dynacluster (format "
                + $"{lines.GetValueOrDefault("format")}, which needs reader {needed}; this build is reader {Reader}). "
                + "Start that version or a later one.");
        }

        return lines.ContainsKey("state") ? lines : throw Damaged(folder);
    }

    private static void CheckIdentity(string folder, Dictionary<string, string> lines, GroupIdentity identity)
    {
        (string Name, string Expected)[] expected =
        [
            ("cluster", identity.Cluster),
            ("group", identity.Group.ToString(CultureInfo.InvariantCulture)),
            ("replica", identity.Replica.ToString(CultureInfo.InvariantCulture)),
        ];
        foreach ((string name, string value) in expected)
        {
            if (lines.GetValueOrDefault(name) != value)
            {
                throw new FolderRefusedException(
                    $"The directory {folder} belongs to {name} {lines.GetValueOrDefault(name)}, not to {name} {value}. "
                    + "Put the original directory back.");
            }
        }
    }

    private static FolderRefusedException Damaged(string folder)
        => FolderRefusedException.Damaged($"The directory {folder} is damaged: {FileName} cannot be read.");
}
