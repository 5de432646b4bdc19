using DynaCluster.Expressions;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Storage.Partitions;
using Google.Protobuf;

namespace DynaCluster.Node.Items;

/// <summary>GetItem from the applied state.</summary>
internal static class ItemRead
{
    public static GetResponse Read(PartitionState state, TableSchema? table, GetRequest request)
    {
        if (state.Rows.Read(request.Key.Span) is not { } stored)
        {
            return new GetResponse();
        }

        ReadOnlyMemory<byte> item = ItemHeader.ItemOf(stored.Memory);
        if (item.IsEmpty)
        {
            stored.Dispose();
            return new GetResponse();
        }

        int size = ItemHeader.Read(stored.Memory.Span).Size;
        int billed = BilledSize.OfRead(table, new MapView(item.Span), size);
        var response = new GetResponse { Found = true, Size = (uint)billed, UnbilledBytes = size - billed };
        if (request.Projection.IsEmpty)
        {
            response.Item = UnsafeByteOperations.UnsafeWrap(item);
            response.Borrow(stored);
        }
        else
        {
            response.Item = UnsafeByteOperations.UnsafeWrap(Projected(request.Projection.Span, item.Span));
            stored.Dispose();
        }

        return response;
    }

    private static byte[] Projected(ReadOnlySpan<byte> plan, ReadOnlySpan<byte> item)
    {
        using var writer = new ItemWriter(item.Length);
        ProjectionEvaluator.Project(plan, new MapView(item), writer);
        return writer.ToArray();
    }
}
