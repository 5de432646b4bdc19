namespace DynaCluster.Protocol;

/// <summary>
/// A transaction's writes to the items of one group. Its token makes it safe to retry, except for the prepare step.
/// </summary>
public sealed partial class TransactRequest : IGroupRequest<TransactResponse>
{
    /// <summary>Whether it decides a transaction for which other groups hold locks.</summary>
    public bool IsDecision => Step == TransactStep.Decide && !TryId.IsEmpty;

    PartitionCall.CallOneofCase IGroupRequest.Call => PartitionCall.CallOneofCase.Transact;

    string IGroupRequest.Name => "transact";

    public Target Target => Actions[0].Target;

    IEnumerable<Target> IGroupRequest.OtherTargets => Actions.Skip(1).Select(static action => action.Target);

    uint IGroupRequest.Group => Target.Group;

    /// <summary>A repeated prepare would conflict with its own locks.</summary>
    bool IGroupRequest.IsRepeatable => Step != TransactStep.Prepare;

    /// <summary>An attempt to send this request may have been applied without a response. Not serialized.</summary>
    public bool WasUnanswered { get; private set; }

    void IGroupRequest.NoteUnanswered() => WasUnanswered = true;

    /// <summary>The decision of a two-phase commit is never shed, because other groups hold locks for it.</summary>
    bool IGroupRequest.IsSheddable => Step == TransactStep.Prepare || TryId.IsEmpty;

    bool IGroupRequest.NeedsRoom
        => Step != TransactStep.Look && Actions.Any(static one => one.Kind is WriteKind.Put or WriteKind.Update);

    bool IGroupRequest.DeletesItems
        => Step != TransactStep.Look && Actions.Any(static one => one.Kind == WriteKind.Delete);

    int IGroupRequest.ValueBytes
        => Actions.Sum(static action => action.Item.Length + action.Update.Length + action.Condition.Length);
}

public sealed partial class TransactResponse : IGroupAnswer
{
    int IGroupAnswer.ValueBytes => Actions.Sum(static action => action.Error?.Item.Length ?? 0);
}
