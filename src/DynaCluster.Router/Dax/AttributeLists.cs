using DynaCluster.Model;
using DynaCluster.Model.Errors;

namespace DynaCluster.Router.Dax;

/// <summary>The attribute lists that were used last. Thread-safe.</summary>
internal sealed class AttributeLists
{
    private readonly Lock _lock = new();
    private readonly Dictionary<long, LinkedListNode<AttributeList>> _byId = [];
    private readonly LinkedList<AttributeList> _byAge = new();
    private long _bytes;

    public AttributeList? Find(long id)
    {
        lock (_lock)
        {
            if (!_byId.TryGetValue(id, out LinkedListNode<AttributeList>? node))
            {
                return id == AttributeList.Empty.Id ? AttributeList.Empty : null;
            }

            _byAge.Remove(node);
            _byAge.AddLast(node);
            return node.Value;
        }
    }

    /// <summary>Finds or adds the list with these names.</summary>
    /// <exception cref="ApiException">Other names have the same id.</exception>
    public AttributeList Remember(ReadOnlySpan<byte> encoded)
    {
        AttributeList list = Find(AttributeList.IdOf(encoded)) ?? Add(new AttributeList(encoded.ToArray()));
        return encoded.SequenceEqual(list.Encoded) ? list : throw new ApiException(ApiErrors.DaxListCollides);
    }

    private AttributeList Add(AttributeList list)
    {
        lock (_lock)
        {
            if (_byId.TryGetValue(list.Id, out LinkedListNode<AttributeList>? known))
            {
                return known.Value;
            }

            _byId[list.Id] = _byAge.AddLast(list);
            for (_bytes += list.Bytes; _bytes > Limits.DaxListBytesMax && _byAge.First is { Value: var oldest };)
            {
                _byAge.RemoveFirst();
                _byId.Remove(oldest.Id);
                _bytes -= oldest.Bytes;
            }

            return list;
        }
    }
}
