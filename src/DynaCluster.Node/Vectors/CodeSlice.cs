using System.Buffers;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using DynaCluster.Expressions;
using DynaCluster.Model.Items;

namespace DynaCluster.Node.Vectors;

/// <summary>
/// Up to 8 MiB of the rows of a <see cref="CodeSet"/>, which one thread searches at a time. A row has an entry's key,
/// filter values and codes. One task changes the slice, and any thread may search it.
/// </summary>
internal sealed class CodeSlice(CodeSpace space, VectorMemory memory, int rowsMax) : IDisposable
{
    public const int BytesMax = 8 * 1024 * 1024;

    private const int FirstRows = 256;

    /// <summary>The lock is never disposed of, because a search may find the slice after it has been freed.</summary>
    private readonly ReaderWriterLockSlim _lock = new();
    private readonly NativeBuffer _highNibbles = new(memory);
    private readonly NativeBuffer _lowNibbles = new(memory);
    private readonly NativeBuffer _terms = new(memory);
    private readonly NativeBuffer _labels = new(memory);

    /// <summary>The keys and filter values that the labels point to.</summary>
    private readonly NativeBuffer _text = new(memory);
    private int _textLength;
    private bool _isFreed;

    public int Count { get; private set; }

    public bool IsFull => Count == rowsMax || _textLength > BytesMax / 2;

    /// <summary>The bytes that the rows take.</summary>
    public long Bytes => ((long)Count * RowBytes) + _textLength;

    /// <summary>The part of <see cref="Bytes"/> that belongs to deleted rows and to replaced filter values.</summary>
    public long WastedBytes { get; private set; }

    private int RowBytes => space.Stride + Unsafe.SizeOf<RowTerms>() + Unsafe.SizeOf<Label>();

    /// <summary>Only the task that changes the slice may call this without a lock.</summary>
    public ReadOnlySpan<byte> KeyOf(int row)
    {
        Label label = _labels.As<Label>()[row];
        return _text.As<byte>().Slice(label.At, label.KeyLength);
    }

    /// <param name="row">An existing row, or <see cref="Count"/> to add one.</param>
    /// <returns>False if there is no memory for it.</returns>
    public bool TryPut(
        int row, ReadOnlySpan<byte> key, ReadOnlySpan<byte> filterValues, ReadOnlySpan<float> vector, bool isBuilding)
    {
        _lock.EnterWriteLock();
        try
        {
            Label old = row < Count ? _labels.As<Label>()[row] : default;
            Label label = new(old.At, key.Length, key.Length + filterValues.Length);
            bool isMoved = label.Length != old.Length;
            if (!TryGrow(Math.Max(Count, row + 1), _textLength + (isMoved ? label.Length : 0), isBuilding))
            {
                return false;
            }

            if (isMoved)
            {
                (label, WastedBytes) = (label with { At = _textLength }, WastedBytes + old.Length);
                _textLength += label.Length;
            }

            WastedBytes -= row < Count && float.IsNaN(_terms.As<RowTerms>()[row].Offset) ? RowBytes + old.Length : 0;
            key.CopyTo(_text.As<byte>()[label.At..]);
            filterValues.CopyTo(_text.As<byte>()[(label.At + key.Length)..]);
            _labels.As<Label>()[row] = label;
            _terms.As<RowTerms>()[row] = space.Encode(vector, RowOf(_highNibbles, row), RowOf(_lowNibbles, row));
            Count = Math.Max(Count, row + 1);
            return true;
        }
        finally
        {
            _lock.ExitWriteLock();
        }
    }

    /// <summary>The row stays in its place, and is used again if its key returns.</summary>
    public void Delete(int row)
    {
        _lock.EnterWriteLock();
        ref RowTerms terms = ref _terms.As<RowTerms>()[row];
        WastedBytes += float.IsNaN(terms.Offset) ? 0 : RowBytes + _labels.As<Label>()[row].Length;
        terms = RowTerms.Deleted;
        _lock.ExitWriteLock();
    }

    /// <summary>Has the most promising rows scored.</summary>
    /// <param name="unscored">Receives the keys of the other rows that could still be results. Equal scores can leave
    /// all rows there, which are too many to read under the lock (hazard V12).</param>
    /// <returns>The number of rows; null if the slice has been freed (hazard V10).</returns>
    public int? Search(CodeQuery query, EntryScorer scorer, Queue<byte[]> unscored)
    {
        _lock.EnterReadLock();
        float[] rented = ArrayPool<float>.Shared.Rent(2 * Count);
        try
        {
            if (_isFreed)
            {
                return null;
            }

            Span<float> bounds = rented.AsSpan(0, Count);
            Span<int> products = MemoryMarshal.Cast<float, int>(rented.AsSpan(Count, Count));
            ComputeBounds(query, products, bounds);
            if (scorer.Worst is null)
            {
                ScoreBest(scorer.TopK, query, scorer, bounds); // their scores rule out most other rows
            }

            TightenBounds(query, query.FloorOf(scorer.Worst), products, bounds);
            ScoreBest(2 * scorer.TopK, query, scorer, bounds);
            float floor = query.FloorOf(scorer.Worst);
            for (int row = -1; (row = NextCandidate(bounds, row + 1, floor)) < Count;)
            {
                if (Passes(scorer, row))
                {
                    unscored.Enqueue(KeyOf(row).ToArray());
                }
            }

            return Count;
        }
        finally
        {
            _lock.ExitReadLock();
            ArrayPool<float>.Shared.Return(rented);
        }
    }

