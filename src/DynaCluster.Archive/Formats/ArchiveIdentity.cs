using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using DynaCluster.Archive.Stores;
using DynaCluster.Protocol;

namespace DynaCluster.Archive.Formats;

/// <summary>The file at the root of an archive. Its random id shows whether two nodes see the same archive, and whether
/// a share is mounted.</summary>
public static partial class ArchiveIdentity
{
    /// <summary>The format of the files that need no newer one.</summary>
    public const uint Format = 1;

    /// <summary>The format of a journal file that lists splits.</summary>
    public const uint SplitFormat = 2;

    /// <summary>The format of a manifest or catalog file with a vector index, which an older version would restore as
    /// a GSI (hazard V5).</summary>
    public const uint VectorFormat = 3;

    /// <summary>The format of a manifest that refers to a full backup, whose items an older version would leave out.
    /// It is the newest one that this version reads.</summary>
    public const uint IncrementalFormat = 4;

    public const string FileName = ObjectStores.IdentityFile;

    [GeneratedRegex(@"\Adynacluster-archive \d+\r?\nreader (\d{1,9})\r?\nid ([0-9a-f]{16})\r?\n")]
    private static partial Regex Content { get; }

    /// <summary>The format of a file that defines these tables.</summary>
    public static uint FormatOf(params IEnumerable<TableDefinition?> tables)
        => tables.Any(static table => table?.VectorIndexes.Any() == true) ? VectorFormat : Format;

    /// <returns>0 if the file does not exist.</returns>
    /// <exception cref="ArchiveDamagedException">The file cannot be understood.</exception>
    public static async Task<ulong> ReadAsync(IObjectStore store, CancellationToken token)
    {
        if (await store.GetAsync(FileName, 0, 1024, token) is not { } bytes)
        {
            return 0;
        }

        if (Content.Match(Encoding.UTF8.GetString(bytes)) is not { Success: true, Groups: var fields })
        {
            throw ArchiveDamagedException.Damaged(FileName);
        }

        ArchiveDamagedException.CheckReader(uint.Parse(fields[1].Value, CultureInfo.InvariantCulture), FileName);
        return ulong.Parse(fields[2].Value, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
    }

    public static Task WriteAsync(IObjectStore store, ulong id, CancellationToken token) => store.PutAsync(
        FileName, Encoding.UTF8.GetBytes($"dynacluster-archive {Format}\nreader {Format}\nid {id:x16}\n"), token);
}
