using DynaCluster.Capacity.Metering;
using DynaCluster.Expressions;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Capacity.Patterns;

/// <summary>The counters of one pattern on one node. Thread-safe.</summary>
internal sealed class PatternCounters
{
    /// <summary>More cells would save little contention, and every pattern pays for them.</summary>
    private const int CellsMax = 4;

    /// <summary>The attributes that an index can project besides its keys.</summary>
    private const int ProjectedMax = 20;

    private readonly MeterCells _cells = new(
        Math.Min(Environment.ProcessorCount, CellsMax), (int)Slot.Latencies + LatencyBuckets.Count);

    /// <summary>An AccessPattern without counts. It is encoded, because that takes a third of the memory.</summary>
    private volatile byte[] _description;

    /// <summary>A Scan has returned an item, which shows the types of the attributes that its filter compares.
    /// </summary>
    private volatile bool _knowsTypes;

    /// <summary>By type. It is also its own lock.</summary>
    private Dictionary<string, long>? _errors;

    public PatternCounters(MeteredOperation operation, RequestPart part, long nowMs)
    {
        PatternShape shape = part.Describe(operation, out bool isCut);
        PatternDetails details = part.Kind == PatternKind.Scan && !isCut ? DescribeScan(part) : new();
        _description = new AccessPattern { Shape = shape, FirstMs = nowMs, Details = details }.ToByteArray();
    }

    private enum Slot
    {
        Requests,
        Microseconds,
        LastTimestamp,
        ReadHalves,
        ItemsRead,
        ItemsReturned,
        FirstPages,
        WriteHalves,
        ItemsWritten,
        UpdatedItemBytes,
        UpdateBytes,
        Latencies,
    }

    public long Requests => Sum(Slot.Requests);

    /// <summary>Adds a part's units and items.</summary>
    public void AddWork(RequestPart part)
    {
        if (part is { Kind: PatternKind.Scan, ItemsReturned: > 0 } && !_knowsTypes)
        {
            AccessPattern pattern = AccessPattern.Parser.ParseFrom(_description);
            pattern.Details = pattern.Details.EqualAttributes.Count > 0 ? DescribeScan(part) : pattern.Details;
            (_description, _knowsTypes) = (pattern.ToByteArray(), true);
        }

        long[] cell = _cells.Own;
        Add(cell, Slot.ReadHalves, (long)(2 * part.ReadUnits));
        Add(cell, Slot.ItemsRead, part.ItemsRead);
        Add(cell, Slot.ItemsReturned, part.ItemsReturned);
        Add(cell, Slot.FirstPages, part.IsFirstPage && part.Error is null ? 1 : 0);
        Add(cell, Slot.WriteHalves, (long)(2 * part.WriteUnits));
        Add(cell, Slot.ItemsWritten, part.ItemsWritten);
        if (part is { Kind: PatternKind.Update, ItemsWritten: > 0 })
        {
            Add(cell, Slot.UpdatedItemBytes, part.UpdatedItemBytes);
            Add(cell, Slot.UpdateBytes, part.Update?.Length ?? 0);
        }
    }

    public void AddRequest(in RequestEnd end, ApiError? error)
    {
        long[] cell = _cells.Own;
        Add(cell, Slot.Requests, 1);
        Add(cell, Slot.Microseconds, end.Microseconds);
        Add(cell, Slot.Latencies + LatencyBuckets.Of(end.Microseconds), 1);
        Volatile.Write(ref cell[(int)Slot.LastTimestamp], end.Timestamp);
        if (error is not null)
        {
            Dictionary<string, long> errors = LazyInitializer.EnsureInitialized(ref _errors, static () => []);
            lock (errors)
            {
                errors[error.Type] = errors.GetValueOrDefault(error.Type) + 1;
            }
        }
    }

    public AccessPattern Read(TimeProvider time)
    {
        AccessPattern pattern = AccessPattern.Parser.ParseFrom(_description);
        DateTimeOffset last = time.GetUtcNow() - time.GetElapsedTime(_cells.Max((int)Slot.LastTimestamp));
        pattern.LastMs = Math.Max(pattern.FirstMs, last.ToUnixTimeMilliseconds());
        (pattern.Requests, pattern.TotalMicroseconds) = (Requests, Sum(Slot.Microseconds));
        (pattern.ReadUnits, pattern.WriteUnits) = (Sum(Slot.ReadHalves) / 2.0, Sum(Slot.WriteHalves) / 2.0);
        (pattern.ItemsRead, pattern.ItemsReturned) = (Sum(Slot.ItemsRead), Sum(Slot.ItemsReturned));
        pattern.ItemsWritten = Sum(Slot.ItemsWritten);
        PatternDetails details = pattern.Details;
        details.FirstPages = Sum(Slot.FirstPages);
        (details.UpdatedItemBytes, details.UpdateBytes) = (Sum(Slot.UpdatedItemBytes), Sum(Slot.UpdateBytes));
        details.Latencies.Add(Enumerable.Range(0, LatencyBuckets.Count).Select(bucket => Sum(Slot.Latencies + bucket)));
        if (Volatile.Read(ref _errors) is { } errors)
        {
            lock (errors)
            {
                pattern.Errors.Add(errors);
            }
        }

        return pattern;
    }

    private static void Add(long[] cell, Slot slot, long value)
    {
        if (value != 0)
        {
            Interlocked.Add(ref cell[(int)slot], value);
        }
    }

    private static PatternDetails DescribeScan(RequestPart scan)
    {
        KeyAttribute Convert(KeyAttributeSchema key) => new()
        {
            Name = key.Name,
            Type = scan.ItemsReturned == 0 ? KeyType.Unspecified
                : key.Type == AttributeType.String ? KeyType.String
                : key.Type == AttributeType.Number ? KeyType.Number
                : KeyType.Binary,
        };

        ReadOnlySpan<byte> filter = (scan.Condition ?? ByteString.Empty).Span;
        HashSet<string> used = [];
        ReadOnlySpan<byte> projection = (scan.Projection ?? ByteString.Empty).Span;
        if (scan.IsCount || !projection.IsEmpty)
        {
            PlanAttributes.Collect(filter, used);
            PlanAttributes.Collect(projection, used);
        }

        FilterKeys keys = FilterKeys.Of(filter);
        return new PatternDetails
        {
            EqualAttributes = { keys.Equal.Select(Convert) },
            RangeAttributes = { keys.Range.Select(Convert) },
            UsedAttributes = { used.Count > ProjectedMax ? [] : used.Order(StringComparer.Ordinal) },
        };
    }

    private long Sum(Slot slot) => _cells.Sum((int)slot);
}
