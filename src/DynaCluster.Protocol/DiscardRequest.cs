namespace DynaCluster.Protocol;

/// <summary>Gives up the changes that a group keeps for one consumer. A repetition gives up later ones too.</summary>
public sealed partial class DiscardRequest : IGroupRequest<DiscardResponse>
{
    PartitionCall.CallOneofCase IGroupRequest.Call => PartitionCall.CallOneofCase.Discard;

    string IGroupRequest.Name => "discard";

    bool IGroupRequest.IsRepeatable => true;
}

public sealed partial class DiscardResponse : IGroupAnswer;
