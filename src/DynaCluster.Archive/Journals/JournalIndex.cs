using System.IO.Hashing;
using System.Runtime.InteropServices;
using DynaCluster.Model.Flows;
using DynaCluster.Protocol;

namespace DynaCluster.Archive.Journals;

/// <summary>
/// Remembers which tables the journal files mention, so that the verifications of many tables do not each download
/// every file. It forgets everything after its lifetime, so that the files are checked again. Thread-safe.
/// </summary>
public sealed class JournalIndex(TimeProvider time, TimeSpan lifetime)
{
    /// <summary>Files beyond this are not remembered. It is enough for half a million.</summary>
    private const long BytesMax = 32 * 1024 * 1024;
    private const int FileBytes = 64;

    private readonly Lock _gate = new();
    private readonly Dictionary<UInt128, Task> _loading = [];
    private Dictionary<UInt128, uint[]> _tables = [];
    private long _bytes;
    private long _begunAt;

    /// <summary>Frees the memory if the lifetime has passed.</summary>
    public void Expire()
    {
        lock (_gate)
        {
            if (_bytes > 0 && time.GetElapsedTime(_begunAt) >= lifetime)
            {
                (_tables, _bytes) = ([], 0);
            }
        }
    }

    /// <summary>Loads a file, unless it is known to have neither changes of a table nor the end of its recording.
    /// </summary>
    /// <param name="load">Throws unless the header is intact.</param>
    internal async Task<JournalStart?> LoadIfNeededAsync(
        JournalName name, uint table, Func<Task<JournalStart>> load, CancellationToken token)
    {
        UInt128 key = XxHash128.HashToUInt128(MemoryMarshal.AsBytes(name.Key.AsSpan()));
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task? other;
        Expire();
        lock (_gate)
        {
            other = _tables.ContainsKey(key) ? Task.CompletedTask
                : _loading.TryAdd(key, done.Task) ? null
                : _loading[key];
        }

        if (other is not null)
        {
            await other.OnContext().WaitAsync(token);
            return IsAbsent(key, table) ? null : await load();
        }

        try
        {
            JournalStart start = await load();
            Add(key, start.Header);
            return start;
        }
        finally
        {
            lock (_gate)
            {
                _loading.Remove(key);
            }

            done.SetResult();
        }
    }

    private bool IsAbsent(UInt128 file, uint table)
    {
        lock (_gate)
        {
            return _tables.TryGetValue(file, out uint[]? tables) && !tables.Contains(table);
        }
    }

    private void Add(UInt128 file, JournalHeader header)
    {
        uint[] tables =
            [.. header.Sections.Select(static one => one.Table).Union(header.Ended.Select(static one => one.Table))];
        lock (_gate)
        {
            _begunAt = _bytes == 0 ? time.GetTimestamp() : _begunAt;
            if (_bytes < BytesMax)
            {
                _tables[file] = tables;
                _bytes += FileBytes + (tables.Length * sizeof(uint));
            }
        }
    }
}

/// <summary>A journal file's first bytes, and the header in them.</summary>
internal sealed record JournalStart(JournalName Name, byte[] Bytes, JournalHeader Header);
