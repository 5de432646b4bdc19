using DynaCluster.Model.Errors;
using DynaCluster.Protocol;

namespace DynaCluster.Routing.Items;

/// <summary>
/// Writes and reads the items of tables, wherever their owner is. A hash is KeyCodec.Hash of a partition key. If the
/// cluster does not own a table, the error is <see cref="ApiErrors.NotOwner"/>.
/// </summary>
public interface IItemStore
{
    ValueTask<Outcome<WriteResponse>> WriteAsync(ulong hash, WriteRequest request, CancellationToken token);

    ValueTask<Outcome<GetResponse>> GetAsync(ulong hash, GetRequest request, CancellationToken token);

    /// <summary>Reads the part of a range that the group of its lowest hash holds.</summary>
    ValueTask<Outcome<RangePart>> ReadRangeAsync(ulong lowHash, RangeRequest request, CancellationToken token);

    ValueTask<Outcome<TransactResponse>> TransactAsync(
        TransactRequest request, IReadOnlyList<ulong> hashes, CancellationToken token);

    ValueTask<Outcome<IReadOnlyList<GetResponse>>> TransactReadAsync(
        IReadOnlyList<GetRequest> items, IReadOnlyList<ulong> hashes, CancellationToken token);
}

/// <param name="LastHash">The highest hash of the group that was read.</param>
public readonly record struct RangePart(RangeResponse Page, ulong LastHash);
