using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Stores;
using DynaCluster.Protocol;

namespace DynaCluster.Archive.Reading;

/// <summary>
/// What differs between a full backup and a later time: the union of the previous backup's changes and of the journal
/// after its first markers. The full backup is not read. Each record has the item in the previous backup as its old
/// image, and the item at the later time as its new one.
/// </summary>
/// <param name="directory">That of the previous backup.</param>
/// <param name="starts">The groups at the later time, ascending, with the log indexes of their first markers.</param>
public sealed class NetChanges(
    IObjectStore store, SortSpace space, string directory, ArchiveManifest previous, IReadOnlyList<JobPart> starts)
{
    /// <summary>In the place of a record's log index: the full backup does not have the key.</summary>
    private const long NotInFull = 1;

    private readonly ulong[] _highHashes = [.. starts.Select(static start => start.HighHash)];

    /// <summary>False for an item that was created and deleted since the full backup.</summary>
    public static bool MustBeStored(in ArchiveRecord change) => !change.New.IsEmpty || change.Index != NotInFull;

    /// <summary>Reads the changes of one of the previous backup's ranges whose keys are above a key, in key order.
    /// </summary>
    /// <param name="flush">Brings the journal of a group from a marker up to the later time, and returns that.</param>
    /// <exception cref="ArchiveDamagedException">A file is missing or damaged, or the time is not exact.</exception>
    public async IAsyncEnumerable<ArchiveRecord> ReadAsync(
        ArchiveRange range,
        Func<ArchiveRange, Task<PointInTime>> flush,
        ReadOnlyMemory<byte> afterKey,
        [EnumeratorCancellation] CancellationToken token)
    {
        await using IAsyncEnumerator<ArchiveRecord> recent
            = ReadJournalsAsync(range, flush, afterKey, token).GetAsyncEnumerator(token);
        await using IAsyncEnumerator<ArchiveRecord> stored
            = DataFiles.ReadAsync(store, directory, range.Corrections, afterKey, token).GetAsyncEnumerator(token);
        bool hasRecent = await recent.MoveNextAsync();
        bool hasStored = await stored.MoveNextAsync();
        while (hasRecent || hasStored)
        {
            int order = !hasStored ? -1
                : !hasRecent ? 1
                : recent.Current.Key.Span.SequenceCompareTo(stored.Current.Key.Span);
            yield return order < 0
                ? recent.Current with { Index = recent.Current.Old.IsEmpty ? NotInFull : 0 }
                : stored.Current with { Old = stored.Current.New, New = (order == 0 ? recent : stored).Current.New };
            hasRecent = order > 0 ? hasRecent : await recent.MoveNextAsync();
            hasStored = order < 0 ? hasStored : await stored.MoveNextAsync();
        }
    }

    private static ulong HashOf(ReadOnlyMemory<byte> key) => BinaryPrimitives.ReadUInt64BigEndian(key.Span);

    /// <summary>A range of the full backup may have been split before the previous backup.</summary>
    private async IAsyncEnumerable<ArchiveRecord> ReadJournalsAsync(
        ArchiveRange range,
        Func<ArchiveRange, Task<PointInTime>> flush,
        ReadOnlyMemory<byte> afterKey,
        [EnumeratorCancellation] CancellationToken token)
    {
        ulong low = afterKey.IsEmpty ? range.LowHash : HashOf(afterKey);
        foreach (ArchiveRange start in previous.Starts
            .Where(one => one.HighHash >= low && one.LowHash <= range.HighHash))
        {
            PointInTime point = await flush(start);

            // The rules of TableAsOf, for both times. A record's time is the earliest of the changes that it combines.
            using ChangeSorter sorter = new(space, (earlier, later) => earlier with
            {
                Old = later.Time < previous.Time ? later.Old : earlier.Old,
                New = later.Time < point.Time ? later.New : earlier.New,
                Time = Math.Min(earlier.Time, later.Time),
            });
            await foreach ((ArchiveRecord change, _) in
                new TableAsOf(store, space, directory, start).ReadKeyedAsync(point, 0, afterKey, token))
            {
                CheckOrder(change, point.Time);
                sorter.Add(change with
                {
                    Old = (change.Time < previous.Time ? change.New : change.Old).ToArray(),
                    New = (change.Time < point.Time ? change.New : change.Old).ToArray(),
                });
            }

            foreach (ArchiveRecord net in sorter.Read().Where(static one => !one.Old.Span.SequenceEqual(one.New.Span)))
            {
                yield return net;
            }
        }
    }

    /// <summary>The next backup reads the journal from this one's first markers, so this one must count every change
    /// before them.</summary>
    private void CheckOrder(in ArchiveRecord change, ulong time)
    {
        if (change.Time >= time && Array.BinarySearch(_highHashes, HashOf(change.Key)) is var at
            && change.Index < starts[at < 0 ? ~at : at].StartIndex)
        {
            throw new ArchiveDamagedException("A wrong clock has dated a change after the backup that follows it.");
        }
    }
}
