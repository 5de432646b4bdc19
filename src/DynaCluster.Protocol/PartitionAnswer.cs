namespace DynaCluster.Protocol;

/// <summary>
/// The envelope for a response to another node. The fields answer_ and answerCase_ are generated for the protobuf
/// oneof.
/// </summary>
public sealed partial class PartitionAnswer
{
    /// <summary>Null in response to a ping, or to a request type that the other node does not know.</summary>
    public IGroupAnswer? Answer => answer_ as IGroupAnswer;

    /// <summary>Stores the response under the same oneof case as its request.</summary>
    public void Set(IGroupRequest request, IGroupAnswer answer)
        => (answer_, answerCase_) = (answer, (AnswerOneofCase)request.Call);
}
