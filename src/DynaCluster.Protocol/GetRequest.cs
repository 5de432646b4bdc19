namespace DynaCluster.Protocol;

/// <summary>A read of one item.</summary>
public sealed partial class GetRequest : IGroupRequest<GetResponse>, IReplicaRead
{
    PartitionCall.CallOneofCase IGroupRequest.Call => PartitionCall.CallOneofCase.Get;

    string IGroupRequest.Name => "get";

    uint IGroupRequest.Group => Target.Group;

    bool IGroupRequest.IsSheddable => true;
}
