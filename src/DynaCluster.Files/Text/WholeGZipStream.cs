using System.IO.Compression;

namespace DynaCluster.Files.Text;

/// <summary>
/// Decompresses all members of a gzip file. <see cref="GZipStream"/> alone stops without an error at any bytes that do
/// not start another member. This stream accepts only zeros there, with which some tools pad their files.
/// </summary>
internal sealed class WholeGZipStream : ReadOnlyStream
{
    private readonly Source _source;
    private readonly GZipStream _text;

    public WholeGZipStream(Stream stored)
    {
        _source = new Source(stored);
        _text = new GZipStream(_source, CompressionMode.Decompress);
    }

    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public override int Read(Span<byte> buffer)
    {
        int count = _text.Read(buffer);
        return count > 0 || buffer.IsEmpty || _source.HasOnlyPaddingLeft()
            ? count
            : throw new InvalidDataException("Its compressed data is followed by other bytes.");
    }

    protected override void Dispose(bool disposing)
    {
        _text.Dispose();
        _source.Dispose();
        base.Dispose(disposing);
    }

    /// <summary>Returns the zeros at the end of each block in a read of their own. The decompressor does not say how
    /// much of its last read it has used, but it stops in such a read if nothing else follows a member.</summary>
    private sealed class Source(Stream stored) : ReadOnlyStream
    {
        private int _zeros;
        private bool _returnedData;

        public bool HasOnlyPaddingLeft()
        {
            Span<byte> block = stackalloc byte[4096];
            while (!_returnedData && Read(block) > 0)
            {
                // Each read sets _returnedData.
            }

            return !_returnedData;
        }

        public override int Read(Span<byte> buffer)
        {
            if (_zeros > 0)
            {
                int zeros = Math.Min(_zeros, buffer.Length);
                buffer[..zeros].Clear();
                (_zeros, _returnedData) = (_zeros - zeros, false);
                return zeros;
            }

            int count = stored.Read(buffer);
            int data = buffer[..count].TrimEnd((byte)0).Length;
            (_zeros, _returnedData) = (data > 0 ? count - data : 0, data > 0);
            return data > 0 ? data : count;
        }

        protected override void Dispose(bool disposing)
        {
            stored.Dispose();
            base.Dispose(disposing);
        }
    }
}
