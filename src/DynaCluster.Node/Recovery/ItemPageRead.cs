using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using Google.Protobuf;

namespace DynaCluster.Node.Recovery;

/// <summary>Reads a page of stored items for a backup. No snapshot is kept between pages, because the journal corrects
/// whatever changes meanwhile.</summary>
internal static class ItemPageRead
{
    public static ItemPageResponse Read(PartitionState state, ItemPageRequest request)
    {
        ReadOnlySpan<byte> table = KeyCodec.HashEdge(request.Table, 0).AsSpan(0, sizeof(uint));
        (IStorageCursor opened, long applied) = state.OpenCursorWithIndex(new StateRange(
            ColumnFamily.Items, [.. table, .. request.AfterKey.Span, 0], KeyCodec.TableEnd(request.Table))
        {
            Use = new CursorUse(2 * Limits.ArchivePageBytes, IsScan: true),
        });
        using IStorageCursor cursor = opened;
        if (state.IsDropped(request.Table))
        {
            return new ItemPageResponse { Error = RequestErrors.Refused(ApiErrors.ResourceMissing()) };
        }

        ItemPageResponse response = new() { AppliedIndex = applied };
        for (int bytes = 0; bytes < Limits.ArchivePageBytes && cursor.MoveNext();)
        {
            response.Keys.Add(ByteString.CopyFrom(cursor.Key[sizeof(uint)..]));
            response.Items.Add(ByteString.CopyFrom(ItemHeader.ItemOf(cursor.Value)));
            bytes += cursor.Key.Length + cursor.Value.Length;
        }

        return response;
    }
}
