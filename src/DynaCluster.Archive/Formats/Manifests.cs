using System.Security.Cryptography;
using System.Text;
using DynaCluster.Archive.Stores;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Archive.Formats;

/// <summary>Reads and writes backup.json and copy.json: <c>{"sha256":"HASH","manifest":MANIFEST}</c>, where the hash
/// covers the text of the <see cref="ArchiveManifest"/>.</summary>
public static class Manifests
{
    public const string Backup = "backup.json";
    public const string Copy = "copy.json";

    /// <summary>The file that marks its directory as deleted, in a store that rejects deletes.</summary>
    public const string Deleted = "deleted";

    private static readonly JsonParser s_parser = new(JsonParser.Settings.Default.WithIgnoreUnknownFields(true));

    private static ReadOnlySpan<byte> Suffix => "}\n"u8;

    public static Task WriteAsync(IObjectStore store, string file, ArchiveManifest manifest, CancellationToken token)
    {
        manifest.Format = manifest.MinimumReader = ArchiveIdentity.Format;
        byte[] json = Encoding.UTF8.GetBytes(JsonFormatter.Default.Format(manifest));
        return store.PutAsync(file, (byte[])[.. PrefixOf(json), .. json, .. Suffix], token);
    }

    /// <returns>Null if the file does not exist, or is marked as deleted.</returns>
    /// <exception cref="ArchiveDamagedException">The file cannot be understood.</exception>
    public static async Task<ArchiveManifest?> FindAsync(IObjectStore store, string file, CancellationToken token)
    {
        if (await store.GetAsync(file, token) is not { } bytes
            || await store.GetAsync(file[..(file.LastIndexOf('/') + 1)] + Deleted, token) is not null)
        {
            return null;
        }

        int start = PrefixOf([]).Length;
        ReadOnlySpan<byte> json = bytes.Length < start + Suffix.Length ? [] : bytes.AsSpan(start..^Suffix.Length);
        if (json.IsEmpty || !bytes.AsSpan().StartsWith(PrefixOf(json)))
        {
            throw ArchiveDamagedException.Damaged(file);
        }

        ArchiveManifest manifest = s_parser.Parse<ArchiveManifest>(Encoding.UTF8.GetString(json));
        ArchiveDamagedException.CheckReader(manifest.MinimumReader, file);
        return manifest;
    }

    /// <exception cref="ArchiveDamagedException">The file is missing or cannot be understood.</exception>
    public static async Task<ArchiveManifest> ReadAsync(IObjectStore store, string file, CancellationToken token)
        => await FindAsync(store, file, token) ?? throw ArchiveDamagedException.Missing(file);

    private static byte[] PrefixOf(ReadOnlySpan<byte> json)
        => Encoding.UTF8.GetBytes($"{{\"sha256\":\"{Convert.ToHexStringLower(SHA256.HashData(json))}\",\"manifest\":");
}
