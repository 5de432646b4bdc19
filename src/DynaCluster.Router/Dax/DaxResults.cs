using System.Formats.Cbor;
using DynaCluster.Model;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Batches;
using DynaCluster.Router.Codecs;
using DynaCluster.Router.Items;
using DynaCluster.Router.Json;
using DynaCluster.Router.Ranges;
using DynaCluster.Router.Transactions;
using Google.Protobuf;

namespace DynaCluster.Router.Dax;

/// <summary>Writes the result of one item operation.</summary>
internal sealed class DaxResults
{
    private readonly DaxRequest _request;
    private readonly CborWriter _writer = Begin();
    private readonly DaxItemWriter _items;

    public DaxResults(DaxRequest request, AttributeLists lists)
        => (_request, _items) = (request, new DaxItemWriter(_writer, lists));

    private enum Field
    {
        Item = 0,
        ConsumedCapacity = 1,
        Attributes = 2,
        ItemCollectionMetrics = 3,
        Items = 7,
        Count = 8,
        LastEvaluatedKey = 9,
        ScannedCount = 10,
    }

    /// <summary>A writer that holds the empty list of error codes, with which every result begins.</summary>
    public static CborWriter Begin()
    {
        CborWriter writer = CborExtensions.NewWriter();
        writer.WriteStartArray(0);
        writer.WriteEndArray();
        return writer;
    }

    public static void Send(CborWriter writer, ResponseWriter response)
        => response.Advance(writer.Encode(response.GetSpan(writer.BytesWritten)));

    public void WriteGet(ResponseWriter response, in GetItemDone done)
    {
        BeginFields(
            CapacityMessages.Of(done.Call.Capacity, done.Call.TableName, done.Call.Table, done.Units),
            done.Answer.Found ? 1 : 0);
        if (done.Answer.Found)
        {
            Name(Field.Item);
            _items.WriteItem(done.Call.Table, new MapView(done.Answer.Item.Span), _request.Parts[0].Projection);
        }

        EndFields(response);
    }

    public void WriteWrite(ResponseWriter response, in WriteItemDone done)
    {
        WriteItemCall call = done.Call;
        MapView attributes = new(done.Answer.Attributes.Span);
        BeginFields(
            CapacityMessages.Of(call.Capacity, call.TableName, call.Table, done.Units),
            (attributes.Count > 0 ? 1 : 0) + (call.Request.CollectionMetrics ? 1 : 0));
        if (attributes.Count > 0)
        {
            Name(Field.Attributes);
            _items.WriteValues(call.Table, attributes, _request.ReturnValues?.Span.StartsWith("UPDATED"u8) == true);
        }

        if (call.Request.CollectionMetrics)
        {
            Name(Field.ItemCollectionMetrics);
            DaxCapacity.Write(_writer, SizeOf(call, done.Answer.CollectionBytes));
        }

        EndFields(response);
    }

    public void WriteRange(ResponseWriter response, in RangeReadDone done)
    {
        (RangeReadCall call, RangePage page) = (done.Call, done.Page);
        bool hasItems = call.Select != RangeSelect.Count;
        BeginFields(
            CapacityMessages.Of(call.Capacity, call.TableName, call.Table, done.Units),
            2 + (hasItems ? 1 : 0) + (page.LastKey.IsEmpty ? 0 : 1));
        if (hasItems)
        {
            Name(Field.Items);
            WritePage(call.Table, page);
            page.ReleaseItems();
        }

        Name(Field.Count);
        _writer.WriteUInt32(page.Count);
        Name(Field.ScannedCount);
        _writer.WriteUInt32(page.Scanned);
        if (!page.LastKey.IsEmpty)
        {
            Name(Field.LastEvaluatedKey);
            if (call.Source.IsIndex)
            {
                _items.WriteIndexKey(new MapView(page.LastKey.Span));
            }
            else
            {
                _items.WriteKey(call.Table, new MapView(page.LastKey.Span));
            }
        }

        EndFields(response);
    }

    public void WriteBatchGet(ResponseWriter response, in BatchGetDone done)
    {
        DaxPart[][] tables = [.. _request.ByTable()];
        DropExcess(done.Answers);
        _writer.WriteStartArray(2);
        _writer.WriteStartMap(tables.Length);
        for (int table = 0; table < tables.Length; table++)
        {
            WriteFound(tables[table], done.Call.Tables[table].Schema, done.Answers[table]);
        }

        _writer.WriteEndMap();
        WriteUnprocessed([.. tables.Zip(done.Answers, static (parts, answers)
            => parts.Where((_, at) => answers[at] is null).ToArray()).Where(static parts => parts.Length > 0)]);
        _writer.WriteEndArray();
        BatchGetDone all = done;
        DaxCapacity.WriteAll(
            _writer, done.Call.Capacity,
            done.Call.Tables.Select(
                (table, at) => new TableUnits(table.Input.Name, table.Schema) { Units = all.UnitsOf(at) }),
            isLong: false);
        Send(_writer, response);
    }

