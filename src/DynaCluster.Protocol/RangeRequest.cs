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

    /// <summary>Set while the node has read only the first piece of the page. Not serialized.</summary>
    public PageRest? Rest { get; set; }

    /// <inheritdoc cref="GetResponse.IsCached"/>
    public bool IsCached { get; set; }

    int IGroupAnswer.ValueBytes => Items.Length;

    /// <summary>Notes that the items' memory is borrowed from <paramref name="owner"/> until disposal.</summary>
    public void Borrow(IDisposable owner) => _borrowed = owner;

    /// <summary>Returns the items' memory if it was borrowed. They must not be accessed afterwards.</summary>
    public void Dispose() => Interlocked.Exchange(ref _borrowed, null)?.Dispose();
}

/// <param name="After">The storage key after which the page continues.</param>
/// <param name="FetchedBytes">The size of the base items that the first piece has fetched.</param>
/// <param name="Version">The version of the rows in the first piece; null if it is unknown.</param>
public sealed record PageRest(byte[] After, long FetchedBytes, (long Owner, long Writes)? Version);
