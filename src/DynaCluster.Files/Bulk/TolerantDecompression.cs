using DynaCluster.Files.Text;
using ZstdSharp;

namespace DynaCluster.Files.Bulk;

/// <summary>Decompresses a stream, and ends where it is damaged, so that the records before that point can be read.
/// </summary>
internal sealed class TolerantDecompression(Stream stored, bool isGzip) : ReadOnlyStream
{
    private readonly Stream _text =
        isGzip ? new WholeGZipStream(stored) : new DecompressionStream(stored, leaveOpen: false);

    /// <summary>Null unless the stream has ended early.</summary>
    public string? Damage { get; private set; }

    public override int Read(Span<byte> buffer)
    {
        try
        {
            return Damage is null ? _text.Read(buffer) : 0;
        }
        catch (Exception e) when (e is InvalidDataException or ZstdException or EndOfStreamException)
        {
            Damage = $"The object is not valid {(isGzip ? "GZIP" : "ZSTD")}: {e.Message}";
            return 0;
        }
    }

    protected override void Dispose(bool disposing)
    {
        _text.Dispose();
        base.Dispose(disposing);
    }
}