    public void WriteTransactGet(ResponseWriter response, in TransactGetDone done)
    {
        _writer.WriteStartArray(2);
        _writer.WriteStartArray(done.Items.Count);
        for (int at = 0; at < done.Items.Count; at++)
        {
            if (done.Items[at] is { Found: true } found)
            {
                _items.WriteItem(
                    done.Call.Items[at].Table, new MapView(found.Item.Span), _request.Parts[at].Projection);
            }
            else
            {
                _writer.WriteNull();
            }
        }

        _writer.WriteEndArray();
        DaxCapacity.WriteAll(_writer, done.Call.Capacity, done.Units, isLong: true);
        _writer.WriteEndArray();
        Send(_writer, response);
    }

    public void WriteTransactWrite(ResponseWriter response, in TransactWriteDone done)
    {
        (TransactWriteCall call, TransactResponse answer) = (done.Call, done.Answer);
        _writer.WriteStartArray(3);
        _writer.WriteStartArray(0);
        _writer.WriteEndArray();
        DaxCapacity.WriteAll(_writer, call.Capacity, done.Units, isLong: true);
        DaxCapacity.WriteAll(_writer, call.Actions.Index()
            .Where(one => call.CollectionMetrics && one.Item.Request.CollectionMetrics)
            .Select(one => SizeOf(one.Item, answer.Actions[one.Index].CollectionBytes)));
        _writer.WriteEndArray();
        Send(_writer, response);
    }

    private static CollectionSize SizeOf(WriteItemCall call, long bytes)
        => new(call.TableName, call.Table, call.Request.Item.Memory, bytes);

    /// <summary>Items beyond the size of a response become unprocessed. So do those whose attribute lists could evict
    /// the earlier ones before the client has asked for them.</summary>
    private static void DropExcess(GetResponse?[][] tables)
    {
        (long bytes, long listBytes) = (0, 0);
        foreach (GetResponse?[] answers in tables)
        {
            for (int at = 0; at < answers.Length; at++)
            {
                bool isFull = bytes > Limits.BatchGetAnswerBytesMax || listBytes > Limits.DaxListBytesMax / 4;
                answers[at] = isFull && answers[at] is { Found: true } ? null : answers[at];
                bytes += answers[at]?.Item.Length ?? 0;
                foreach (MapEntry entry in new MapView(answers[at] is { } kept ? kept.Item.Span : default))
                {
                    listBytes += entry.Name.Length + AttributeList.NameBytes;
                }
            }
        }
    }

    private void Name(Field field) => _writer.WriteInt32((int)field);

    private void BeginFields(ConsumedCapacity? capacity, int others)
    {
        _writer.WriteStartMap(others + (capacity is null ? 0 : 1));
        if (capacity is not null)
        {
            Name(Field.ConsumedCapacity);
            DaxCapacity.Write(_writer, capacity);
        }
    }

    private void EndFields(ResponseWriter response)
    {
        _writer.WriteEndMap();
        Send(_writer, response);
    }

    private void WritePage(TableSchema table, RangePage page)
    {
        _writer.WriteStartArray((int)page.Count);
        foreach (ByteString piece in page.Items)
        {
            for (ReadOnlySpan<byte> rest = piece.Span; !rest.IsEmpty; rest = rest[ItemFormat.ValueLength(rest)..])
            {
                MapView item = new(rest[..ItemFormat.ValueLength(rest)]);
                if (_request.Parts[0].Projection is { } projection)
                {
                    projection.Write(_writer, item);
                    continue;
                }

                _writer.WriteStartArray(2);
                _items.WriteKey(table, item);
                _items.WriteValues(table, item);
                _writer.WriteEndArray();
            }
        }

        _writer.WriteEndArray();
    }

    private void WriteFound(DaxPart[] parts, TableSchema table, GetResponse?[] answers)
    {
        DaxProjection? projection = parts[0].Projection;
        _writer.WriteUtf8(parts[0].Table.Span);
        _writer.WriteStartArray(answers.Count(static one => one?.Found == true) * (projection is null ? 2 : 1));
        foreach (GetResponse? answer in answers)
        {
            if (answer is { Found: true })
            {
                if (projection is null)
                {
                    _items.WriteKey(table, new MapView(answer.Item.Span));
                }

                _items.WriteItem(table, new MapView(answer.Item.Span), projection);
            }
        }

        _writer.WriteEndArray();
    }

    private void WriteUnprocessed(DaxPart[][] tables)
    {
        _writer.WriteStartMap(tables.Length);
        foreach (DaxPart[] parts in tables)
        {
            _writer.WriteUtf8(parts[0].Table.Span);
            _writer.WriteStartArray(parts.Length);
            Array.ForEach(parts, part => _writer.WriteByteString(part.Key.Span));
            _writer.WriteEndArray();
        }

        _writer.WriteEndMap();
    }
}
