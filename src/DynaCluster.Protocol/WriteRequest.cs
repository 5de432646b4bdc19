namespace DynaCluster.Protocol;

/// <summary>
/// A write of one item. If the response is lost, the outcome is unknown and the write is not retried.
/// </summary>
public sealed partial class WriteRequest : IGroupRequest<WriteResponse>
{
    PartitionCall.CallOneofCase IGroupRequest.Call => PartitionCall.CallOneofCase.Write;

    string IGroupRequest.Name => "write";

    uint IGroupRequest.Group => Target.Group;

    bool IGroupRequest.IsSheddable => true;

    bool IGroupRequest.NeedsRoom => Kind != WriteKind.Delete;

    bool IGroupRequest.DeletesItems => Kind == WriteKind.Delete;

    int IGroupRequest.ValueBytes => Item.Length + Update.Length + Condition.Length;
}

public sealed partial class WriteResponse : IGroupAnswer
{
    int IGroupAnswer.ValueBytes => Attributes.Length + (Error?.Item.Length ?? 0);
}
