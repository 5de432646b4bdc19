namespace DynaCluster.Protocol;

/// <summary>Reads several items of one group atomically. Only the leader can serve it.</summary>
public sealed partial class TransactReadRequest : IGroupRequest<TransactReadResponse>
{
    PartitionCall.CallOneofCase IGroupRequest.Call => PartitionCall.CallOneofCase.TransactRead;

    string IGroupRequest.Name => "transact_read";

    public Target Target => Items[0].Target;

    IEnumerable<Target> IGroupRequest.OtherTargets => Items.Skip(1).Select(static item => item.Target);

    uint IGroupRequest.Group => Target.Group;

    bool IGroupRequest.IsRead => true;

    /// <summary>Only the first round can be shed, because later rounds may delay writes to the items.</summary>
    bool IGroupRequest.IsSheddable => Seen == 0 && Hold == 0;
}

public sealed partial class TransactReadResponse : IGroupAnswer
{
    int IGroupAnswer.ValueBytes => Items.Sum(static item => item.Item.Length);
}
