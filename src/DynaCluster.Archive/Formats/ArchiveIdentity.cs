using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using DynaCluster.Archive.Stores;

namespace DynaCluster.Archive.Formats;

/// <summary>The file at the root of an archive. Its random id shows whether two nodes see the same archive, and whether
/// a share is mounted.</summary>
public static partial class ArchiveIdentity
{
    /// <summary>The format and the minimum reader of every file that this version writes. It reads all lower ones.
    /// </summary>
    public const uint Format = 4;

    public const string FileName = ObjectStores.IdentityFile;

    [GeneratedRegex(@"\Adynacluster-archive \d+\r?\nreader (\d{1,9})\r?\nid ([0-9a-f]{16})\r?\n")]
    private static partial Regex Content { get; }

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
