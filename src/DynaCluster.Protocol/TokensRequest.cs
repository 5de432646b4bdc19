namespace DynaCluster.Protocol;

/// <summary>Reads or stores the tokens of a table's transactions, for its handover.</summary>
public sealed partial class TokensRequest : IGroupRequest<TokensResponse>
{
    PartitionCall.CallOneofCase IGroupRequest.Call => PartitionCall.CallOneofCase.Tokens;

    string IGroupRequest.Name => "tokens";

    /// <summary>A token that the group has already is not stored again.</summary>
    bool IGroupRequest.IsRepeatable => true;

    bool IGroupRequest.NeedsRoom => Stored.Count > 0;

    int IGroupRequest.ValueBytes => CalculateSize();
}

public sealed partial class TokensResponse : IGroupAnswer
{
    int IGroupAnswer.ValueBytes => CalculateSize();
}
