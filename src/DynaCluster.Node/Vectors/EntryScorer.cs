using System.Runtime.InteropServices;
using DynaCluster.Expressions;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Vectors;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using Google.Protobuf;

namespace DynaCluster.Node.Vectors;

/// <summary>
/// Filters and scores stored entries for one search, and keeps the best. Codes only suggest which entries to read, so
/// an outdated row cannot displace a result (hazard V9). Thread-safe.
/// </summary>
internal sealed class EntryScorer : IDisposable
{
    /// <summary>Results up to this size need no share of the memory budget.</summary>
    private const int UnreservedBytes = 256 * 1024;

    private readonly Lock _lock = new();
    private readonly PartitionState _state;
    private readonly VectorSchema _vector;
    private readonly VectorSearchRequest _request;
    private readonly MemoryBudget _budget;
    private readonly NearestItems _nearest;
    private readonly bool _returnsVector;
    private long _reservedBytes;

    public EntryScorer(PartitionState state, VectorSchema vector, VectorSearchRequest request, MemoryBudget budget)
    {
        (_state, _vector, _request, _budget) = (state, vector, request, budget);
        _nearest = new NearestItems(vector.Distance, TopK);
        List<string> projected = [];
        PlanAttributes.Collect(request.Projection.Span, projected);
        _returnsVector = projected.Contains(vector.Attribute);
    }

    public int TopK => (int)_request.TopK;

    public ReadOnlySpan<float> Query => MemoryMarshal.Cast<byte, float>(_request.Vector.Span);

    public ReadOnlySpan<byte> Filter => _request.Filter.Span;

    /// <summary>The results have outgrown the memory budget, so the search must be rejected (hazard V12).</summary>
    public bool LacksMemory { get; private set; }

    /// <inheritdoc cref="NearestItems.Worst"/>
    public float? Worst
    {
        get
        {
            lock (_lock)
            {
                return _nearest.Worst;
            }
        }
    }

    /// <returns>The size of the entry; 0 if it no longer exists.</returns>
    public int Reread(ReadOnlySpan<byte> key)
    {
        using PooledValue? entry = _state.Read(ColumnFamily.LocalIndex, key);
        if (entry is not null)
        {
            Score(key, new MapView(entry.Memory.Span));
        }

        return entry?.Memory.Length ?? 0;
    }

    public void Score(ReadOnlySpan<byte> key, MapView entry)
    {
        float score = VectorScores.Of(_vector.Distance, Query, VectorEntries.VectorOf(_vector, entry));
        lock (_lock)
        {
            if (LacksMemory || !_nearest.Admits(score, key))
            {
                return;
            }
        }

        using ItemWriter scratch = new(256);
        if (!Filter.IsEmpty)
        {
            VectorEntries.WriteFilterValues(_vector, entry, scratch);
            if (!ConditionEvaluator.Evaluate(Filter, new MapView(scratch.Written)))
            {
                return;
            }
        }

        byte[] item = Project(entry, scratch);
        Add(new NearItem(score, key.ToArray(), item, VectorEntries.SizeOfResult(_vector, new MapView(item))));
    }

    public IEnumerable<VectorMatch> Matches => _nearest.Items.Select(static item => new VectorMatch
    {
        Score = item.Score,
        Key = UnsafeByteOperations.UnsafeWrap(item.Key),
        Item = UnsafeByteOperations.UnsafeWrap(item.Item),
        Size = (uint)item.Size,
    });

    public void Dispose()
    {
        if (_reservedBytes > 0)
        {
            _budget.Return(_reservedBytes);
        }
    }

    private byte[] Project(MapView entry, ItemWriter scratch)
    {
        scratch.Reset();
        VectorEntries.WriteResult(_vector, entry, _returnsVector, scratch);
        if (_request.Projection.IsEmpty)
        {
            return scratch.ToArray();
        }

        using ItemWriter projected = new(scratch.Length);
        ProjectionEvaluator.Project(_request.Projection.Span, new MapView(scratch.Written), projected);
        return projected.ToArray();
    }

    private void Add(NearItem item)
    {
        lock (_lock)
        {
            _nearest.Add(item);
            if (_nearest.Bytes - UnreservedBytes - _reservedBytes is var more and > 0)
            {
                LacksMemory = LacksMemory || !_budget.TryTake(more);
                _reservedBytes += LacksMemory ? 0 : more;
            }
        }
    }
}
