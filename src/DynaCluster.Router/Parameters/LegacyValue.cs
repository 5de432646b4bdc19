using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Router.Json;

namespace DynaCluster.Router.Parameters;

/// <summary>An attribute value of a legacy parameter, in the scratch writer.</summary>
/// <param name="Error">Why DynamoDB would reject the value.</param>
internal readonly record struct LegacyValue(EncodedSlice Slice, ApiError? Error)
{
    public static LegacyValue Read(ref RequestJson json, ItemWriter scratch)
    {
        int start = scratch.Length;
        ApiError? error = ItemJsonReader.ReadValue(ref json.Reader, scratch);
        return new LegacyValue(new EncodedSlice(start, scratch.Length - start), error);
    }

    /// <summary>Valid only until the next write to the scratch writer, so compile immediately.</summary>
    public ReadOnlyMemory<byte> In(ItemWriter scratch) => Slice.MemoryIn(scratch);
}
