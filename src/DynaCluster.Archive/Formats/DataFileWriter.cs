using System.Security.Cryptography;
using DynaCluster.Archive.Stores;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Archive.Formats;

/// <summary>Writes records that arrive in key order to data files of bounded size.</summary>
/// <param name="prefix">The start of the files' names within the directory.</param>
public sealed class DataFileWriter(IObjectStore store, string directory, string prefix, Random random) : IDisposable
{
    private readonly BlockWriter _blocks = new();
    private ReadOnlyMemory<byte> _lastKey;
    private long _items;

    /// <summary>The uncompressed size at which a file is full. A writer and a reader each hold one file.</summary>
    public long FileBytes { get; init; } = 8 * 1024 * 1024;

    public bool IsFull => _blocks.RecordBytes >= FileBytes;

    public void Add(in ArchiveRecord record)
    {
        _blocks.Add(new ArchiveRecord(record.Key, record.New) { Index = record.Index });
        _lastKey = record.Key;
        _items++;
    }

    /// <summary>Stores the records that were added since the last call, and adds their file to the list.</summary>
    public async Task FlushAsync(ICollection<ArchiveFile> files, CancellationToken token)
    {
        if (_items == 0)
        {
            return;
        }

        ReadOnlyMemory<byte> content = _blocks.Flush();
        ArchiveFile file = new()
        {
            Name = $"{prefix}-{files.Count:D6}-{random.Next():x8}",
            Length = content.Length,
            Items = _items,
            Sha256 = ByteString.CopyFrom(SHA256.HashData(content.Span)),
            LastKey = ByteString.CopyFrom(_lastKey.Span),
        };
        await store.PutAsync($"{directory}/{file.Name}", content, token);
        files.Add(file);
        _blocks.Clear();
        _items = 0;
    }

    public void Dispose() => _blocks.Dispose();
}
