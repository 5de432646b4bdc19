using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using DynaCluster.Consensus.Logs.Segments;
using DynaCluster.Model;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Files;

namespace DynaCluster.Consensus.Logs;

/// <summary>
/// Opening and recovery. The newest segment header lists what must exist. A write starts only after the previous write
/// is synced, so a broken frame in the newest segment is a torn, unacknowledged write only if no frame starts after it,
/// and the <see cref="LogEndFile"/> does not reach beyond it. Any other broken or missing data is corruption.
/// </summary>
public sealed partial class SegmentLogStore
{
    private readonly List<(string Path, int Offset)> _discarded = [];

    /// <summary>Where the torn writes began that were discarded when the log was opened.</summary>
    public IReadOnlyList<(string Path, int Offset)> Discarded => _discarded;

    /// <summary>Opens the log directory, creating it if necessary.</summary>
    /// <param name="sync">Whether to sync writes. If false, nothing is durable, so use that only for
    /// benchmarks.</param>
    /// <param name="segmentBytes">The size of new segment files, a multiple of the page size.</param>
    /// <exception cref="LogStoreException">The log is in use, is damaged or has a newer format, or an I/O operation
    /// failed.</exception>
    public static SegmentLogStore Open(
        string folder, bool sync = true, int segmentBytes = Limits.LogSegmentBytes, NodeKeys? keys = null)
    {
        keys ??= NodeKeys.None;
        try
        {
            if (!Directory.Exists(folder))
            {
                Create(folder, segmentBytes, keys.NewestLogKey);
            }

            var store = new SegmentLogStore(folder, Lock(folder), sync, segmentBytes, keys);
            try
            {
                store.Open();
                return store;
            }
            catch
            {
                store.Dispose();
                throw;
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Device($"The log directory {folder} cannot be opened", e);
        }
    }

    /// <summary>
    /// Builds the directory under a temporary name and then renames it, so a directory with the final name is always
    /// complete. A crash leaves only a temporary directory that was never used.
    /// </summary>
    private static void Create(string folder, int segmentBytes, LogKey? key)
    {
        string parent = Path.GetDirectoryName(Path.GetFullPath(folder))!; // a log folder has a parent
        string unfinished = folder + ".new";
        if (Directory.Exists(unfinished))
        {
            Directory.Delete(unfinished, recursive: true);
        }

        Directory.CreateDirectory(unfinished);
        using (var first = LogSegment.Create(SegmentPath(unfinished, 0, key), segmentBytes))
        {
            var frame = new FrameBuffer();
            frame.Begin(SegmentHead.FixedBytes);
            long secret = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));
            SegmentHead.Seal(frame.Frame, number: 1, secret);
            first.Write(frame.Fill(0), 0, sync: true);
        }

