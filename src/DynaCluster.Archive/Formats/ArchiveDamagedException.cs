namespace DynaCluster.Archive.Formats;

/// <summary>The archive cannot give what was requested, and a retry will not help. The message names the file.
/// </summary>
public sealed class ArchiveDamagedException(string message) : Exception(message)
{
    public static ArchiveDamagedException Missing(string file)
        => new($"The archive file {file} is missing. Put it back from a copy of the archive, or use another backup.");

    public static ArchiveDamagedException Damaged(string file)
        => new($"The archive file {file} is damaged. Replace it from a copy of the archive, or use another backup.");

    public static ArchiveDamagedException Plain(string file)
        => new($"The archive file {file} is not encrypted, so anybody could have written it. If you trust it, start "
            + "the nodes with --allow-plain-archive. Otherwise use another backup.");

    /// <summary>Throws unless this version understands a file that names this minimum reader.</summary>
    public static void CheckReader(uint minimumReader, string file)
    {
        if (minimumReader > ArchiveIdentity.Format)
        {
            throw new ArchiveDamagedException(
                $"The archive file {file} was written by a newer version. Upgrade this node to read it.");
        }
    }
}
