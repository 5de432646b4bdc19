namespace DynaCluster.Protocol;

/// <summary>A request from the cross-region replicator to a group's leader.</summary>
public sealed partial class ReplicationRequest : IGroupRequest<ReplicationResponse>
{
    PartitionCall.CallOneofCase IGroupRequest.Call => PartitionCall.CallOneofCase.Replication;

    string IGroupRequest.Name => "replication";

    ulong IGroupRequest.RangeEpoch => Batch?.Target?.RangeEpoch ?? RangeEpoch;

    /// <summary>Of two versions of an item the later one wins, however often they come.</summary>
    bool IGroupRequest.IsRepeatable => true;

    bool IGroupRequest.NeedsRoom => Batch?.Changes.Any(static change => !change.Item.IsEmpty) == true;

    int IGroupRequest.ValueBytes => CalculateSize();
}

public sealed partial class ReplicationResponse : IGroupAnswer
{
    int IGroupAnswer.ValueBytes => CalculateSize();
}
