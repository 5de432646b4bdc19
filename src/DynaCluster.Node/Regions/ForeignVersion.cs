using System.Buffers.Binary;
using DynaCluster.Model.Time;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Node.Regions;

/// <summary>A version of an item as another region has sent it.</summary>
/// <param name="Key">The item's storage key in this region.</param>
/// <param name="Item">The encoded item; empty if it is deleted.</param>
internal readonly record struct ForeignVersion(byte[] Key, VersionStamp Stamp, ByteString Item)
{
    public int Bytes => Key.Length + Item.Length;

    /// <summary>Whether the table's owner has deleted the item by TTL.</summary>
    public bool IsExpiry { get; init; }

    /// <summary>Returns all versions of a delivery, in the order in which the owner has written them.</summary>
    public static IReadOnlyList<ForeignVersion> AllOf(ReplicatedBatchRequest request)
        => [.. request.Changes.Select(change => Of(request.Target.Table, change))];

    /// <summary>
    /// Returns the latest version of each key in a delivery. The others have already lost by last-writer-wins.
    /// </summary>
    public static IReadOnlyList<ForeignVersion> LatestOf(ReplicatedBatchRequest request)
    {
        List<ForeignVersion> versions = new(request.Changes.Count);
        var indexByKey = new Dictionary<byte[], int>(request.Changes.Count, ByteKeyComparer.Instance);
        foreach (VersionedItem change in request.Changes)
        {
            ForeignVersion version = Of(request.Target.Table, change);
            byte[] key = version.Key;
            if (indexByKey.TryAdd(key, versions.Count))
            {
                versions.Add(version);
            }
            else if (version.Stamp > versions[indexByKey[key]].Stamp)
            {
                versions[indexByKey[key]] = version;
            }
        }

        return versions;
    }

    private static ForeignVersion Of(uint table, VersionedItem change)
    {
        byte[] key = new byte[sizeof(uint) + change.Key.Length];
        BinaryPrimitives.WriteUInt32BigEndian(key, table);
        change.Key.Span.CopyTo(key.AsSpan(sizeof(uint)));
        return new(key, new VersionStamp(change.Time, change.Region), change.Item) { IsExpiry = change.Expired };
    }
}
