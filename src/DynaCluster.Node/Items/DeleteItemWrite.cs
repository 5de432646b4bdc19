using DynaCluster.Model.Errors;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Items;

/// <summary>DeleteItem.</summary>
internal sealed class DeleteItemWrite(WriteRequest request) : ItemWrite(request)
{
    protected override ApiError? TryMakeImage(
        Evaluation evaluation, ReadOnlyMemory<byte> before, out ReadOnlyMemory<byte> after)
    {
        after = default;
        return null;
    }
}
