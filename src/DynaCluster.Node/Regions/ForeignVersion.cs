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

    /// <summary>
    /// Returns the latest version of each key in a delivery. The others have already lost by last-writer-wins.
    /// </summary>
    public static IReadOnlyList<ForeignVersion> LatestOf(ReplicatedBatchRequest request)
    {
        List<ForeignVersion> versions = new(request.Changes.Count);
        var indexByKey = new Dictionary<byte[], int>(request.Changes.Count, ByteKeyComparer.Instance);
        foreach (VersionedItem change in request.Changes)
        {
            byte[] key = new byte[sizeof(uint) + change.Key.Length];
            BinaryPrimitives.WriteUInt32BigEndian(key, request.Target.Table);
            change.Key.Span.CopyTo(key.AsSpan(sizeof(uint)));
            var version = new ForeignVersion(key, new VersionStamp(change.Time, change.Region), change.Item);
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
}
