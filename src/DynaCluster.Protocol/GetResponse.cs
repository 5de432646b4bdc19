namespace DynaCluster.Protocol;

public sealed partial class GetResponse : IGroupAnswer, IDisposable
{
    private IDisposable? _borrowed;

    /// <summary>Whether the item came from the router's cache, and so uses no capacity. Not serialized.</summary>
    public bool IsCached { get; set; }

    int IGroupAnswer.ValueBytes => Item.Length;

    /// <summary>Notes that the item's memory is borrowed from <paramref name="owner"/> until disposal.</summary>
    public void Borrow(IDisposable owner) => _borrowed = owner;

    /// <summary>Returns the item's memory if it was borrowed. The item must not be accessed afterwards.</summary>
    public void Dispose()
    {
        IDisposable? owner = _borrowed;
        _borrowed = null;
        owner?.Dispose();
    }
}
