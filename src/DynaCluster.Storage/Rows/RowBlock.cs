using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace DynaCluster.Storage.Rows;

/// <summary>
/// The header of one allocation of native memory, which its name's key and its content follow. The content never
/// changes once the block is in the cache, so a reader needs only a reference, and no lock.
/// </summary>
internal unsafe struct RowBlock
{
    private const int AllocatorBytes = 16;

    /// <summary>The next block of the bucket. The shard's lock guards it, and the two counters below.</summary>
    public RowBlock* Next;

    /// <summary>Reads that have not yet been offset by a pass of the eviction.</summary>
    public byte Uses;

    /// <summary>Writes that have replaced the block since it was last read.</summary>
    public byte UnreadChanges;

    private RowKind _kind;
    private int _references;
    private int _keyLength;
    private int _contentLength;
    private long _owner;

    public ulong Hash { get; private set; }

    /// <summary>The memory that the block takes.</summary>
    public readonly long Bytes => AllocatorBytes + sizeof(RowBlock) + _keyLength + _contentLength;

    public Span<byte> Content => new(KeyStart + _keyLength, _contentLength);

    private byte* KeyStart => (byte*)Unsafe.AsPointer(ref this) + sizeof(RowBlock);

    /// <returns>A block with one reference, whose content the caller fills.</returns>
    public static RowBlock* Create(in RowName name, int contentLength)
    {
        var block = (RowBlock*)NativeMemory.Alloc((nuint)(sizeof(RowBlock) + name.Key.Length + contentLength));
        *block = new RowBlock
        {
            Hash = name.Hash,
            _kind = name.Kind,
            _references = 1,
            _keyLength = name.Key.Length,
            _contentLength = contentLength,
            _owner = name.Owner,
        };
        name.Key.CopyTo(new Span<byte>(block->KeyStart, name.Key.Length));
        return block;
    }

    /// <inheritdoc cref="Create(in RowName, int)"/>
    public static RowBlock* Create(in RowName name, ReadOnlySpan<byte> content)
    {
        RowBlock* block = Create(name, content.Length);
        content.CopyTo(block->Content);
        return block;
    }

    /// <summary>Frees the block with its last reference. Any thread may call this.</summary>
    public static void Release(RowBlock* block)
    {
        if (Interlocked.Decrement(ref block->_references) == 0)
        {
            NativeMemory.Free(block);
        }
    }

    public void AddReference() => Interlocked.Increment(ref _references);

    public bool Has(in RowName name) => Hash == name.Hash && _owner == name.Owner && _kind == name.Kind
        && name.Key.SequenceEqual(new ReadOnlySpan<byte>(KeyStart, _keyLength));
}
