namespace DynaCluster.Protocol;

/// <summary>Searches a vector index in one group.</summary>
public sealed partial class VectorSearchRequest : IGroupRequest<VectorSearchResponse>, IReplicaRead
{
    PartitionCall.CallOneofCase IGroupRequest.Call => PartitionCall.CallOneofCase.VectorSearch;

    string IGroupRequest.Name => "vector_search";

    uint IGroupRequest.Group => Target.Group;

    bool IGroupRequest.IsSheddable => true;
}

public sealed partial class VectorSearchResponse : IGroupAnswer
{
    int IGroupAnswer.ValueBytes => Matches.Sum(static match => match.Item.Length);
}
