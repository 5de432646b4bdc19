using System.Text;
using DynaCluster.Model.Items;

namespace DynaCluster.Model.Tables;

/// <summary>The top-level attributes that a rewind restores. Items are encoded maps, and empty if they do not exist.
/// Immutable.</summary>
/// <param name="keys">The table's key attributes, which are not among the names.</param>
public sealed class RewoundAttributes(IEnumerable<string> names, IEnumerable<string> keys)
{
    private readonly byte[][] _names = [.. names.Select(Encoding.UTF8.GetBytes)];
    private readonly byte[][] _keys = [.. keys.Select(Encoding.UTF8.GetBytes)];

    /// <summary>Whether an attribute has different values, or exists in only one of the items.</summary>
    public static bool Differs(ReadOnlySpan<byte> name, ReadOnlySpan<byte> one, ReadOnlySpan<byte> other)
    {
        bool isInOne = new MapView(one).TryGet(name, out AttributeView first);
        return new MapView(other).TryGet(name, out AttributeView second) != isInOne
            || (isInOne && !first.Encoded.SequenceEqual(second.Encoded));
    }

    /// <summary>Whether any of the attributes differs.</summary>
    public bool Differ(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other)
    {
        foreach (byte[] name in _names)
        {
            if (Differs(name, one, other))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a write alters the attributes. One that creates or deletes the item always does.</summary>
    public bool AreAltered(ReadOnlySpan<byte> before, ReadOnlySpan<byte> after)
        => before.IsEmpty != after.IsEmpty || Differ(before, after);

    /// <summary>Returns an item's keys and these attributes.</summary>
    public ReadOnlyMemory<byte> Extract(ReadOnlySpan<byte> item)
        => item.IsEmpty ? default : Join(item, keepsOthers: false, item);

    /// <summary>Returns an item with these attributes as they are in another version of it.</summary>
    public ReadOnlyMemory<byte> Replace(ReadOnlySpan<byte> item, ReadOnlySpan<byte> source)
        => Join(item, keepsOthers: true, source);

    private static bool Contains(byte[][] names, ReadOnlySpan<byte> name)
    {
        foreach (byte[] one in names)
        {
            if (name.SequenceEqual(one))
            {
                return true;
            }
        }

        return false;
    }

    private byte[] Join(ReadOnlySpan<byte> item, bool keepsOthers, ReadOnlySpan<byte> source)
    {
        using ItemWriter joined = new();
        joined.BeginMap();
        foreach (MapEntry entry in new MapView(item))
        {
            if (keepsOthers ? !Contains(_names, entry.Name) : Contains(_keys, entry.Name))
            {
                joined.Entry(entry);
            }
        }

        foreach (MapEntry entry in new MapView(source))
        {
            if (Contains(_names, entry.Name))
            {
                joined.Entry(entry);
            }
        }

        joined.EndMap();
        return joined.ToArray();
    }
}
