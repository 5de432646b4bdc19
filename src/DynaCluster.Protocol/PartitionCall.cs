namespace DynaCluster.Protocol;

/// <summary>
/// The envelope for a request to another node. The fields call_ and callCase_ are generated for the protobuf oneof.
/// </summary>
public sealed partial class PartitionCall
{
    /// <summary>Null for a ping, or for a request type from a newer version.</summary>
    public IGroupRequest? Request => call_ as IGroupRequest;

    public static PartitionCall Of(IGroupRequest request) => new() { call_ = request, callCase_ = request.Call };
}
