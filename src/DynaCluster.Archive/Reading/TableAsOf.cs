using System.Runtime.CompilerServices;
using System.Text;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Journals;
using DynaCluster.Archive.Stores;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Protocol;

namespace DynaCluster.Archive.Reading;

/// <summary>
/// One hash range of a table as of a time. For each key, the last change before the time gives its new image; otherwise
/// the first later change gives its old image; otherwise the copy is right. The copy may therefore have been read
/// before or after the time, and its pages at different moments. "First" and "last" follow the log.
/// </summary>
/// <param name="directory">The backup or base copy that has the range's files.</param>
public sealed class TableAsOf(IObjectStore store, SortSpace space, string directory, ArchiveRange range)
{
    private ChangeSorter? _sorted;

    /// <summary>Null for a backup, whose corrections were computed when it was made.</summary>
    public PointInTime? Point { get; init; }

    /// <summary>The same range of the full backup that takes the place of the files; null if there is none.</summary>
    public TableAsOf? Full { get; init; }

    /// <summary>The range as the manifest lists it.</summary>
    public ArchiveRange Range => range;

    private PointInTime RequiredPoint => Point ?? throw new InvalidOperationException("A backup has no journal.");

    /// <summary>Reads every file that <see cref="ReadAsync"/> needs, and checks it.</summary>
    /// <exception cref="ArchiveDamagedException">A file is missing or damaged.</exception>
    public async Task CheckAsync(CancellationToken token)
    {
        if (Point is not null && _sorted is null)
        {
            await Journal(Point).ReadAsync(Point.Time, 0, token).LongCountAsync(token);
        }

        await (Full?.CheckAsync(token) ?? Task.CompletedTask);
        await CheckOwnFilesAsync(token);
    }

    /// <summary>Checks the files of the manifest, without the journal and the full backup.</summary>
    /// <inheritdoc cref="CheckAsync" path="/exception"/>
    public async Task CheckOwnFilesAsync(CancellationToken token)
    {
        foreach (ArchiveFile file in range.Files.Concat(range.Corrections))
        {
            await DataFiles.LoadAsync(store, directory, file, token);
        }
    }

    /// <summary>Reads and sorts the journal, and keeps the result for later calls until <see cref="Release"/>.
    /// </summary>
    /// <inheritdoc cref="CheckAsync" path="/exception"/>
    public async Task KeepJournalAsync(CancellationToken token)
    {
        _sorted ??= Point is null ? null : await SortAsync(default, token);
        _sorted?.Park();
    }

    public void Release()
    {
        _sorted?.Dispose();
        _sorted = null;
    }

    /// <summary>Reads the items whose keys are above a key, in key order.</summary>
    /// <inheritdoc cref="CheckAsync" path="/exception"/>
    public async IAsyncEnumerable<ArchiveRecord> ReadAsync(
        ReadOnlyMemory<byte> afterKey, [EnumeratorCancellation] CancellationToken token)
    {
        await using IAsyncEnumerator<ArchiveRecord> corrections = (Point is null
            ? DataFiles.ReadAsync(store, directory, range.Corrections, afterKey, token)
            : ReadCorrectionsAsync(afterKey, token)).GetAsyncEnumerator(token);
        await using IAsyncEnumerator<ArchiveRecord> copy = (Full?.ReadAsync(afterKey, token)
            ?? DataFiles.ReadAsync(store, directory, range.Files, afterKey, token)).GetAsyncEnumerator(token);
        bool hasCorrection = await corrections.MoveNextAsync();
        bool hasCopy = await copy.MoveNextAsync();
        while (hasCorrection || hasCopy)
        {
            int order = !hasCopy ? -1
                : !hasCorrection ? 1
                : corrections.Current.Key.Span.SequenceCompareTo(copy.Current.Key.Span);
            ArchiveRecord item = order <= 0 ? corrections.Current : copy.Current;
            if (!item.New.IsEmpty)
            {
                yield return item;
            }

            hasCorrection = order > 0 ? hasCorrection : await corrections.MoveNextAsync();
            hasCopy = order < 0 ? hasCopy : await copy.MoveNextAsync();
        }
    }

    /// <summary>Returns the item as of the time for each key that the journal mentions, in key order. The item is empty
    /// if it did not exist.</summary>
    public async IAsyncEnumerable<ArchiveRecord> ReadCorrectionsAsync(
        ReadOnlyMemory<byte> afterKey, [EnumeratorCancellation] CancellationToken token)
    {
        using ChangeSorter? own = _sorted is null ? await SortAsync(afterKey, token) : null;
        foreach (ArchiveRecord correction in (own ?? _sorted!).Read() // one of them is set
            .SkipWhile(record => record.Key.Span.SequenceCompareTo(afterKey.Span) <= 0))
        {
            yield return correction;
        }
    }

    /// <summary>For an incremental export: returns one record for each key that changed from a start time up to the
    /// point in time, in key order. It has the image at the start, the image at the end and the time of the last
    /// change. The copy must not be newer than the start.</summary>
    public async IAsyncEnumerable<ArchiveRecord> ReadChangesAsync(
        ulong start, ReadOnlyMemory<byte> afterKey, [EnumeratorCancellation] CancellationToken token)
    {
        PointInTime point = RequiredPoint;
        using ChangeSorter sorter = new(space, static (earlier, later) => later with { Old = earlier.Old });
        await foreach ((ArchiveRecord change, _) in ReadKeyedAsync(point, start, afterKey, token))
        {
            if (change.Time >= start && change.Time < point.Time)
            {
                sorter.Add(change with { Old = change.Old.ToArray(), New = change.New.ToArray() });
            }
        }

        foreach (ArchiveRecord change in sorter.Read().Where(static one => !one.Old.IsEmpty || !one.New.IsEmpty))
        {
            yield return change;
        }
    }

