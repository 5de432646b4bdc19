using System.Buffers;
using DynaCluster.Model;
using DynaCluster.Model.Flows;

namespace DynaCluster.Router.Json;

/// <summary>A request body: contiguous, valid UTF-8 in a pooled array that is reused after the request.</summary>
public sealed class RequestBody
{
    private readonly MemoryShare? _memory;
    private byte[] _buffer = [];
    private BufferShare _share;

    internal RequestBody(MemoryShare memory)
    {
        _memory = memory;
        _share = new BufferShare(memory, Limits.RequestMemoryFactor);
    }

    /// <summary>For tests and other doors: a body that is already there.</summary>
    public RequestBody(byte[] utf8)
    {
        _buffer = utf8;
        Length = utf8.Length;
    }

    public int Length { get; private set; }

    /// <summary>The address that the caller used, with its port; empty where there is none.</summary>
    public string Host { get; internal set; } = "";

    /// <summary>SHA-256 in hex of a signed body that came compressed; else null.</summary>
    internal byte[]? SentHash { get; set; }

    public ReadOnlyMemory<byte> Memory => _buffer.AsMemory(0, Length);

    public ReadOnlySpan<byte> Span => _buffer.AsSpan(0, Length);

    /// <summary>The bytes of the array, unless they are charged already.</summary>
    internal int UnchargedBytes => _share.Taken == 0 ? _buffer.Length : 0;

    /// <summary>Takes memory for objects that are made of the body.</summary>
    /// <inheritdoc cref="MemoryShare.Demand" path="/exception"/>
    internal void Demand(long bytes) => _memory?.Demand(bytes);

    /// <summary>Makes room for a body whose length is known, and for what will be made of it, when its turn
    /// comes.</summary>
    /// <returns>False: there is no memory for it.</returns>
    internal async ValueTask<bool> TryReserveAsync(int length)
    {
        if (length > Limits.UncountedBytesMax && _memory is not null)
        {
            long bytes = (long)length * Limits.RequestMemoryFactor;
            if (!await _memory.TakeInTurnAsync(bytes))
            {
                return false;
            }

            _share.Give(bytes);
        }

        Grow(length);
        return true;
    }

    /// <summary>Returns the memory for bytes that have been reserved, which the caller fills.</summary>
    internal Memory<byte> Extend(int length)
    {
        Memory<byte> added = _buffer.AsMemory(Length, length);
        Length += length;
        return added;
    }

    internal void Append(in ReadOnlySequence<byte> bytes)
    {
        int length = checked((int)bytes.Length);
        if (_buffer.Length < Length + length)
        {
            // Its length was not told: it grows as the bytes arrive.
            int longer = Math.Max(Length + length, Math.Min(_buffer.Length * 2, Limits.RequestBodyBytesMax));
            _share.Resize(longer);
            Grow(longer);
        }

        bytes.CopyTo(_buffer.AsSpan(Length));
        Length += length;
    }

    /// <summary>Empties it; an array above <paramref name="keptBytesMax"/> goes back to the pool.</summary>
    internal void Reset(int keptBytesMax)
    {
        Length = 0;
        Host = "";
        SentHash = null;
        if (_buffer.Length > keptBytesMax)
        {
            ByteArrays.Return(_buffer);
            _buffer = [];
        }

        _share.Reset(_buffer.Length);
    }

    private void Grow(int length)
    {
        if (_buffer.Length >= length)
        {
            return;
        }

        byte[] larger = ByteArrays.Rent(length);
        Span.CopyTo(larger);
        ByteArrays.Return(_buffer);
        _buffer = larger;
    }
}
