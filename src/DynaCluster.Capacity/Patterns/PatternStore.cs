using System.Collections.Concurrent;
using System.IO.Hashing;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using DynaCluster.Capacity.Metering;
using DynaCluster.Model;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Capacity.Patterns;

/// <summary>
/// Counts the requests of this node's router by pattern, in bounded memory. Patterns belong to a table's name and
/// outlive the table, because test suites delete their tables and create them again. Thread-safe.
/// </summary>
public sealed class PatternStore(CatalogView catalog, TimeProvider time)
{
    private readonly Lock _lock = new();
    private volatile Period _period = new(time.GetUtcNow().ToUnixTimeMilliseconds());
    private long _evicted;

    /// <summary>Set before the first request.</summary>
    public bool IsOff { get; set; }

    internal int Count => _period.Count;

    internal long Evicted => Volatile.Read(ref _evicted);

    /// <param name="last">The request's last part, which leads to the others.</param>
    public void Record(MeteredOperation operation, RequestPart last, in RequestEnd end)
    {
        Period period = _period;
        if (last.Previous is null)
        {
            Add(period, operation, last).AddRequest(end, end.Error ?? last.Error);
            return;
        }

        // A request counts once for each of its patterns, as an error if any part with that pattern has failed.
        Dictionary<PatternCounters, RequestPart> patterns = [];
        for (RequestPart? part = last; part is not null; part = part.Previous)
        {
            PatternCounters counters = Add(period, operation, part);
            if (!patterns.TryAdd(counters, part) && part.Error is not null)
            {
                patterns[counters] = part;
            }
        }

        foreach ((PatternCounters counters, RequestPart part) in patterns)
        {
            counters.AddRequest(end, end.Error ?? part.Error);
        }
    }

    internal void Reset(long atMs) => _period = new Period(atMs) { ObservedMs = atMs };

    /// <summary>The most frequent patterns that fit into the query's bytes.</summary>
    internal PatternReport Read(PatternQuery query)
    {
        Period period = _period;
        PatternReport report = new()
        {
            IsOff = IsOff,
            SinceMs = period.SinceMs,
            ObservedMs = Volatile.Read(ref period.ObservedMs),
            DroppedRequests = Volatile.Read(ref period.DroppedRequests),
            Indexes = { period.Indexes.Read().Where(one => query.Includes(one.Table)) },
        };
        long bytes = 0;
        foreach ((long requests, PatternCounters counters) in period.Patterns
            .Where(one => query.Includes(one.Key.Table)).Select(static one => (one.Value.Requests, one.Value))
            .Where(static one => one.Requests > 0).OrderByDescending(static one => one.Requests))
        {
            if (bytes >= query.BytesMax)
            {
                report.DroppedRequests += requests;
                continue;
            }

            report.Patterns.Add(counters.Read(time));
            bytes += report.Patterns[^1].CalculateSize();
        }

        return report;
    }

    [SkipLocalsInit]
    private static PatternId IdOf(MeteredOperation operation, RequestPart part)
    {
        static long Hash(ReadOnlySpan<byte> bytes, long seed)
            => bytes.IsEmpty ? seed : unchecked((long)XxHash3.HashToUInt64(bytes, seed));

        Span<byte> text = stackalloc byte[RequestPart.TextBytesMax];
        long hash = ((long)operation << 16) | ((long)part.Kind << 8) | (part.IsConsistent ? 1L : 0);
        hash = Hash(MemoryMarshal.AsBytes(part.Table.Name.AsSpan()), hash);
        hash = Hash(MemoryMarshal.AsBytes(part.IndexName.AsSpan()), hash);
        return new PatternId(part.Table.Name, Hash(text[..part.WriteText(text, out _)], hash));
    }

    private PatternCounters Add(Period period, MeteredOperation operation, RequestPart part)
    {
        PatternId id = IdOf(operation, part);
        if (!period.Patterns.TryGetValue(id, out PatternCounters? counters))
        {
            counters = Admit(
                period, id, new PatternCounters(operation, part, time.GetUtcNow().ToUnixTimeMilliseconds()));
        }

        counters.AddWork(part);
        period.Indexes.Add(part, catalog);
        return counters;
    }

    private PatternCounters Admit(Period period, PatternId id, PatternCounters counters)
    {
        lock (_lock)
        {
            if (period.Patterns.TryGetValue(id, out PatternCounters? known))
            {
                return known;
            }

            if (period.Count == Limits.PatternsMax)
            {
                Evict(period);
            }

            if (period.ObservedMs == 0)
            {
                period.ObservedMs = time.GetUtcNow().ToUnixTimeMilliseconds();
            }

            period.Count++;
            return period.Patterns[id] = counters;
        }
    }

    /// <summary>Evicting many at once gives new patterns the time to collect requests.</summary>
    private void Evict(Period period)
    {
        foreach ((PatternId id, long requests) in period.Patterns.Select(static one => (one.Key, one.Value.Requests))
            .OrderBy(static one => one.Requests).Take(Limits.PatternsMax / 4))
        {
            period.Patterns.TryRemove(id, out _);
            period.Count--;
            period.DroppedRequests += requests;
            _evicted++;
        }
    }

    /// <summary>The table is compared too, so that no collision can show one table's requests under another.</summary>
    private readonly record struct PatternId(string Table, long Hash)
    {
        public bool Equals(PatternId other) => Hash == other.Hash && Table == other.Table;

        public override int GetHashCode() => unchecked((int)Hash);
    }

    /// <summary>The counts since the start or a reset. Its numbers change under the store's lock.</summary>
    private sealed class Period(long sinceMs)
    {
        public long DroppedRequests;

        /// <inheritdoc cref="PatternReport.ObservedMs"/>
        public long ObservedMs;

        public long SinceMs => sinceMs;

        public ConcurrentDictionary<PatternId, PatternCounters> Patterns { get; } = new();

        public IndexUses Indexes { get; } = new();

        public int Count { get; set; }
    }
}
