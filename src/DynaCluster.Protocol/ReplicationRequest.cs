namespace DynaCluster.Protocol;

/// <summary>A request from the cross-region replicator to a group's leader.</summary>
public sealed partial class ReplicationRequest : IGroupRequest<ReplicationResponse>
{
    PartitionCall.CallOneofCase IGroupRequest.Call => PartitionCall.CallOneofCase.Replication;

    string IGroupRequest.Name => "replication";

    ulong IGroupRequest.RangeEpoch => Batch?.Target?.RangeEpoch ?? RangeEpoch;

    /// <summary>Last-writer-wins gives the same result however often a version is delivered.</summary>
    bool IGroupRequest.IsRepeatable => true;

    bool IGroupRequest.NeedsRoom => Batch?.Changes.Any(static change => !change.Item.IsEmpty) == true;

    bool IGroupRequest.DeletesItems => Batch?.Changes.Any(static change => change.Item.IsEmpty) == true;

    int IGroupRequest.ValueBytes => CalculateSize();
}

public sealed partial class ReplicationResponse : IGroupAnswer
{
    int IGroupAnswer.ValueBytes => CalculateSize();
}
