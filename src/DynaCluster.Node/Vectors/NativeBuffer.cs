using System.Runtime.InteropServices;

namespace DynaCluster.Node.Vectors;

/// <summary>Native memory that grows within a node's <see cref="VectorMemory"/>. Not thread-safe.</summary>
internal sealed unsafe class NativeBuffer(VectorMemory memory) : SafeHandle(0, ownsHandle: true)
{
    private const int BytesMax = 1 << 30;

    public int Length { get; private set; }

    public override bool IsInvalid => handle == 0;

    /// <summary>Valid until the buffer grows or is disposed of. New bytes are undefined.</summary>
    public Span<T> As<T>()
        where T : unmanaged
        => new((void*)handle, Length / sizeof(T));

    /// <param name="wanted">The size to grow to if the buffer is smaller than needed.</param>
    public bool TryGrow(long needed, long wanted, bool isBuilding)
    {
        if (needed <= Length)
        {
            return true;
        }

        if (wanted > BytesMax || !memory.TryTake(wanted - Length, isBuilding))
        {
            return false;
        }

        SetHandle((nint)NativeMemory.Realloc((void*)handle, (nuint)wanted));
        Length = (int)wanted;
        return true;
    }

    protected override bool ReleaseHandle()
    {
        NativeMemory.Free((void*)handle);
        return true;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing && Length > 0)
        {
            memory.Return(Length);
            Length = 0;
        }

        base.Dispose(disposing);
    }
}