    /// <summary>Waits for the searches that are reading the slice.</summary>
    public void Dispose()
    {
        _lock.EnterWriteLock();
        _isFreed = true;
        _highNibbles.Dispose();
        _lowNibbles.Dispose();
        _terms.Dispose();
        _labels.Dispose();
        _text.Dispose();
        _lock.ExitWriteLock();
    }

    /// <returns>The first row from this one on whose bound reaches the floor, or the number of rows.</returns>
    private static int NextCandidate(ReadOnlySpan<float> bounds, int row, float floor)
    {
        while (row + Vector<float>.Count <= bounds.Length
            && !Vector.GreaterThanOrEqualAny(new Vector<float>(bounds[row..]), new Vector<float>(floor)))
        {
            row += Vector<float>.Count;
        }

        while (row < bounds.Length && !(bounds[row] >= floor))
        {
            row++;
        }

        return row;
    }

    private Span<ushort> RowOf(NativeBuffer nibbles, int row)
        => nibbles.As<ushort>().Slice(row * space.Lanes, space.Lanes);

    private void ComputeBounds(CodeQuery query, Span<int> products, Span<float> bounds)
    {
        CodeKernels.Multiply(_highNibbles.As<ushort>(), query.Words, products);
        ReadOnlySpan<RowTerms> terms = _terms.As<RowTerms>()[..bounds.Length];
        for (int row = 0; row < bounds.Length; row++)
        {
            bounds[row] = query.BoundOf(terms[row], products[row]);
        }
    }

    /// <summary>Adds the low nibbles to the bounds that reach the floor.</summary>
    private void TightenBounds(CodeQuery query, float floor, ReadOnlySpan<int> products, Span<float> bounds)
    {
        for (int row = -1, low = 0; (row = NextCandidate(bounds, row + 1, floor)) < bounds.Length;)
        {
            CodeKernels.Multiply(RowOf(_lowNibbles, row), query.Words, new Span<int>(ref low));
            bounds[row] = query.BoundOf(_terms.As<RowTerms>()[row], products[row], low);
        }
    }

    /// <summary>Scores the rows with the highest bounds, and sets the bounds of finished rows to NaN.</summary>
    private void ScoreBest(int count, CodeQuery query, EntryScorer scorer, Span<float> bounds)
    {
        PriorityQueue<int, float> best = new();
        float floor = query.FloorOf(scorer.Worst);
        for (int row = -1; (row = NextCandidate(bounds, row + 1, floor)) < bounds.Length;)
        {
            if (!Passes(scorer, row))
            {
                bounds[row] = float.NaN;
                continue;
            }

            best.Enqueue(row, bounds[row]);
            if (best.Count > count)
            {
                best.Dequeue();
                best.TryPeek(out _, out floor);
            }
        }

        foreach ((int row, float bound) in best.UnorderedItems.OrderByDescending(static one => one.Priority))
        {
            if (bound < query.FloorOf(scorer.Worst))
            {
                return;
            }

            scorer.Reread(KeyOf(row));
            bounds[row] = float.NaN;
        }
    }

    private bool Passes(EntryScorer scorer, int row)
    {
        Label label = _labels.As<Label>()[row];
        return scorer.Filter.IsEmpty || ConditionEvaluator.Evaluate(
            scorer.Filter, new MapView(_text.As<byte>()[(label.At + label.KeyLength)..(label.At + label.Length)]));
    }

    private bool TryGrow(int rows, long textLength, bool isBuilding)
    {
        long wanted = Math.Min(rowsMax, Math.Max(FirstRows, rows + (rows / 4)));
        bool Grow(NativeBuffer buffer, long rowBytes) => buffer.TryGrow(rows * rowBytes, wanted * rowBytes, isBuilding);
        return Grow(_highNibbles, space.Stride / 2) && Grow(_lowNibbles, space.Stride / 2)
            && Grow(_terms, Unsafe.SizeOf<RowTerms>()) && Grow(_labels, Unsafe.SizeOf<Label>())
            && _text.TryGrow(textLength, Math.Max(BytesMax / 1024, textLength + (textLength / 4)), isBuilding);
    }

    /// <summary>Where a row's key is, followed by its filter values.</summary>
    private readonly record struct Label(int At, int KeyLength, int Length);
}
