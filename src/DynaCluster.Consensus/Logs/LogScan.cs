using DynaCluster.Consensus.Frames;
using DynaCluster.Model.Log;

namespace DynaCluster.Consensus.Logs;

/// <summary>
/// Builds <see cref="LogContents"/> from a group's records in order, and runs the checks that every log store needs:
/// checksums match, no index is missing, and terms never decrease.
/// </summary>
public sealed class LogScan(uint group)
{
    private readonly List<long> _configurations = [];
    private readonly List<(long Index, long Bytes)> _cuts = [];
    private readonly List<long> _oversized = [];
    private readonly List<LogPosition> _terms = [];
    private long _bytes;
    private long _first;
    private long _last;

    /// <exception cref="LogStoreException">The log is damaged here.</exception>
    public void Add(long index, ReadOnlyMemory<byte> record)
    {
        if (_last != 0 && index != _last + 1)
        {
            throw LogStoreException.Damaged(group, _last + 1, "the entry is missing");
        }

        LogEntry entry = LogRecord.Open(record, group, index);
        if (_terms.Count == 0 || entry.Term > _terms[^1].Term)
        {
            _terms.Add(new LogPosition(index, entry.Term));
        }
        else if (entry.Term < _terms[^1].Term)
        {
            throw LogStoreException.Damaged(group, index, "its term is lower than that of the previous entry");
        }

        if (entry.Kind == LogEntryKind.Configuration)
        {
            _configurations.Add(index);
        }

        if (!EntriesRequest.FitsFrame(entry))
        {
            _oversized.Add(index);
        }

        _first = _first == 0 ? index : _first;
        _last = index;
        if (_bytes - (_cuts.Count == 0 ? 0 : _cuts[^1].Bytes) >= GroupLog.LogCutBytes)
        {
            _cuts.Add((index - 1, _bytes));
        }

        _bytes += record.Length;
    }

    public LogContents End()
        => _last == 0
            ? LogContents.Empty
            : new LogContents(_first, _last, _bytes, _terms, _configurations)
            {
                Oversized = _oversized,
                Cuts = [.. _cuts, (_last, _bytes)],
            };
}
