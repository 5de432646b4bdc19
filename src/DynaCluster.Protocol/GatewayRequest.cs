namespace DynaCluster.Protocol;

public sealed partial class GatewayRequest
{
    /// <summary>Whether the call changes nothing.</summary>
    public bool IsRead => CallCase is not (CallOneofCase.Write or CallOneofCase.Transact or CallOneofCase.Change);
}
