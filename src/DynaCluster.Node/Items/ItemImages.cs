namespace DynaCluster.Node.Items;

/// <summary>An item before and after a write.</summary>
/// <param name="Key">Storage key of the base item.</param>
/// <param name="Before">The encoded map; empty if the item did not exist.</param>
/// <param name="After">The encoded map; empty if the item does not exist afterwards.</param>
internal readonly record struct ItemImages(byte[] Key, ReadOnlyMemory<byte> Before, ReadOnlyMemory<byte> After);
