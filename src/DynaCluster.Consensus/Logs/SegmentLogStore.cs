using System.Collections.Concurrent;
using DynaCluster.Consensus.Faults;
using DynaCluster.Consensus.Logs.Segments;
using DynaCluster.Model;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Files;
using DynaCluster.Model.Log;

namespace DynaCluster.Consensus.Logs;

/// <summary>
/// An <see cref="ILogStore"/> in fixed-size files that are written sequentially: each commit is one frame, one write
/// and one sync. A segment with no live entries is reused. If a segment has few live entries, they are moved to the
/// newest segment, so a group that rarely writes does not pin disk space. Entry locations are kept in memory.
/// </summary>
public sealed partial class SegmentLogStore : ILogStore
{
    /// <summary>Segments without live entries that are kept for reuse.</summary>
    internal const int LogSegmentsSpare = 3;

    /// <summary>This many segments may contain live entries, however few, without being compacted.</summary>
    internal const int LogSegmentsMin = 4;

    /// <summary>A commit waits for at most this many deletions. <see cref="Release"/> deletes the rest.</summary>
    internal const int LogSegmentsDeletedMax = 8;

    private const string SegmentSuffix = ".log";
    private const string LockName = "lock";

    private readonly string _folder;
    private readonly FrameBuffer _frame = new();
    private readonly Lock _gate = new();
    private readonly SortedDictionary<uint, GroupEntries> _groups = [];
    private readonly NodeKeys _keys;
    private readonly FileStream _lock;
    private readonly List<LogSegment> _segments = [];
    private readonly int _segmentBytes;
    private readonly bool _sync;

    /// <summary>The files that are no longer segments. It is also the lock for their deletion.</summary>
    private readonly ConcurrentQueue<string> _released = [];

    private long _toleratedBytes;
    private volatile bool _hasMoved; // in the last call of Tidy
    private LogSegment? _newest;
    private long _secret;
    private FramePosition? _recordedEnd;

    private SegmentLogStore(string folder, FileStream locked, bool sync, int segmentBytes, NodeKeys keys)
    {
        _keys = keys;
        _folder = folder;
        _lock = locked;
        _sync = sync;
        _segmentBytes = segmentBytes;
    }

    /// <summary>The bytes that all commits have written since startup.</summary>
    public long WrittenBytes { get; private set; }

    /// <summary>The bytes of entries that were rewritten since startup to free their old segments.</summary>
    public long MovedBytes { get; private set; }

    private LogSegment Newest => _newest ?? throw new InvariantBrokenException("an open log has a newest segment");

    public LogContents Recover(uint group)
    {
        long first;
        long last;
        lock (_gate)
        {
            GroupEntries? entries = _groups.GetValueOrDefault(group);
            (first, last) = entries is { Count: > 0 } ? (entries.First, entries.Last) : (1, 0);
        }

        var scan = new LogScan(group);
        Read(group, first, last, long.MaxValue, scan.Add);
        return scan.End();
    }

    public byte[]? ReadMetadata(uint group, LogMetadataKey key)
    {
        lock (_gate)
        {
            return _groups.GetValueOrDefault(group)?.Metadata.GetValueOrDefault(key)?.ToArray();
        }
    }

    public void Read(uint group, long first, long last, int bytesMax, List<LogEntry> entries)
    {
        Invariant.That(first >= 1 && first <= last);
        Read(group, first, last, bytesMax, (index, record) => entries.Add(LogRecord.Open(record, group, index)));
    }

    public ValueTask CommitAsync(LogBatch batch)
    {
        Commit(batch);
        return ValueTask.CompletedTask;
    }

    /// <summary>
    /// If more segments are in use than the live entries justify, moves the entries out of the emptiest one. Handles
    /// one segment per call, because commits wait meanwhile. If many have no live entries, begins a new segment, whose
    /// header no longer lists them.
    /// </summary>
    public void Tidy()
    {
        LogSegment[] full = _segments.Where(s => s != _newest && s.LiveBytes > 0).ToArray();
        long justified = Math.Max(2 * full.Sum(static s => s.LiveBytes), Volatile.Read(ref _toleratedBytes));
        _hasMoved = full.Length > LogSegmentsMin + (justified / _segmentBytes);
        if (_hasMoved)
        {
            Move(full.MinBy(static s => s.LiveBytes)!); // the array is not empty
        }
        else if (_segments.Count - full.Length > LogSegmentsSpare + LogSegmentsDeletedMax + LogSegmentsMin)
        {
            BeginSegment(0, _keys.NewestLogKey);
        }
    }

    public void RecordEnd()
    {
        FramePosition end = new(_secret, Newest.Number, Newest.End);
        try
        {
            if (_sync && _recordedEnd != end)
            {
                LogEndFile.Write(_folder, end);
                _recordedEnd = end;
            }
        }
        catch (IOException)
        {
            // A full disk must not stop the log. The file only lags, and the next call tries again.
        }
    }

