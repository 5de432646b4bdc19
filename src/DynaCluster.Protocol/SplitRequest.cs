namespace DynaCluster.Protocol;

/// <summary>Splits a group. A repeated request finds a newer range epoch, and so has no effect.</summary>
public sealed partial class SplitRequest : IGroupRequest<SplitResponse>
{
    PartitionCall.CallOneofCase IGroupRequest.Call => PartitionCall.CallOneofCase.Split;

    string IGroupRequest.Name => "split";

    uint IGroupRequest.Group => Split?.Parent ?? 0;

    ulong IGroupRequest.RangeEpoch => Split?.RangeEpoch ?? 0;

    bool IGroupRequest.IsRepeatable => true;
}

public sealed partial class SplitResponse : IGroupAnswer;
