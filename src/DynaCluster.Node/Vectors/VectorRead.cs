using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Node.Vectors;

/// <summary>
/// Searches a range of a vector index in one replica: its codes first, and then the entries that they do not cover.
/// Each slice or page is a separate job on the pool for large reads, so other reads run in between (hazard V12).
/// </summary>
internal sealed class VectorRead
{
    private readonly GroupCore _core;
    private readonly VectorCodeCache _cache;
    private readonly VectorRange _range;
    private readonly EntryScorer _scorer;
    private readonly long _begun;
    private long _codeRows;
    private long _entries;
    private long _entryBytes;
    private bool _hasLostCodes;

    private VectorRead(GroupCore core, VectorCodeCache cache, VectorRange range, EntryScorer scorer)
        => (_core, _cache, _range, _scorer, _begun) = (core, cache, range, scorer, core.Time.GetTimestamp());

    private bool MustStop => _scorer.LacksMemory || _core.Time.GetElapsedTime(_begun) > _cache.Settings.SearchTimeMax;

    /// <summary>The replica must have admitted the read.</summary>
    public static async Task<VectorSearchResponse> RunAsync(
        GroupCore core, VectorCodeCache cache, MemoryBudget budget, VectorSearchRequest request,
        CancellationToken token)
    {
        uint table = request.Target.Table;
        VectorSchema? FindIndex()
            => core.Schemas.Find(table)?.GlobalIndexes.FirstOrDefault(index => index.Id == request.Index)?.Vector;
        if (FindIndex() is not { } vector || core.Reads.Large.IsFull(table))
        {
            return new() { Error = FindIndex() is null ? ExplainMissingIndex(core, request) : RequestErrors.Busy() };
        }

        using EntryScorer scorer = new(core.State, vector, request, budget);
        VectorRead read = new(core, cache, new(table, vector, [.. request.Low], [.. request.High]), scorer);
        bool isComplete = await read.ScanEntriesAsync(await read.ScanCodesAsync(token), token);
        core.Metrics.VectorsScanned(read._codeRows, read._entries);

        // An index leaves the schema before its entries are deleted, so a shortened result is never returned.
        return FindIndex() is null ? new() { Error = ExplainMissingIndex(core, request) }
            : !isComplete || scorer.LacksMemory
                ? new() { Error = RequestErrors.Refused(ApiErrors.Throttled(new(ThrottleCause.Overload, table))) }
            : new()
            {
                Matches = { scorer.Matches },
                ScannedBytes = (ulong)(read._entryBytes + (read._codeRows * vector.Dimensions)),
            };
    }

    /// <summary>A replica that does not know the index yet leaves the search to another one.</summary>
    private static RequestError ExplainMissingIndex(GroupCore core, VectorSearchRequest request)
        => core.Schemas.Find(request.Target.Table)?.Version > request.Target.SchemaVersion
            || core.State.IsDropped(request.Index)
            ? RequestErrors.Refused(ApiErrors.IndexNotFound(""))
            : RequestErrors.NotApplied();

    /// <returns>The key from which the entries have yet to be read.</returns>
    private async Task<byte[]> ScanCodesAsync(CancellationToken token)
    {
        if (_cache.Find(_range) is not { } codes || codes.Space.EncodeQuery(_scorer.Query) is not { } query)
        {
            return _range.Low;
        }

        int taken = 0;
        async Task WorkAsync(Queue<byte[]> unscored)
        {
            while (!_hasLostCodes && (unscored.Count > 0 || Volatile.Read(ref taken) < codes.Slices.Length))
            {
                token.ThrowIfCancellationRequested();
                if (MustStop || !await _core.Reads.RunLargeAsync(_range.Table, () => Step(unscored)))
                {
                    _hasLostCodes = true;
                }
            }
        }

        bool Step(Queue<byte[]> unscored)
        {
            if (unscored.Count > 0)
            {
                Reread(unscored);
                return true;
            }

            int next = Interlocked.Increment(ref taken) - 1;
            return next >= codes.Slices.Length || Scan(codes.Slices[next], query, unscored);
        }

        int workers = _core.Reads.Large.Waiting > 0 ? 1 : Math.Min(codes.Slices.Length, _cache.Settings.Processors);
        await Task.WhenAll(Enumerable.Range(0, workers).Select(at => WorkAsync(new(at == 0 ? codes.Pending : []))))
            .OnContext();
        return _hasLostCodes ? _range.Low : codes.End;
    }

    /// <returns>False if the search has stopped before the end of the range.</returns>
    private async Task<bool> ScanEntriesAsync(byte[] from, CancellationToken token)
    {
        bool isCached = from != _range.Low;
        for (bool hasRequested = false; from.AsSpan().SequenceCompareTo(_range.High) < 0;)
        {
            token.ThrowIfCancellationRequested();
            if (MustStop)
            {
                return false;
            }

            from = await _core.Reads.RunLargeAsync(_range.Table, () => ScanPage(from));
            if (!hasRequested && (isCached || _entries > _cache.Settings.UncachedEntriesMax))
            {
                _cache.Request(_range);
                hasRequested = true;
            }
        }

        return true;
    }

    private bool Scan(CodeSlice slice, CodeQuery query, Queue<byte[]> unscored)
    {
        int? rows = slice.Search(query, _scorer, unscored);
        Interlocked.Add(ref _codeRows, rows ?? 0);
        return rows is not null;
    }

    /// <summary>Scores a page of entries by their keys.</summary>
    private void Reread(Queue<byte[]> keys)
    {
        (int count, long bytes) = (0, 0);
        for (; bytes < _cache.Settings.PageBytes && keys.TryDequeue(out byte[]? key); count++)
        {
            bytes += key.Length + _scorer.Reread(key);
        }

        Interlocked.Add(ref _entries, count);
        Interlocked.Add(ref _entryBytes, bytes);
    }

    /// <returns>The key at which the next page begins.</returns>
    private byte[] ScanPage(byte[] from)
    {
        int pageBytes = _cache.Settings.PageBytes;

        // Most ranges of one HASH value are small, and are read again soon.
        CursorUse use = _entries == 0 ? default : new CursorUse(pageBytes, IsScan: true);
        using IStorageCursor cursor = _core.State.OpenCursor(ColumnFamily.LocalIndex, from, _range.High, false, use);
        for (long end = _entryBytes + pageBytes; cursor.MoveNext(); _entries++)
        {
            if (_entryBytes >= end)
            {
                return cursor.Key.ToArray();
            }

            _scorer.Score(cursor.Key, new MapView(cursor.Value));
            _entryBytes += cursor.Value.Length;
        }

        return _range.High;
    }
}
