namespace DynaCluster.Protocol;

/// <summary>Reads part of a Query or Scan from one group.</summary>
public sealed partial class RangeRequest : IGroupRequest<RangeResponse>, IReplicaRead
{
    PartitionCall.CallOneofCase IGroupRequest.Call => PartitionCall.CallOneofCase.Range;

    string IGroupRequest.Name => "range";

    uint IGroupRequest.Group => Target.Group;

    bool IGroupRequest.IsSheddable => true;
}

public sealed partial class RangeResponse : IGroupAnswer
{
    /// <summary>Set while the node has read only the first piece of the page: the storage key after which it
    /// continues, and the bytes of the base items that it has fetched. Not serialized.</summary>
    public (byte[] After, long FetchedBytes)? Rest { get; set; }

    /// <inheritdoc cref="GetResponse.IsCached"/>
    public bool IsCached { get; set; }

    int IGroupAnswer.ValueBytes => Items.Length;
}
