namespace DynaCluster.Protocol;

/// <summary>Commits or aborts a group's prepared part of a transaction that spans groups.</summary>
public sealed partial class SettleRequest : IGroupRequest<SettleResponse>
{
    PartitionCall.CallOneofCase IGroupRequest.Call => PartitionCall.CallOneofCase.Settle;

    string IGroupRequest.Name => "settle";

    bool IGroupRequest.IsRepeatable => true;

    /// <summary>The writes that were prepared, for the sender's cache (hazard D10). Not serialized.</summary>
    public IEnumerable<WriteRequest> Writes { get; set; } = [];
}

public sealed partial class SettleResponse : IGroupAnswer;