    public bool Release(long toleratedBytes, int filesMax)
    {
        long before = Interlocked.Exchange(ref _toleratedBytes, toleratedBytes);
        DeleteReleased(filesMax);
        return _hasMoved || (before > 0 && toleratedBytes == 0);
    }

    public void Dispose()
    {
        _segments.ForEach(static segment => segment.Dispose());
        _lock.Dispose();
    }

    /// <summary>
    /// Reads records up to the byte limit, but at least one. Their segments are not reused or deleted during the read.
    /// </summary>
    private void Read(uint group, long first, long last, long bytesMax, Action<long, ReadOnlyMemory<byte>> take)
    {
        List<RecordLocation> locations = Hold(group, first, last, bytesMax);
        try
        {
            for (int at = 0; at < locations.Count; at++)
            {
                take(first + at, ReadRecord(group, first + at, locations[at]));
            }
        }
        finally
        {
            lock (_gate)
            {
                locations.ForEach(static location => location.Segment!.Readers--); // each of them has a segment
            }
        }
    }

    private List<RecordLocation> Hold(uint group, long first, long last, long bytesMax)
    {
        var locations = new List<RecordLocation>();
        lock (_gate)
        {
            GroupEntries? entries = _groups.GetValueOrDefault(group);
            long bytes = 0;
            for (long index = first; index <= last; index++)
            {
                RecordLocation location = entries?.At(index) ?? default;
                if (location.Segment is null)
                {
                    throw LogStoreException.Damaged(group, index, "the entry is missing");
                }

                bytes += location.Bytes;
                if (bytes > bytesMax && index > first)
                {
                    break;
                }

                locations.Add(location);
            }

            locations.ForEach(static location => location.Segment!.Readers++); // checked above
        }

        return locations;
    }

    private static byte[] ReadRecord(uint group, long index, in RecordLocation location)
    {
        try
        {
            byte[] record = location.Segment?.Read(location.Offset, location.Bytes)
                ?? throw LogStoreException.Damaged(group, index, "the entry is missing");
            return location.Segment.Key is { } key ? LogRecord.Decrypt(record, group, index, key.Cipher) : record;
        }
        catch (IOException e)
        {
            throw Device($"Entry {index} of group {group} cannot be read from {location.Segment?.Path}", e);
        }
    }

    private static LogStoreException Device(string what, Exception cause) => new(
        LogStoreFault.Device, $"{what}: {cause.Message}. Check the device, its free space and permissions.", cause);

    private static SegmentOperation Persisted(LogOperationKind kind) => kind switch
    {
        LogOperationKind.Append => SegmentOperation.Append,
        LogOperationKind.TruncateSuffix => SegmentOperation.TruncateSuffix,
        LogOperationKind.TruncatePrefix => SegmentOperation.TruncatePrefix,
        _ => SegmentOperation.SetMetadata,
    };

    private void Commit(LogBatch batch)
    {
        LogKey? key = _keys.NewestLogKey;
        int frameBytes = FrameBytes(batch) + (key is null ? 0 : batch.Count * GcmCipher.OverheadBytes);
        if (PageEnd(Newest.End + frameBytes) > Newest.Capacity || Newest.Key != key)
        {
            BeginSegment(frameBytes, key);
        }

        _frame.Begin(SegmentFrame.HeadBytes);
        foreach (ref readonly LogOperation operation in batch.Operations)
        {
            if (key is not null && operation.Kind == LogOperationKind.Append)
            {
                _frame.AddEncrypted(operation, key.Cipher);
            }
            else
            {
                _frame.Add(Persisted(operation.Kind), operation);
            }
        }

        int offset = Newest.End;
        SegmentFrame.Seal(_frame.Frame, new FramePosition(_secret, Newest.Number, offset));
        Newest.Write(_frame.Fill(offset), offset, _sync && !Mutations.LogSync);
        lock (_gate)
        {
            Apply(_frame.Operations, Newest, offset + SegmentFrame.HeadBytes);
        }

        Newest.End = SegmentFrame.Align(offset + _frame.Length);
        WrittenBytes += _frame.Length;
    }

    private static int FrameBytes(LogBatch batch)
        => checked((int)(SegmentFrame.HeadBytes + (batch.Count * SegmentOperations.HeadBytes) + batch.Bytes));

    private static int PageEnd(int offset) => checked(offset + Limits.LogPageBytes - 1) & -Limits.LogPageBytes;

