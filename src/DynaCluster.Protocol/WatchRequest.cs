namespace DynaCluster.Protocol;

/// <summary>Asks a group's leader for the tags of its latest changes.</summary>
public sealed partial class WatchRequest : IGroupRequest<WatchResponse>
{
    PartitionCall.CallOneofCase IGroupRequest.Call => PartitionCall.CallOneofCase.Watch;

    string IGroupRequest.Name => "watch";

    bool IGroupRequest.IsRead => true;
}

public sealed partial class WatchResponse : IGroupAnswer;
