using System.Text;
using DynaCluster.Capacity.Metering;
using DynaCluster.Expressions;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Capacity.Patterns;

/// <summary>
/// What one request does to one table, or one action of a transaction. An operation fills it in, and the pipeline
/// counts it when the request ends. Its plans contain values, so nothing may keep it afterwards. Not thread-safe.
/// </summary>
public sealed class RequestPart(PatternKind kind, TableSchema table)
{
    /// <summary>The UTF-8 bytes of each expression of a pattern. Expressions that differ only after them count as one.
    /// </summary>
    private const int PatternExpressionBytesMax = 512;

    /// <summary>The expressions of a shape, each followed by a byte that UTF-8 does not have.</summary>
    internal const int TextBytesMax = Expressions * (PatternExpressionBytesMax + 1);

    private const int Expressions = 4;
    private const byte Separator = 0xFF;

    public PatternKind Kind => kind;

    public TableSchema Table => table;

    /// <summary>The GSI or vector index that is read, or null.</summary>
    public GlobalIndexSchema? Global { get; set; }

    public LocalIndexSchema? Local { get; set; }

    public KeySelection? KeyCondition { get; set; }

    /// <summary>The plan of the filter or the condition.</summary>
    public ByteString? Condition { get; set; }

    public ByteString? Update { get; set; }

    public ByteString? Projection { get; set; }

    /// <summary>A Query or Scan that returns only the number of its items.</summary>
    public bool IsCount { get; set; }

    public bool IsConsistent { get; set; }

    /// <inheritdoc cref="PatternDetails.FirstPages"/>
    public bool IsFirstPage { get; set; }

    /// <summary>The request's previous part, or null.</summary>
    public RequestPart? Previous { get; set; }

    /// <summary>The first error of a part that can fail although its request succeeds.</summary>
    internal ApiError? Error { get; private set; }

    internal double ReadUnits { get; private set; }

    internal double WriteUnits { get; private set; }

    internal int ItemsRead { get; private set; }

    internal int ItemsReturned { get; private set; }

    internal int ItemsWritten { get; private set; }

    /// <inheritdoc cref="PatternDetails.UpdatedItemBytes"/>
    internal int UpdatedItemBytes { get; private set; }

    /// <summary>Null if no write has changed an index.</summary>
    internal List<IndexUnits>? IndexWrites { get; private set; }

    internal string IndexName => Global?.Name ?? Local?.Name ?? "";

    public void AddRead(double units, long read, long returned)
        => (ReadUnits, ItemsRead, ItemsReturned) =
            (ReadUnits + units, ItemsRead + (int)read, ItemsReturned + (int)returned);

    public void AddRead(double units, GetResponse item)
        => AddRead(units, item.Size > 0 ? 1 : 0, item.Size > 0 ? 1 : 0);

    /// <param name="done">Null if the write was charged but changed nothing.</param>
    public void AddWrite(double units, WriteResponse? done)
    {
        WriteUnits += units;
        if (done is null || kind == PatternKind.Check)
        {
            return;
        }

        ItemsWritten++;
        UpdatedItemBytes = kind == PatternKind.Update ? (int)Math.Min(done.SizeBefore, done.SizeAfter) : 0;
        if (done.IndexUnits.Count > 0)
        {
            (IndexWrites ??= []).AddRange(done.IndexUnits);
        }
    }

    public void Fail(ApiError? error) => Error ??= error;

    /// <summary>Writes the expressions without their values.</summary>
    /// <param name="buffer">Of <see cref="TextBytesMax"/>.</param>
    /// <returns>The length, which is 0 without expressions.</returns>
    internal int WriteText(Span<byte> buffer, out bool isCut)
    {
        isCut = false;
        if (KeyCondition is null && Condition is not { IsEmpty: false } && Update is not { IsEmpty: false }
            && Projection is not { IsEmpty: false } && !IsCount)
        {
            return 0;
        }

        int length = 0;
        for (int i = 0; i < Expressions; i++)
        {
            ShapeText text = new(buffer.Slice(length, PatternExpressionBytesMax));
            if (i == 0)
            {
                WriteKeyCondition(ref text);
            }
            else if (i == 3 && IsCount)
            {
                text.Add("count(*)"u8);
            }
            else if ((i == 1 ? Condition : i == 2 ? Update : Projection) is { } plan)
            {
                PlanShape.Write(plan.Span, ref text);
            }

            isCut |= text.IsCut;
            length += text.Length;
            buffer[length++] = Separator;
        }

        return length;
    }

    internal PatternShape Describe(MeteredOperation operation, out bool isCut)
    {
        Span<byte> buffer = stackalloc byte[TextBytesMax];
        ReadOnlySpan<byte> text = buffer[..WriteText(buffer, out isCut)];
        List<string> expressions = [];
        foreach (Range range in text.Split(Separator))
        {
            expressions.Add(Encoding.UTF8.GetString(text[range]));
        }

        string At(int position) => expressions.ElementAtOrDefault(position) ?? "";
        return new PatternShape
        {
            Operation = operation.ToString(),
            Kind = kind,
            Table = table.Name,
            Index = IndexName,
            IsConsistent = IsConsistent,
            KeyCondition = At(0),
            Condition = At(1),
            Update = At(2),
            Projection = At(3),
        };
    }

    private void WriteKeyCondition(ref ShapeText text)
    {
        if (KeyCondition is not { } keys)
        {
            return;
        }

        for (int i = 0; i < keys.PartitionKeys.Count; i++)
        {
            PlanShape.WriteKey(Global?.PartitionKey[i] ?? table.PartitionKey, SortComparison.Equal, ref text);
        }

        for (int i = 0; i <= keys.SortPrefix.Count; i++)
        {
            SortComparison comparison = i < keys.SortPrefix.Count ? SortComparison.Equal : keys.Sort.Comparison;
            if (comparison != SortComparison.All)
            {
                // A condition on the sort key has been checked against the schema.
                PlanShape.WriteKey(Global?.SortKey[i] ?? Local?.SortKey ?? table.SortKey!, comparison, ref text);
            }
        }
    }
}
