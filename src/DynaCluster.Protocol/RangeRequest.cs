namespace DynaCluster.Protocol;

/// <summary>Reads part of a Query or Scan from one group.</summary>
public sealed partial class RangeRequest : IGroupRequest<RangeResponse>, IReplicaRead
{
    PartitionCall.CallOneofCase IGroupRequest.Call => PartitionCall.CallOneofCase.Range;

    string IGroupRequest.Name => "range";

    uint IGroupRequest.Group => Target.Group;

    bool IGroupRequest.IsSheddable => true;
}

public sealed partial class RangeResponse : IGroupAnswer, IDisposable
{
    private IDisposable? _borrowed;

    /// <summary>Set while the node has read only the first piece of the page: the storage key after which it
    /// continues, and the bytes of the base items that it has fetched. Not serialized.</summary>
    public (byte[] After, long FetchedBytes)? Rest { get; set; }

    /// <inheritdoc cref="GetResponse.IsCached"/>
    public bool IsCached { get; set; }

    int IGroupAnswer.ValueBytes => Items.Length;

    /// <summary>Notes that the items' memory is borrowed from <paramref name="owner"/> until disposal.</summary>
    public void Borrow(IDisposable owner) => _borrowed = owner;

    /// <summary>Returns the items' memory if it was borrowed. They must not be accessed afterwards.</summary>
    public void Dispose() => Interlocked.Exchange(ref _borrowed, null)?.Dispose();
}
