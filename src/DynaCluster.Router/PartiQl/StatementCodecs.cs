using DynaCluster.Model.Items;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Codecs;
using DynaCluster.Router.Messages;
using DynaCluster.Router.Ranges;
using DynaCluster.Router.Requests;
using Google.Protobuf;

namespace DynaCluster.Router.PartiQl;

/// <summary>Codecs for the Query or Scan that a statement runs. The filter is the whole WHERE clause.</summary>
internal static class StatementCodecs
{
    public static readonly ApiCodec<QueryRequest, RangeReadInput, StatementPage, RangeReadDone> Query =
        new(ReadQuery, WritePage);

    /// <summary>For the ranges after the first one of a page.</summary>
    public static readonly ApiCodec<QueryRequest, RangeReadInput, StatementPage, RangeReadDone> NextQuery =
        new(ReadNextQuery, WritePage);

    /// <summary>For a range that an earlier page has begun, and that is not the statement's last one.</summary>
    public static readonly ApiCodec<QueryRequest, RangeReadInput, StatementPage, RangeReadDone> ResumedQuery =
        new(ReadResumedQuery, WritePage);

    public static readonly ApiCodec<ScanRequest, RangeReadInput, StatementPage, RangeReadDone> Scan =
        new(ReadScan, WritePage);

    private static void ReadQuery(QueryRequest request, ItemWriter scratch, ref RangeReadInput input)
    {
        ReadGrpcCodecs.Query.Read(request, scratch, ref input);
        input.IsStatement = true;
    }

    private static void ReadNextQuery(QueryRequest request, ItemWriter scratch, ref RangeReadInput input)
    {
        ReadQuery(request, scratch, ref input);
        input.ContinuesPage = true;
    }

    private static void ReadResumedQuery(QueryRequest request, ItemWriter scratch, ref RangeReadInput input)
    {
        ReadQuery(request, scratch, ref input);
        input.IsFreeIfEmpty = true;
    }

    private static void ReadScan(ScanRequest request, ItemWriter scratch, ref RangeReadInput input)
    {
        ReadGrpcCodecs.Scan.Read(request, scratch, ref input);
        input.IsStatement = true;
    }

    private static void WritePage(StatementPage page, in RangeReadDone done)
    {
        foreach (ByteString piece in done.Page.Items)
        {
            ReadOnlyMemory<byte> rest = piece.Memory;
            while (!rest.IsEmpty)
            {
                int length = ItemFormat.ValueLength(rest.Span);
                page.Items.Add(rest[..length]);
                rest = rest[length..];
            }
        }

        page.Scanned = checked((int)done.Page.Scanned);
        page.LastKey = done.Page.LastKey.IsEmpty ? null : ItemMessageWriter.Map(new MapView(done.Page.LastKey.Span));
        page.Capacity = CapacityMessages.Of(done.Call.Capacity, done.Call.TableName, done.Call.Table, done.Units);
    }
}
