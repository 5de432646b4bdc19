using Google.Protobuf;

namespace DynaCluster.Protocol;

/// <summary>
/// A request to a partition group. The code that forwards it (routing, links between nodes, the node's service) uses
/// only this interface, which each message implements. To add a request type, see docs/internals/adding.md.
/// </summary>
public interface IGroupRequest : IMessage
{
    /// <summary>Its place in the exchange between nodes; the answer has the same.</summary>
    PartitionCall.CallOneofCase Call { get; }

    /// <summary>In metrics.</summary>
    string Name { get; }

    /// <summary>What it was made for, where it has to do with a range of keys.</summary>
    Target? Target => null;

    /// <summary>The same of what it has to do with further tables.</summary>
    IEnumerable<Target> OtherTargets => [];

    uint Group { get; }

    /// <summary>The epoch of the group's range for which the request was made; 0 if any range will do. If all groups
    /// of one map respond under their epochs, the responses cover the ring.</summary>
    ulong RangeEpoch => Target?.RangeEpoch ?? 0;

    /// <summary>Changes nothing.</summary>
    bool IsRead => false;

    /// <summary>Does nothing more when it is done twice: it may be asked again whatever became of it.</summary>
    bool IsRepeatable => IsRead;

    /// <summary>Called when the request was sent and got no response. A repeatable request is then retried as if it
    /// had not been applied, so the error of a later attempt says nothing about this one.</summary>
    void NoteUnanswered()
    {
    }

    /// <summary>A client's read or write, which an overloaded node may throttle. Nothing else waits for it.</summary>
    bool IsSheddable => false;

    /// <summary>Stores something: refused while a disk of the group is nearly full.</summary>
    bool NeedsRoom => false;

    /// <summary>Bytes of values that count in the memory for requests; 0: it is always small.</summary>
    int ValueBytes => 0;

    /// <summary>The answer that says why there is none.</summary>
    IGroupAnswer Refused(RequestError error);
}

/// <summary>A request to a partition group, with its response type.</summary>
/// <typeparam name="TAnswer">The response message.</typeparam>
public interface IGroupRequest<TAnswer> : IGroupRequest
    where TAnswer : class, IGroupAnswer, new()
{
    IGroupAnswer IGroupRequest.Refused(RequestError error) => new TAnswer { Error = error };
}

/// <summary>A read that any replica may serve, unless it is strongly consistent.</summary>
public interface IReplicaRead : IGroupRequest
{
    bool IGroupRequest.IsRead => true;

    bool Consistent => false;

    /// <summary>What a replica must have applied to answer.</summary>
    long LeastIndex { get; set; }
}

/// <summary>A response from a partition group.</summary>
public interface IGroupAnswer : IMessage
{
    /// <summary>Null: it was done. Whoever changes the error sets it again.</summary>
    RequestError? Error { get; set; }

    /// <inheritdoc cref="IGroupRequest.ValueBytes"/>
    int ValueBytes => 0;
}
