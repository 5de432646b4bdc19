using DynaCluster.Model.Items;

namespace DynaCluster.Router.Parameters;

/// <summary>
/// The location of an encoded map in the request's scratch writer. The default value means the map is absent.
/// </summary>
internal readonly record struct EncodedSlice(int Start, int Length)
{
    public bool Exists => Length > 0;

    public ReadOnlySpan<byte> In(ItemWriter scratch) => scratch.Written.Slice(Start, Length);

    public MapView MapIn(ItemWriter scratch) => new(In(scratch));

    public ReadOnlyMemory<byte> MemoryIn(ItemWriter scratch) => scratch.WrittenMemory.Slice(Start, Length);
}
