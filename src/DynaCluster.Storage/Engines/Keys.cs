namespace DynaCluster.Storage.Engines;

/// <summary>The order of plaintext keys.</summary>
internal static class Keys
{
    public static bool IsBelow(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other) => one.SequenceCompareTo(other) < 0;

    public static byte[] Min(byte[] one, byte[] other) => IsBelow(one, other) ? one : other;

    public static byte[] Max(byte[] one, byte[] other) => IsBelow(one, other) ? other : one;

    /// <summary>The smallest key above a key.</summary>
    public static byte[] After(ReadOnlySpan<byte> key) => [.. key, 0];
}