    /// <summary>For a rewind: returns a record of <see cref="WindowChanges"/> for each key that it selects, in key
    /// order. The copy must not be newer than the window.</summary>
    public async IAsyncEnumerable<ArchiveRecord> ReadWindowAsync(
        WindowChanges window, ReadOnlyMemory<byte> afterKey, [EnumeratorCancellation] CancellationToken token)
    {
        ulong start = window.Start;
        PointInTime point = RequiredPoint with { ExactTimes = [start, window.End], IncludesUnchanged = true };
        using ChangeSorter sorter = new(space, WindowChanges.Combine);
        await foreach ((ArchiveRecord change, ulong lateStamp) in ReadKeyedAsync(point, start, afterKey, token))
        {
            if (change.IsUnchanged ? window.IsEndedBy(change) : change.Time >= start)
            {
                sorter.Add(window.Of(change, lateStamp));
            }
        }

        foreach (ArchiveRecord change in sorter.Read().Where(window.Selects))
        {
            yield return change;
        }
    }

    /// <summary>Returns the changes of one key from a start time up to the point in time, in log order.</summary>
    public IAsyncEnumerable<ArchiveRecord> ReadHistoryAsync(
        ReadOnlyMemory<byte> key, ulong start, CancellationToken token)
        => ReadKeyedAsync(RequiredPoint, start, default, token).Select(static one => one.Change).Where(change
            => change.Time >= start && change.Time < RequiredPoint.Time && change.Key.Span.SequenceEqual(key.Span));

    private static ReadOnlyMemory<byte> KeyOf(ReadOnlySpan<byte> image, byte[] partitionName, byte[]? sortName)
    {
        MapView item = new(image);
        AttributeView sort = default;
        item.TryGet(partitionName, out AttributeView partition);
        _ = sortName is not null && item.TryGet(sortName, out sort);
        return KeyCodec.BaseKey(0, partition, sort).AsMemory(sizeof(uint));
    }

    private async Task<ChangeSorter> SortAsync(ReadOnlyMemory<byte> afterKey, CancellationToken token)
    {
        PointInTime point = RequiredPoint;
        ChangeSorter sorter = new(space, (earlier, later) => later.Time < point.Time ? later : earlier);
        try
        {
            await foreach ((ArchiveRecord change, _) in ReadKeyedAsync(point, 0, afterKey, token))
            {
                ReadOnlyMemory<byte> image = change.Time < point.Time ? change.New : change.Old;
                sorter.Add(new ArchiveRecord(change.Key, image.ToArray()) { Time = change.Time });
            }

            return sorter;
        }
        catch
        {
            sorter.Dispose();
            throw;
        }
    }

    internal async IAsyncEnumerable<(ArchiveRecord Change, ulong LateStamp)> ReadKeyedAsync(
        PointInTime point, ulong start, ReadOnlyMemory<byte> afterKey, [EnumeratorCancellation] CancellationToken token)
    {
        byte[] partition = Encoding.UTF8.GetBytes(point.Table.PartitionKey.Name);
        byte[]? sort = point.Table.SortKey is { } sortKey ? Encoding.UTF8.GetBytes(sortKey.Name) : null;
        await foreach (ArchiveRecord change in Journal(point).ReadAsync(point.Time, start, token))
        {
            ReadOnlyMemory<byte> key = KeyOf((change.New.IsEmpty ? change.Old : change.New).Span, partition, sort);
            if (key.Span.SequenceCompareTo(afterKey.Span) > 0)
            {
                yield return (change with { Key = key }, change.LateStamp);
            }
        }
    }

    private JournalReader Journal(PointInTime point)
        => new(store, point.Timeline, point.Table, range)
        {
            AllowsInexact = point.AllowsInexact,
            IsLatest = point.IsLatest,
            ExactTimes = point.ExactTimes,
            ListsFrom = point.ListsFrom,
            Index = point.Index,
            IndexedBefore = point.IndexedBefore,
            IncludesUnchanged = point.IncludesUnchanged,
        };
}

/// <summary>A time to which the journal of a timeline brings a copy.</summary>
/// <param name="Table">The table as the copy's manifest has it.</param>
/// <param name="Time">The result contains the changes with a lower commit time.</param>
public sealed record PointInTime(string Timeline, TableDefinition Table, ulong Time, bool AllowsInexact = false)
{
    /// <summary>The time stands for the present, so it does not matter if a wrong clock has shown it before.</summary>
    public bool IsLatest { get; init; }

    /// <summary>Earlier times that must be exact too.</summary>
    public IReadOnlyList<ulong> ExactTimes { get; init; } = [];

    /// <summary>Journal files that end before this time are listed only if the others are not enough. Only a whole
    /// listing shows clock faults, so it must be 0 unless there was none, or the time may be inexact.</summary>
    public ulong ListsFrom { get; init; }

    /// <summary>Lets a reader omit the files that do not concern its table; null to read all.</summary>
    public JournalIndex? Index { get; init; }

    /// <summary>If the time must be exact, the index applies only to the files that end before this time.</summary>
    public ulong IndexedBefore { get; init; }

    /// <summary>Also reads the writes that have changed nothing. See <see cref="ArchiveRecord.IsUnchanged"/>.</summary>
    public bool IncludesUnchanged { get; init; }
}
