namespace DynaCluster.Protocol;

/// <summary>Lists the shards of a stream in one group.</summary>
public sealed partial class ShardsRequest : IGroupRequest<ShardsResponse>
{
    PartitionCall.CallOneofCase IGroupRequest.Call => PartitionCall.CallOneofCase.Shards;

    string IGroupRequest.Name => "shards";

    /// <summary>The leader serves this read, so that a later request finds every shard that was listed.</summary>
    bool IGroupRequest.IsRead => true;
}

public sealed partial class ShardsResponse : IGroupAnswer;
