using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;

namespace DynaCluster.Router.Json;

/// <summary>
/// A response body in one growing pooled array, written through <see cref="Json"/> or as raw bytes through the
/// IBufferWriter side (flush Json before changing sides). Used again after <see cref="Reset"/>; not thread-safe.
/// </summary>
public sealed class ResponseWriter : IBufferWriter<byte>, IDisposable
{
    private const int InitialBytes = 4096;

    private static readonly JsonWriterOptions s_writerOptions = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        SkipValidation = true,
        MaxDepth = 1000,
    };

    private byte[] _buffer = ByteArrays.Rent(InitialBytes);
    private int _length;
    private BufferShare _share;

    public ResponseWriter() => Json = new Utf8JsonWriter(this, s_writerOptions);

    internal ResponseWriter(MemoryShare memory)
        : this() => _share = new BufferShare(memory, factor: 1);

    /// <summary>False: nothing was changed, so writing throws <see cref="ApiErrors.LargeBodies"/> while requests hold
    /// all the memory that they may. True: something may have been, or the memory is there, and the answer finds room.
    /// </summary>
    internal bool MustAnswer { get; set; }

    /// <summary>The service answers with nothing at all, not with <c>{}</c>: SDKs that expect nothing do not read it,
    /// and would miss its checksum.</summary>
    internal bool HasNoBody { get; set; }

    internal long ChargedBytes => _share.Taken;

    /// <summary>Bytes of the array.</summary>
    internal int Capacity => _buffer.Length;

    /// <summary>Escapes no more than JSON asks for.</summary>
    public Utf8JsonWriter Json { get; }

    /// <summary>What was written, Json flushed.</summary>
    public ReadOnlyMemory<byte> Written
    {
        get
        {
            Json.Flush();
            return _buffer.AsMemory(0, _length);
        }
    }

    /// <summary>Bytes written, without those that Json still has.</summary>
    public int Length => _length;

    public void Advance(int count) => _length += count;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Reserve(sizeHint);
        return _buffer.AsMemory(_length);
    }

    public Span<byte> GetSpan(int sizeHint = 0)
    {
        Reserve(sizeHint);
        return _buffer.AsSpan(_length);
    }

    /// <summary>Drops what was written.</summary>
    public void Reset()
    {
        Json.Reset();
        _length = 0;
        HasNoBody = false;
    }

    public void Dispose()
    {
        Json.Dispose();
        byte[] buffer = _buffer;
        _buffer = [];
        ByteArrays.Return(buffer);
        _share.Reset(0);
    }

    /// <summary>Drops what was written; an array above <paramref name="keptBytesMax"/> goes back to the pool.</summary>
    internal void Reset(int keptBytesMax)
    {
        Reset();
        if (_buffer.Length > keptBytesMax)
        {
            ByteArrays.Return(_buffer);
            _buffer = ByteArrays.Rent(InitialBytes);
        }

        _share.Reset(_buffer.Length);
    }

    /// <summary>For an answer of about this length, which somebody took of the memory for requests: it is the writer's
    /// from here on.</summary>
    internal void Give(long bytes) => _share.Give(bytes);

    private void Reserve(int more)
    {
        more = Math.Max(more, 1);
        if (_buffer.Length - _length >= more)
        {
            return;
        }

        int length = Math.Max(checked(_length + more), _buffer.Length * 2);
        if (length > Limits.KeptBufferBytesMax)
        {
            length = (int)Math.Max(length, _share.Given);
        }

        _share.Resize(length, MustAnswer);
        byte[] larger = ByteArrays.Rent(length);
        _buffer.AsSpan(0, _length).CopyTo(larger);
        ByteArrays.Return(_buffer);
        _buffer = larger;
    }
}
