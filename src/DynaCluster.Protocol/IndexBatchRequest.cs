namespace DynaCluster.Protocol;

/// <summary>Delivers a batch of global secondary index entries to their destination group.</summary>
public sealed partial class IndexBatchRequest : IGroupRequest<IndexBatchResponse>
{
    PartitionCall.CallOneofCase IGroupRequest.Call => PartitionCall.CallOneofCase.IndexBatch;

    string IGroupRequest.Name => "index";

    /// <summary>A batch is applied once, however often it is sent.</summary>
    bool IGroupRequest.IsRepeatable => true;

    int IGroupRequest.ValueBytes => CalculateSize();
}

public sealed partial class IndexBatchResponse : IGroupAnswer;
