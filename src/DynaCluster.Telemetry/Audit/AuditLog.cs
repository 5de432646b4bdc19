using System.Buffers;
using System.Text.Json;

namespace DynaCluster.Telemetry.Audit;

public enum AuditMode
{
    Off,

    /// <summary>Everything but successful or invalid reads and data requests.</summary>
    Changes,
    All,
}

/// <param name="Mode">Called for each event, because the default follows the authentication mode.</param>
public sealed record AuditSettings(Func<AuditMode> Mode, string Directory, string Region, string Account)
{
    public const long FileBytesMax = 64 * 1024 * 1024;

    public ulong Node { get; init; }

    public long FileBytes { get; init; } = FileBytesMax;
}

/// <summary>
/// A node's audit log. Callers only queue an event, and a thread that starts with the first one writes them. If the
/// disk is slow or full, events are dropped and counted. Changes have their own queue and files, so other events cannot
/// displace them. Thread-safe.
/// </summary>
public sealed class AuditLog(AuditSettings settings, TimeProvider time, Random random) : IDisposable
{
    private const int ChangeFilesMax = 4;
    private const int AccessFilesMax = 12;
    private const int QueuedMax = 16_384;
    private const int DenialKindsMax = 1_024;
    private const int WriteBytes = 32 * 1024;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_stopPatience = TimeSpan.FromSeconds(2);

    private readonly object _gate = new();
    private readonly Dictionary<(string?, string, long), AuditLine> _denials = [];
    private List<AuditLine> _changes = [];
    private List<AuditLine> _others = [];
    private Thread? _writer;
    private bool _isIdle;
    private bool _isStopping;
    private long _dropped;
    private long _written;

    public long Dropped => Interlocked.Read(ref _dropped);

    public long Written => Interlocked.Read(ref _written);

    public bool Records(AuditCategory category)
        => settings.Mode() >= (category >= AuditCategory.Read ? AuditMode.All : AuditMode.Changes);

    /// <summary>Never waits for the disk. Denials are summed by caller, operation and second.</summary>
    public void Add(AuditEvent entry)
    {
        if (!Records(entry.Category))
        {
            return;
        }

        AuditLine line = new(entry, time.GetUtcNow());
        lock (_gate)
        {
            if (_isStopping || !TryQueue(entry, line))
            {
                Interlocked.Increment(ref _dropped);
            }
            else if (_writer is null)
            {
                (_writer = new Thread(Write) { IsBackground = true, Name = "audit log" }).UnsafeStart();
            }
            else if (_isIdle)
            {
                Monitor.Pulse(_gate);
            }
        }
    }

    /// <summary>Writes what is queued, but does not wait long for a disk that hangs.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isStopping = true;
            Monitor.Pulse(_gate);
        }

        _writer?.Join(s_stopPatience);
    }

    private bool TryQueue(AuditEvent entry, AuditLine line)
    {
        if (entry.Category == AuditCategory.Denial)
        {
            (string?, string, long) key =
                (entry.Identity.Arn ?? entry.SourceAddress, entry.Name, line.Time.ToUnixTimeSeconds());
            if (_denials.TryGetValue(key, out AuditLine? same))
            {
                same.Count++;
                return true;
            }

            return _denials.Count < DenialKindsMax && _denials.TryAdd(key, line);
        }

        List<AuditLine> queue = entry.Category == AuditCategory.Change ? _changes : _others;
        if (queue.Count < QueuedMax)
        {
            queue.Add(line);
            return true;
        }

        return false;
    }

    private void Write()
    {
        using AuditFiles changeFiles = new(settings.Directory, "changes", ChangeFilesMax, settings.FileBytes);
        using AuditFiles accessFiles = new(settings.Directory, "access", AccessFilesMax, settings.FileBytes);
        for (bool isLast = false; !isLast;)
        {
            List<AuditLine> changes;
            List<AuditLine> others;
            lock (_gate)
            {
                _isIdle = _changes.Count + _others.Count + _denials.Count == 0;
                if (!_isStopping)
                {
                    Monitor.Wait(_gate, _isIdle ? Timeout.InfiniteTimeSpan : s_pause);
                }

                (changes, others, _changes, _others, _isIdle, isLast) = (_changes, _others, [], [], false, _isStopping);
                long second = time.GetUtcNow().ToUnixTimeSeconds();
                foreach (((string?, string, long) key, AuditLine line)
                    in _denials.Where(one => isLast || one.Key.Item3 != second).ToArray())
                {
                    others.Add(line);
                    _denials.Remove(key);
                }
            }

            Write(changes, changeFiles, syncs: true);
            Write(others, accessFiles, syncs: false);
        }
    }

    private void Write(List<AuditLine> lines, AuditFiles files, bool syncs)
    {
        ArrayBufferWriter<byte> buffer = new();
        using Utf8JsonWriter json = new(buffer);
        byte[] id = new byte[16];
        for (int i = 0, first = 0; i < lines.Count; i++)
        {
            random.NextBytes(id);
            json.Reset();
            lines[i].WriteTo(json, settings, new Guid(id));
            json.Flush();
            buffer.Write("\n"u8);
            if (buffer.WrittenCount < WriteBytes && i < lines.Count - 1)
            {
                continue;
            }

            try
            {
                files.Append(buffer.WrittenSpan, syncs);
                Interlocked.Add(ref _written, i + 1 - first);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                Interlocked.Add(ref _dropped, i + 1 - first);
            }

            buffer.ResetWrittenCount();
            first = i + 1;
        }
    }
}
