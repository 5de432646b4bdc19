using System.Buffers.Binary;
using DynaCluster.Archive.Formats;

namespace DynaCluster.Archive.Reading;

/// <summary>Any range of hashes of a table as of a time. After a split, it is not one of a manifest's ranges.</summary>
/// <param name="parts">The manifest's ranges that overlap it, ascending.</param>
/// <param name="high">Inclusive.</param>
public sealed class HashRangeAsOf(IReadOnlyList<TableAsOf> parts, ulong low, ulong high)
{
    /// <summary>How many items the manifest counts; null if it does not say so for this range and time.</summary>
    public long? ExpectedItems => Whole is { Point: null } whole ? whole.Range.Items : null;

    public bool RefersToFullBackup => parts.Any(static part => part.Full is not null);

    private TableAsOf? Whole
        => parts is [var only] && (only.Range.LowHash, only.Range.HighHash) == (low, high) ? only : null;

    /// <inheritdoc cref="TableAsOf.CheckAsync"/>
    public async Task CheckAsync(CancellationToken token)
    {
        foreach (TableAsOf part in parts)
        {
            await part.CheckAsync(token);
        }
    }

    /// <inheritdoc cref="TableAsOf.CheckOwnFilesAsync"/>
    public async Task CheckOwnFilesAsync(CancellationToken token)
    {
        foreach (TableAsOf part in parts)
        {
            await part.CheckOwnFilesAsync(token);
        }
    }

    /// <inheritdoc cref="TableAsOf.KeepJournalAsync"/>
    public async Task KeepJournalAsync(CancellationToken token)
    {
        foreach (TableAsOf part in parts)
        {
            await part.KeepJournalAsync(token);
        }
    }

    public void Release()
    {
        foreach (TableAsOf part in parts)
        {
            part.Release();
        }
    }

    /// <inheritdoc cref="TableAsOf.ReadAsync"/>
    public IAsyncEnumerable<ArchiveRecord> ReadAsync(ReadOnlyMemory<byte> afterKey, CancellationToken token)
        => ReadAsync(afterKey, (part, after) => part.ReadAsync(after, token));

    /// <inheritdoc cref="TableAsOf.ReadChangesAsync"/>
    public IAsyncEnumerable<ArchiveRecord> ReadChangesAsync(
        ulong start, ReadOnlyMemory<byte> afterKey, CancellationToken token)
        => ReadAsync(afterKey, (part, after) => part.ReadChangesAsync(start, after, token));

    /// <inheritdoc cref="TableAsOf.ReadWindowAsync"/>
    public IAsyncEnumerable<ArchiveRecord> ReadWindowAsync(
        WindowChanges window, ReadOnlyMemory<byte> afterKey, CancellationToken token)
        => ReadAsync(afterKey, (part, after) => part.ReadWindowAsync(window, after, token));

    /// <inheritdoc cref="TableAsOf.ReadHistoryAsync"/>
    public IAsyncEnumerable<ArchiveRecord> ReadHistoryAsync(
        ReadOnlyMemory<byte> key, ulong start, CancellationToken token)
        => ReadAsync(default, (part, _) => part.ReadHistoryAsync(key, start, token));

    private IAsyncEnumerable<ArchiveRecord> ReadAsync(
        ReadOnlyMemory<byte> afterKey, Func<TableAsOf, ReadOnlyMemory<byte>, IAsyncEnumerable<ArchiveRecord>> read)
    {
        byte[] edge = new byte[sizeof(ulong)]; // every key with this hash is longer
        BinaryPrimitives.WriteUInt64BigEndian(edge, low);
        ReadOnlyMemory<byte> start = afterKey.Span.SequenceCompareTo(edge) < 0 ? edge : afterKey;
        return Whole is { } whole ? read(whole, afterKey) : JoinAsync();

        async IAsyncEnumerable<ArchiveRecord> JoinAsync()
        {
            foreach (TableAsOf part in parts)
            {
                await foreach (ArchiveRecord record in read(part, start))
                {
                    if (BinaryPrimitives.ReadUInt64BigEndian(record.Key.Span) > high)
                    {
                        yield break;
                    }

                    yield return record;
                }
            }
        }
    }
}
