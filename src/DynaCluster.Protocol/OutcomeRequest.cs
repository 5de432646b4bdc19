namespace DynaCluster.Protocol;

/// <summary>
/// Requests a transaction's outcome from its coordinator group, and aborts it if it is still undecided.
/// </summary>
public sealed partial class OutcomeRequest : IGroupRequest<OutcomeResponse>
{
    PartitionCall.CallOneofCase IGroupRequest.Call => PartitionCall.CallOneofCase.Outcome;

    string IGroupRequest.Name => "outcome";

    bool IGroupRequest.IsRepeatable => true;

    /// <summary>Other groups hold locks until they learn an outcome, so only a registration may be shed.</summary>
    bool IGroupRequest.IsSheddable => HasRegisters;
}

public sealed partial class OutcomeResponse : IGroupAnswer;
