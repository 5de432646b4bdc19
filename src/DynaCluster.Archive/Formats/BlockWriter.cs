using System.Buffers;
using ZstdSharp;

namespace DynaCluster.Archive.Formats;

/// <summary>Collects records as compressed blocks in a buffer that is reused after <see cref="Clear"/>.</summary>
public sealed class BlockWriter : IDisposable
{
    /// <summary>Decoded blocks of this size stay out of the large object heap.</summary>
    private const int BlockBytes = 64 * 1024;

    private readonly Compressor _compressor = new(Blocks.CompressionLevel);
    private readonly ArrayBufferWriter<byte> _block = new();
    private readonly ArrayBufferWriter<byte> _output = new();

    /// <summary>The uncompressed length of the records since the last <see cref="Clear"/>.</summary>
    public long RecordBytes { get; private set; }

    public void Add(in ArchiveRecord record)
    {
        record.Write(_block);
        RecordBytes += record.Length;
        if (_block.WrittenCount >= BlockBytes)
        {
            Flush();
        }
    }

    /// <summary>Ends the current block.</summary>
    /// <returns>All blocks since the last <see cref="Clear"/>, valid until the next call.</returns>
    public ReadOnlyMemory<byte> Flush()
    {
        if (_block.WrittenCount > 0)
        {
            Blocks.Write(_compressor, _block.WrittenSpan, _output);
            _block.ResetWrittenCount();
        }

        return _output.WrittenMemory;
    }

    public void Clear()
    {
        _output.ResetWrittenCount();
        RecordBytes = 0;
    }

    public void Dispose() => _compressor.Dispose();
}
