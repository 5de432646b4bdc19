namespace DynaCluster.Archive.Buckets;

/// <summary>Reads an object in ranges. It keeps the last range, so a small object is fetched only once although it is
/// read twice, for its checksum and for its rows.</summary>
/// <param name="fetch">Returns at least one byte from an offset.</param>
/// <param name="source">Is disposed of with the stream.</param>
internal sealed class RangeStream(long length, Func<long, byte[]> fetch, IDisposable source) : Stream
{
    private byte[] _range = [];
    private long _rangeStart;

    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override bool CanWrite => false;

    public override long Length => length;

    public override long Position { get; set; }

    public override int Read(Span<byte> buffer)
    {
        if (Position >= length)
        {
            return 0;
        }

        if (Position < _rangeStart || Position >= _rangeStart + _range.Length)
        {
            (_range, _rangeStart) = (fetch(Position), Position);
        }

        ReadOnlySpan<byte> rest = _range.AsSpan((int)(Position - _rangeStart));
        int count = Math.Min(rest.Length, buffer.Length);
        rest[..count].CopyTo(buffer);
        Position += count;
        return count;
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override long Seek(long offset, SeekOrigin origin)
        => Position = offset + (origin == SeekOrigin.Begin ? 0 : origin == SeekOrigin.Current ? Position : length);

    public override void Flush()
    {
    }

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        source.Dispose();
        base.Dispose(disposing);
    }
}
