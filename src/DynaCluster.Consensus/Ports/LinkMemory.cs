using System.Buffers;
using System.Collections.Concurrent;
using Microsoft.AspNetCore.Connections;

namespace DynaCluster.Consensus.Ports;

/// <summary>
/// The node port's pool of read buffers, each large enough for a whole message on a busy link. Kestrel's own blocks are
/// 4 KiB, and each costs a system call and a pass through its pipelines.
/// </summary>
internal sealed class LinkMemory : MemoryPool<byte>
{
    /// <summary>The most bytes in one read from another node.</summary>
    private const int LinkBlockBytes = 64 * 1024;

    /// <summary>Blocks of that size that are kept for the next reads.</summary>
    private const int LinkBlocksKept = 64;

    private readonly ConcurrentQueue<Block> _free = new();

    public override int MaxBufferSize => LinkBlockBytes;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, MaxBufferSize);
        return _free.TryDequeue(out Block? block) ? block : new Block(this);
    }

    protected override void Dispose(bool disposing) => _free.Clear();

    private void Return(Block block)
    {
        if (_free.Count < LinkBlocksKept)
        {
            _free.Enqueue(block);
        }
    }

    internal sealed class Factory : IMemoryPoolFactory<byte>
    {
        public MemoryPool<byte> Create(MemoryPoolOptions? options) => new LinkMemory();
    }

    private sealed class Block(LinkMemory pool) : IMemoryOwner<byte>
    {
        public Memory<byte> Memory { get; } = GC.AllocateUninitializedArray<byte>(LinkBlockBytes, pinned: true);

        public void Dispose() => pool.Return(this);
    }
}
