using System.Buffers;

namespace DynaCluster.Model;

/// <summary>
/// Allocates arrays for requests and responses of any size. Small arrays come from the shared pool. Larger ones (see
/// <see cref="PooledArrayBytesMax"/>) have exactly the requested length and are left to the garbage collector.
/// </summary>
public static class ByteArrays
{
    /// <summary>Larger arrays are not pooled, because a pool keeps as many arrays of each size as were ever in use at
    /// once.</summary>
    private const int PooledArrayBytesMax = 1024 * 1024;

    public static byte[] Rent(int length) => length <= PooledArrayBytesMax
        ? ArrayPool<byte>.Shared.Rent(length)
        : GC.AllocateUninitializedArray<byte>(length);

    /// <param name="array">Of <see cref="Rent"/>; nobody uses it any more.</param>
    public static void Return(byte[] array)
    {
        if (array.Length is > 0 and <= PooledArrayBytesMax)
        {
            ArrayPool<byte>.Shared.Return(array);
        }
    }
}