        DurableFile.SyncFolder(unfinished);
        Directory.Move(unfinished, folder);
        DurableFile.SyncFolder(parent);
    }

    private static FileStream Lock(string folder)
    {
        try
        {
            return new FileStream(
                Path.Combine(folder, LockName), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException e) when (e.GetType() == typeof(IOException)) // path errors are derived types
        {
            throw new LogStoreException(LogStoreFault.InUse,
                $"The log directory {folder} is in use. Stop the other process that uses this data directory. "
                + $"({e.Message})",
                e);
        }
    }

    private void Open()
    {
        var heads = new Dictionary<long, (LogSegment Segment, SegmentHead Head)>();
        var headless = new List<LogSegment>();
        foreach (string? path in Directory.EnumerateFiles(_folder, "*" + SegmentSuffix).Order(StringComparer.Ordinal))
        {
            var segment = LogSegment.Open(path);
            _segments.Add(segment);
            segment.Key = KeyOf(path);
            if (SegmentHead.Read(segment.Read(), path) is { } head && heads.TryAdd(head.Number, (segment, head)))
            {
                segment.Number = head.Number;
            }
            else
            {
                headless.Add(segment);
            }
        }

        if (heads.Count == 0)
        {
            throw LogStoreException.Damaged($"{_folder} has no segment with a readable header");
        }

        (LogSegment? newest, SegmentHead? contents) = heads[heads.Keys.Max()];
        _newest = newest;
        _secret = contents.Secret;
        newest.IsListed = true;
        headless.ForEach(CheckNeverUsed);
        List<(long Number, int End)> listed = RestoreFromHeader(contents);
        foreach ((long number, int end) in listed.OrderBy(static one => one.Number))
        {
            if (!heads.TryGetValue(number, out (LogSegment Segment, SegmentHead Head) found))
            {
                throw LogStoreException.Damaged($"segment {number} in {_folder} is missing");
            }

            FindEntries(found.Segment, found.Head.End, end);
        }

        newest.End = contents.End;
        SegmentWindow window = newest.Read();
        int last = 0; // the offset of the last write; 0 is the segment header
        for (int at = newest.End; TryReplayFrame(newest, window); at = newest.End)
        {
            last = at;
        }

        CheckEnd(newest);
        NoteDiscarded(newest, headless);
        RepeatLastWrite(newest, last);
        headless.ForEach(EraseHeader);
    }

    private void CheckEnd(LogSegment newest)
    {
        _recordedEnd = LogEndFile.Read(_folder, _secret);
        if (_recordedEnd is { } end && (newest.Number, newest.End).CompareTo((end.Number, end.Offset)) < 0)
        {
            throw LogStoreException.DamagedEnd(newest.Path, newest.End, Path.Combine(_folder, LogEndFile.Name));
        }
    }

    /// <summary>Every write fills its last page with zeros, so other bytes there are those of a later write.</summary>
    private void NoteDiscarded(LogSegment newest, List<LogSegment> headless)
    {
        byte[] rest = newest.Read(newest.End, PageEnd(newest.End) - newest.End);
        FramePosition next = new(_secret, newest.Number, newest.End);
        if (rest.AsSpan().ContainsAnyExcept((byte)0)
            || SegmentFrame.IsBegun(newest.Read(newest.End, SegmentFrame.HeadBytes), next, out _))
        {
            _discarded.Add((newest.Path, newest.End));
        }

        _discarded.AddRange(
            from segment in headless
            where segment.Read(0, SegmentHead.FixedBytes).AsSpan().ContainsAnyExcept((byte)0)
            select (segment.Path, 0));
    }

    /// <summary>
    /// A later header in the same file repeats most of a torn one. If it were torn too, it could complete the first,
    /// which would then hide every commit between the two.
    /// </summary>
    private void EraseHeader(LogSegment segment)
    {
        if (segment.Capacity >= Limits.LogPageBytes)
        {
            segment.Write(new byte[Limits.LogPageBytes], 0, _sync);
        }
    }

    /// <summary>
    /// Repeats the last write. Everything recovered is treated as durable from now on, but the last write may exist
    /// only in the page cache: the previous process may have ended before its sync, or because the sync failed. In that
    /// case, only writing the data again gets it to the disk.
    /// </summary>
    private void RepeatLastWrite(LogSegment newest, int offset)
    {
        newest.Write(newest.Read(offset, PageEnd(newest.End) - offset), offset, _sync);
        if (_sync)
        {
            DurableFile.SyncFolder(_folder); // a new segment's directory entry may not be durable either
        }
    }

    /// <summary>
    /// Checks a segment without a readable header. If the header write was torn, no frame can follow it, so a frame
    /// means that the header was damaged later.
    /// </summary>
    private void CheckNeverUsed(LogSegment segment)
    {
        if (FindFrame(segment.Read(), SegmentHead.FixedBytes, Newest.Number + 1) is not null)
        {
            throw LogStoreException.Damaged($"the header of {segment.Path} cannot be read");
        }
    }

    /// <summary>Restores the groups as they were when the newest segment was started.</summary>
    /// <returns>The segments that contained their entries, each with the offset up to which it is written.</returns>
    private List<(long Number, int End)> RestoreFromHeader(SegmentHead head)
    {
        var listed = new List<(long Number, int End)>();
        var operations = new SegmentOperations(head.Operations);
        while (operations.MoveNext())
        {
            switch (operations.Kind)
            {
                case SegmentOperation.Segment:
                    listed.Add((operations.Index, checked((int)BitConverter.ToInt64(operations.Value))));
                    break;
                case SegmentOperation.Group:
                    GroupOf(operations.Group).Expect(operations.Index, BitConverter.ToInt64(operations.Value));
                    break;
                default:
                    GroupOf(operations.Group).Metadata[operations.Key] = operations.Value.ToArray();
                    break;
            }
        }

        return listed;
    }

    /// <summary>
    /// Locates the entries in an earlier segment that were still live when the newest segment was started. Segments are
    /// processed in the order in which they were written, so the last record for an index wins.
    /// </summary>
    private void FindEntries(LogSegment segment, int first, int end)
    {
        segment.IsListed = true;
        segment.End = first;
        SegmentWindow window = segment.Read();
        while (segment.End < end)
        {
            int offset = segment.End + SegmentFrame.HeadBytes;
            if (!TryReadFrame(segment, window, out ReadOnlySpan<byte> frame))
            {
                throw LogStoreException.Damaged($"{segment.Path} cannot be read at offset {segment.End}");
            }

            var operations = new SegmentOperations(frame);
            while (operations.MoveNext())
            {
                if (operations.Kind == SegmentOperation.Append
                    && GroupOf(operations.Group) is var group && group.Holds(operations.Index))
                {
                    var location = new RecordLocation(
                        segment, offset + operations.ValueOffset, operations.Value.Length);
                    group.Put(operations.Index, location);
                }
            }
        }
    }

    /// <returns>False if the log ends here.</returns>
    private bool TryReplayFrame(LogSegment newest, SegmentWindow window)
    {
        int offset = newest.End + SegmentFrame.HeadBytes;
        if (TryReadFrame(newest, window, out ReadOnlySpan<byte> frame))
        {
            Apply(frame, newest, offset);
            return true;
        }

        return FindFrame(window, newest.End + SegmentFrame.Alignment, newest.Number) is { } nextFrame
            ? throw LogStoreException.Damaged(
                $"{newest.Path} cannot be read at offset {newest.End}, but valid data follows at offset {nextFrame}")
            : false;
    }

    /// <summary>Reads the frame at the segment's end offset, and advances that offset past the frame.</summary>
    private bool TryReadFrame(LogSegment segment, SegmentWindow window, out ReadOnlySpan<byte> operations)
    {
        operations = default;
        var position = new FramePosition(_secret, segment.Number, segment.End);
        ReadOnlySpan<byte> head = window.At(segment.End, SegmentFrame.HeadBytes);
        if (head.Length < SegmentFrame.HeadBytes || !SegmentFrame.IsBegun(head, position, out int length)
            || length > segment.Capacity - segment.End - SegmentFrame.HeadBytes)
        {
            return false;
        }

        ReadOnlySpan<byte> frame = window.At(segment.End, SegmentFrame.HeadBytes + length);
        if (frame.Length < SegmentFrame.HeadBytes + length
            || !SegmentFrame.IsWhole(frame, frame[SegmentFrame.HeadBytes..]))
        {
            return false;
        }

        operations = frame[SegmentFrame.HeadBytes..];
        segment.End = SegmentFrame.Align(segment.End + frame.Length);
        return true;
    }

    /// <summary>
    /// Finds the first frame header of the given segment number at or after an offset, regardless of the bytes in
    /// between.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)] // runs once, over a whole segment, before the first request
    private int? FindFrame(SegmentWindow window, int from, long number)
    {
        for (int at = SegmentFrame.Align(from); at + SegmentFrame.HeadBytes <= window.Capacity;)
        {
            ReadOnlySpan<byte> bytes = window.At(at, Math.Min(SegmentWindow.Bytes, window.Capacity - at));
            int last = bytes.Length - SegmentFrame.HeadBytes;
            for (int i = 0; i <= last; i += SegmentFrame.Alignment)
            {
                ReadOnlySpan<byte> head = bytes.Slice(i, SegmentFrame.HeadBytes);
                if (SegmentFrame.MayBegin(head, window.Capacity - at - i)
                    && SegmentFrame.IsBegun(head, new FramePosition(_secret, number, at + i), out _))
                {
                    return at + i;
                }
            }

            if (last < 0)
            {
                return null; // the file ends early
            }

            at += (last & -SegmentFrame.Alignment) + SegmentFrame.Alignment;
        }

        return null;
    }
}
