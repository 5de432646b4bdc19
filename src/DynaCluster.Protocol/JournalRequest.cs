namespace DynaCluster.Protocol;

/// <summary>Marks, reads or confirms a group's journal. Every action is harmless to repeat.</summary>
public sealed partial class JournalRequest : IGroupRequest<JournalResponse>
{
    PartitionCall.CallOneofCase IGroupRequest.Call => PartitionCall.CallOneofCase.Journal;

    string IGroupRequest.Name => "journal";

    bool IGroupRequest.IsRead => Mark is null && Confirm is null;

    bool IGroupRequest.IsRepeatable => true;

    /// <summary>Requests a group's journal state, with only the recordings that its next journal file needs.</summary>
    public static JournalRequest StatusOf(uint group, ulong rangeEpoch = 0)
        => new() { Group = group, RangeEpoch = rangeEpoch, IsBrief = true };
}

public sealed partial class JournalResponse : IGroupAnswer
{
    int IGroupAnswer.ValueBytes => CalculateSize();
}