    /// <summary>Applies the operations in a frame of the newest segment to the in-memory index.</summary>
    /// <param name="offset">The offset of the operations in the segment.</param>
    private void Apply(ReadOnlySpan<byte> frame, LogSegment segment, int offset)
    {
        var operations = new SegmentOperations(frame);
        while (operations.MoveNext())
        {
            GroupEntries group = GroupOf(operations.Group);
            switch (operations.Kind)
            {
                case SegmentOperation.Append:
                    var location = new RecordLocation(
                        segment, offset + operations.ValueOffset, operations.Value.Length);
                    group.Put(operations.Index, location);
                    break;
                case SegmentOperation.TruncateSuffix:
                    group.TruncateSuffix(operations.Index);
                    break;
                case SegmentOperation.TruncatePrefix:
                    group.TruncatePrefix(operations.Index);
                    break;
                default:
                    group.Metadata[operations.Key] = operations.Value.ToArray();
                    break;
            }
        }
    }

    private GroupEntries GroupOf(uint group)
    {
        if (!_groups.TryGetValue(group, out GroupEntries? entries))
        {
            _groups[group] = entries = new GroupEntries();
        }

        return entries;
    }

    /// <summary>
    /// Rewrites a segment's live entries to the newest segment, which leaves the old one without any.
    /// </summary>
    private void Move(LogSegment segment)
    {
        var batch = new LogBatch();
        foreach ((uint group, GroupEntries? entries) in _groups)
        {
            ReadOnlySpan<RecordLocation> locations = entries.Locations;
            for (int at = 0; at < locations.Length; at++)
            {
                if (locations[at].Segment == segment)
                {
                    batch.Append(group, entries.First + at, ReadRecord(group, entries.First + at, locations[at]));
                }
            }
        }

        Commit(batch);
        MovedBytes += batch.Bytes;
        Invariant.That(segment.LiveBytes == 0);
    }

    /// <summary>
    /// Starts a segment with enough space for a frame. Reuses a segment that the newest header does not list, or
    /// creates a file.
    /// </summary>
    private void BeginSegment(int frameBytes, LogKey? key)
    {
        LogSegment before = Newest;
        _frame.Begin(SegmentHead.FixedBytes);
        AddContents();
        int wanted = PageEnd(SegmentFrame.Align(_frame.Length) + frameBytes);
        LogSegment segment =
            FreeSegments().FirstOrDefault(s => s.Capacity >= wanted && s.Key == key) ?? AddSegment(wanted, key);
        long number = _segments.Max(static s => s.Number) + 1;
        SegmentHead.Seal(_frame.Frame, number, _secret);
        segment.Write(_frame.Fill(0), 0, _sync);
        segment.Number = number;
        segment.End = SegmentFrame.Align(_frame.Length);
        foreach (LogSegment one in _segments)
        {
            one.IsListed = one == segment || one.LiveBytes > 0;
        }

        _newest = segment;

        // The previous segment is kept until another one is started. If the new header gets damaged, recovery needs the
        // previous segment's number to detect that.
        // A segment with an older key is never reused, because its old entries would stay in it.
        LogSegment[] free = [.. FreeSegments().Where(s => s != before)];
        int deleted = 0;
        foreach (LogSegment? spare in free.Except(free.Where(s => s.Key == key).Take(LogSegmentsSpare)))
        {
            _segments.Remove(spare);
            spare.Dispose();
            if (deleted++ < LogSegmentsDeletedMax)
            {
                File.Delete(spare.Path);
            }
            else
            {
                _released.Enqueue(spare.Path);
            }
        }
    }

    private void DeleteReleased(int filesMax)
    {
        lock (_released)
        {
            for (int deleted = 0; deleted < filesMax && _released.TryPeek(out string? path); deleted++)
            {
                File.Delete(path);
                _released.TryDequeue(out _);
            }
        }
    }

    /// <summary>Adds a description of the log's current contents to the segment header being built.</summary>
    private void AddContents()
    {
        foreach (LogSegment? segment in _segments.Where(static s => s.LiveBytes > 0))
        {
            _frame.Add(SegmentOperation.Segment, 0, segment.Number, segment.End);
        }

        foreach ((uint group, GroupEntries? entries) in _groups)
        {
            _frame.Add(SegmentOperation.Group, group, entries.First, entries.Last);
            foreach ((LogMetadataKey key, byte[]? value) in entries.Metadata)
            {
                var metadata = new LogOperation(LogOperationKind.SetMetadata, group, 0, key, value);
                _frame.Add(SegmentOperation.SetMetadata, metadata);
            }
        }
    }

    private IEnumerable<LogSegment> FreeSegments()
    {
        lock (_gate)
        {
            return [.. _segments.Where(static s => !s.IsListed && s.Readers == 0)];
        }
    }

    private LogSegment AddSegment(int bytes, LogKey? key)
    {
        int number = 0;
        while (File.Exists(SegmentPath(_folder, number, key)))
        {
            number++;
        }

        var segment = LogSegment.Create(SegmentPath(_folder, number, key), Math.Max(_segmentBytes, bytes));
        segment.Key = key;
        DurableFile.SyncFolder(_folder);
        _segments.Add(segment);
        return segment;
    }
}
