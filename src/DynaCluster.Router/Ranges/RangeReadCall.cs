using DynaCluster.Capacity.Patterns;
using DynaCluster.Expressions;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Requests;
using Google.Protobuf;

namespace DynaCluster.Router.Ranges;

/// <summary>A validated Query or Scan: what to read from one table or index, and how to process it.</summary>
internal sealed class RangeReadCall
{
    public required RangeSource Source { get; init; }

    public TableSchema Table => Source.Table;

    /// <summary>As the request has it: a name or an ARN, UTF-8. Valid until the request ends.</summary>
    public required ReadOnlyMemory<byte> TableName { get; init; }

    public required RangeSelect Select { get; init; }

    public required CapacityMode Capacity { get; init; }

    public required bool Consistent { get; init; }

    public required bool Reverse { get; init; }

    /// <summary>Items to evaluate; 0: no bound but the page's bytes.</summary>
    public required int Limit { get; init; }

    public required ByteString Filter { get; init; }

    public required ByteString Projection { get; init; }

    /// <summary>The filter needs attributes that the local index does not hold, so it gets the table's items.</summary>
    public bool FetchesItems { get; init; }

    /// <summary>Where on the ring to read: a Scan's segment, from the starting key on; a Query's one hash.</summary>
    public required HashInterval Hashes { get; init; }

    /// <summary>A Query's storage keys [low, high); null: a Scan, whose hashes say it.</summary>
    public QueryRange? Keys { get; init; }

    /// <summary>The key condition of a Query; null for a Scan.</summary>
    public KeySelection? Selection { get; init; }

    /// <summary>Storage key behind which to begin; empty: at the edge.</summary>
    public required ByteString After { get; init; }

    /// <summary>An earlier Query of the same statement has already been admitted and has waited for the index.
    /// </summary>
    public bool ContinuesPage { get; init; }

    /// <summary>A statement resumes a key range, and has further ones. If this range has no more items, that was paid
    /// for with its last page.</summary>
    public bool IsFreeIfEmpty { get; init; }

    /// <summary>The limit that the request has met. It then runs only as far as the cache holds its page.</summary>
    public Throttle? Throttle { get; set; }

    /// <summary>Null if the request does not count for the access patterns.</summary>
    public RequestPart? Part { get; private set; }

    /// <param name="isFirstPage">The read begins here, and does not continue or accompany another request.</param>
    public RangeReadCall AddTo(RequestAccess access, bool isFirstPage)
    {
        if ((Part = access.AddPart(Selection is null ? PatternKind.Scan : PatternKind.Query, Table)) is { } part)
        {
            (part.Global, part.Local, part.KeyCondition) = (Source.Global, Source.Local, Selection);
            (part.Condition, part.Projection, part.IsCount) = (Filter, Projection, Select == RangeSelect.Count);
            (part.IsConsistent, part.IsFirstPage) = (Consistent, isFirstPage);
        }

        return this;
    }

    /// <param name="statementKeys">All partition keys of the statement that the Query is a part of, or null.</param>
    /// <param name="withPageKey">Also count the attributes of LastEvaluatedKey.</param>
    public ItemUse Use(IReadOnlyList<string>? statementKeys, bool withPageKey)
    {
        string[] keys = [.. Selection?.PartitionKeys.Select(static encoded
            => ItemUse.TextOf(new AttributeView(encoded).Type, new AttributeView(encoded).Bytes)) ?? []];
        return new ItemUse(
            Selection is null ? ItemActions.Scan : ItemActions.Query, Table,
            names => CollectAttributes(names, withPageKey))
        {
            Index = Source.IndexName,
            LeadingKeys = statementKeys ?? [.. keys.Take(1)],
            FurtherKeys = [.. keys.Skip(1)],
            Select = FetchesItems && Select != RangeSelect.Specific ? RangeSelect.All : Select, // a filter reveals them
            Capacity = Capacity,
        };
    }

    /// <summary>Whether a page that stopped at this key needs no LastEvaluatedKey.</summary>
    public bool EndsAt(ByteString lastKey)
        => Keys is { } keys && !Source.IsIndex
            && keys.EndsAt(Source, ItemKey.Of(Table, new MapView(lastKey.Span)).StorageKey, Reverse);

    /// <summary>The request for the rest of a page.</summary>
    /// <param name="part">The part of <see cref="Hashes"/> that has not been read.</param>
    /// <param name="page">What the groups before it have answered.</param>
    public RangeRequest RequestTo(HashInterval part, RangePage page)
    {
        (byte[] low, byte[] high) = Keys is { } keys
            ? (keys.Low, keys.High)
            : (Source.Edge(part.Low), part.High == ulong.MaxValue ? Source.End() : Source.Edge(part.High + 1));
        return new RangeRequest
        {
            Target = ItemKey.TargetOf(Table),
            Index = Source.IndexId,
            Low = UnsafeByteOperations.UnsafeWrap(low),
            High = UnsafeByteOperations.UnsafeWrap(high),
            Reverse = Reverse,
            After = page.IsEmpty ? After : ByteString.Empty,
            Limit = Limit == 0 ? 0 : (uint)Limit - page.Scanned,
            MaxBytes = (uint)(Limits.PageBytesMax - page.ScannedBytes),
            Consistent = Consistent,
            Filter = Filter,
            Projection = FetchesItems ? RangeSelection.ProjectionOfFetched(Source, Select, Projection) : Projection,
            Select = FetchesItems ? RangeSelect.All : Select,
            ContinuesPage = ContinuesPage || !page.IsEmpty,
        };
    }

    private void CollectAttributes(List<string> names, bool withPageKey)
    {
        if (withPageKey && Select is RangeSelect.Specific or RangeSelect.Count) // other reads return them anyway
        {
            names.AddRange(Source.PartitionKey.Concat(Source.SortKey).Append(Table.PartitionKey)
                .Append(Table.SortKey ?? Table.PartitionKey).Select(static key => key.Name));
        }

        if (Selection is { } selection)
        {
            int sortKeys = selection.SortPrefix.Count + (selection.Sort.Comparison == SortComparison.All ? 0 : 1);
            names.AddRange(Source.PartitionKey.Concat(Source.SortKey.Take(sortKeys)).Select(static key => key.Name));
        }

        PlanAttributes.Collect(Filter.Span, names);
        PlanAttributes.Collect(Projection.Span, names);
    }
}
