using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>The record of deleted access keys, which keeps an import from bringing one back (hazard I17). Every node
/// has a copy of it, so it holds a bounded number of short hashes. They include the user's id, because a new cluster
/// may have had the same --first-key as the lost one whose users it imports.</summary>
public static class DeletedKeys
{
    /// <summary>The deleted access keys that an import recognizes. Each takes eight bytes in the catalog.</summary>
    private const int DeletedKeysMax = 20_000;

    public static bool WasDeleted(this Identities all, string userId, string id)
        => all.DeletedKeys.Contains(HashOf(userId, id));

    internal static void NoteDeleted(this Identities all, string userId, IEnumerable<AccessKeyDefinition> keys)
        => all.NoteDeleted([.. keys.Select(key => HashOf(userId, key.Id))]);

    internal static void NoteDeleted(this Identities all, IReadOnlyCollection<ulong> hashes)
    {
        if (hashes.Count == 0)
        {
            return;
        }

        ulong[] kept = [.. all.DeletedKeys.Union(hashes).TakeLast(DeletedKeysMax)];
        all.DeletedKeys.Clear();
        all.DeletedKeys.Add(kept);
    }

    /// <summary>Someone has added the key again on purpose.</summary>
    internal static void NoteAdded(this Identities all, string userId, string id)
        => all.DeletedKeys.Remove(HashOf(userId, id));

    private static ulong HashOf(string userId, string id)
        => BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes($"{userId}/{id}")));
}
