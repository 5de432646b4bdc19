using Google.Protobuf;

namespace DynaCluster.Protocol;

/// <summary>
/// A request to a partition group. The code that forwards it (routing, links between nodes, the node's service) uses
/// only this interface, which each message implements. To add a request type, see docs/internals/adding.md.
/// </summary>
public interface IGroupRequest : IMessage
{
    /// <summary>The request's case in the envelope between nodes. The response uses the same case.</summary>
    PartitionCall.CallOneofCase Call { get; }

    /// <summary>The request's name in metrics.</summary>
    string Name { get; }

    /// <summary>The target that the request was built for, if it concerns a key range.</summary>
    Target? Target => null;

    /// <summary>The request's further targets, if it concerns several tables.</summary>
    IEnumerable<Target> OtherTargets => [];

    uint Group { get; }

    /// <summary>The epoch of the group's range for which the request was made; 0 if any range will do. If all groups
    /// of one map respond under their epochs, the responses cover the ring.</summary>
    ulong RangeEpoch => Target?.RangeEpoch ?? 0;

    /// <summary>Whether the request changes nothing.</summary>
    bool IsRead => false;

    /// <summary>Whether the request is idempotent, so that it can be retried whatever its outcome.</summary>
    bool IsRepeatable => IsRead;

    /// <summary>Called when the request was sent and got no response. A repeatable request is then retried as if it
    /// had not been applied, so the error of a later attempt says nothing about this one.</summary>
    void NoteUnanswered()
    {
    }

    /// <summary>A client's read or write, which an overloaded node may throttle. Nothing else waits for it.</summary>
    bool IsSheddable => false;

    /// <summary>Whether the request adds data, and so is rejected unless a quorum has free disk space.</summary>
    bool NeedsRoom => false;

    /// <summary>Whether the request deletes items. That frees no space while the change log keeps them.</summary>
    bool DeletesItems => false;

    /// <summary>The value bytes charged to the request memory budget; 0 if the message is always small.</summary>
    int ValueBytes => 0;

    /// <summary>Creates a response that carries only the error.</summary>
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

    /// <summary>The log index whose effects the response must show.</summary>
    long LeastIndex { get; set; }

    /// <summary>The term of that entry, or 0. With it, a follower need not wait for entries that change other keys.
    /// Reads that always wait do not carry it.</summary>
    long LeastTerm
    {
        get => 0;
        set { }
    }
}

/// <summary>A response from a partition group.</summary>
public interface IGroupAnswer : IMessage
{
    /// <summary>Null on success. After modifying the error, assign it to this property again.</summary>
    RequestError? Error { get; set; }

    /// <inheritdoc cref="IGroupRequest.ValueBytes"/>
    int ValueBytes => 0;
}
