using DynaCluster.Archive.Stores;
using DynaCluster.Model.Encryption;

namespace DynaCluster.Archive.Formats;

/// <summary>
/// An archive whose new files are encrypted if the node is. Callers see plain content and plain offsets. The file that
/// identifies the archive stays plain, because clusters with different keys may share it. Reading also throws
/// <see cref="ArchiveDamagedException"/>.
/// </summary>
public sealed class EncryptedStore(IObjectStore inner, NodeKeys node) : IObjectStore
{
    public ArchiveKeys Keys { get; } = new(inner, node.Master);

    /// <summary>Whether a plain file with this path may be read. Anybody who can write to the archive can make one.
    /// </summary>
    public Func<string, bool> AcceptsPlain { get; init; } = static _ => false;

    public string Location => inner.Location;

    /// <summary>Whether new files are encrypted. This never changes back.</summary>
    public bool Encrypts => node.CurrentGeneration() > 0;

    /// <summary>The same archive for content that must come from somebody who has the master key.</summary>
    public EncryptedStore WithoutPlainFiles() => new(inner, node);

    public async Task PutAsync(string key, ReadOnlyMemory<byte> content, CancellationToken token)
    {
        if (ObjectStores.IsNeverEncrypted(key) || !Encrypts)
        {
            await inner.PutAsync(key, content, token);
        }

        // Encryption may have begun during that write, and the search for plain files may have passed already.
        if (!ObjectStores.IsNeverEncrypted(key) && Encrypts)
        {
            ArchiveKey dataKey = await Keys.ForWritingAsync(key, node.CurrentGeneration(), token);
            await inner.PutAsync(key, EncryptedFile.Encrypt(content.Span, key, dataKey), token);
        }
    }

    public async Task<byte[]?> GetAsync(string key, long offset, int length, CancellationToken token)
    {
        if (ObjectStores.IsNeverEncrypted(key) || (offset > 0 && node.Master.Primary == 0))
        {
            return await inner.GetAsync(key, offset, length, token);
        }

        int wanted = offset > 0 ? EncryptedFile.HeaderBytes
            : node.Master.Primary == 0 ? Math.Max(length, EncryptedFile.HeaderBytes)
            : EncryptedFile.StoredLengthOf(length);
        if (await inner.GetAsync(key, 0, wanted, token) is not { } start)
        {
            return null;
        }

        if (!EncryptedFile.IsEncrypted(start))
        {
            return !AcceptsPlain(key) ? throw ArchiveDamagedException.Plain(key)
                : offset > 0 ? await inner.GetAsync(key, offset, length, token)
                : start.Length > length ? start[..length]
                : start;
        }

        EncryptedFile file = new(start, key);
        byte[] dataKey = await Keys.ForReadingAsync(file, key, token);
        if (offset == 0)
        {
            return file.Decrypt(start.AsSpan(EncryptedFile.HeaderBytes), offset, length, dataKey);
        }

        (long at, int count) = file.Locate(offset, length);
        return await inner.GetAsync(key, at, count, token) is { } blocks
            ? file.Decrypt(blocks, offset, length, dataKey)
            : null;
    }

    /// <returns>False if the file is encrypted, a wrapped key, empty or missing.</returns>
    public async Task<bool> IsPlainAsync(string key, CancellationToken token)
        => !ObjectStores.IsNeverEncrypted(key) && !ArchiveKeys.IsKeyFile(key)
            && await inner.GetAsync(key, 0, EncryptedFile.Magic.Length, token) is { Length: > 0 } start
            && !EncryptedFile.IsEncrypted(start);

    public Task<IReadOnlyList<string>> ListAsync(string directory, CancellationToken token)
        => inner.ListAsync(directory, token);

    public Task<IReadOnlyList<string>> ListAfterAsync(string directory, string after, CancellationToken token)
        => inner.ListAfterAsync(directory, after, token);

    public Task DeleteAsync(string key, CancellationToken token) => inner.DeleteAsync(key, token);
}
