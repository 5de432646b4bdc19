namespace DynaCluster.Protocol;

/// <summary>A router's report to a coordinator, or a query for capacity, usage, hot keys or patterns.</summary>
public sealed partial class CapacityRequest : IGroupRequest<CapacityResponse>
{
    PartitionCall.CallOneofCase IGroupRequest.Call => PartitionCall.CallOneofCase.Capacity;

    string IGroupRequest.Name => "capacity";

    /// <summary>Reports carry running totals, so repeating one changes nothing.</summary>
    bool IGroupRequest.IsRead => true;

    /// <summary>Whether the receiving node handles the request itself, whichever groups it hosts.</summary>
    public bool IsForNode => RequestCase
        is RequestOneofCase.Flush or RequestOneofCase.HotKeys or RequestOneofCase.HeatMap or RequestOneofCase.Patterns;
}

public sealed partial class CapacityResponse : IGroupAnswer;
