namespace DynaCluster.Protocol;

public sealed partial class GatewayRequest
{
    /// <summary>Whether the call changes no item and no table, so that it can be repeated.</summary>
    public bool IsRead => CallCase is not (CallOneofCase.Write or CallOneofCase.Transact or CallOneofCase.Change);
}
