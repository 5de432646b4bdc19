using System.Buffers;
using System.Formats.Cbor;

namespace DynaCluster.Router.Dax;

/// <summary>
/// Finds where a number of CBOR values end, in bytes that arrive piece by piece. DAX requests have no length, and
/// <see cref="CborReader"/> needs all bytes at once. It looks at each byte once, and allocates nothing.
/// </summary>
internal sealed class CborScanner
{
    /// <summary>Items and expressions travel in byte strings, so requests themselves are flat.</summary>
    private const int DepthMax = 8;
    private const long Indefinite = -1;
    private const byte Break = 0xFF;

    /// <summary>For each open container, the values that it still lacks.</summary>
    private readonly long[] _lacking = new long[DepthMax];
    private int _depth = -1;
    private long _stringBytes;

    /// <summary>The argument of the last value's head, as a signed number if that value is an integer.</summary>
    public long? LastInteger { get; private set; }

    /// <summary>The length of the string that is being passed, or 0.</summary>
    public long PendingBytes => _stringBytes;

    public void Expect(int values) => (_depth, _lacking[0], _stringBytes) = (values > 0 ? 0 : -1, values, 0);

    /// <summary>Moves the reader over the expected values, as far as they have arrived.</summary>
    /// <returns>Whether they are complete.</returns>
    /// <exception cref="CborContentException">The bytes are not CBOR, or nest too deep.</exception>
    public bool Scan(ref SequenceReader<byte> bytes)
    {
        while (true)
        {
            long passed = Math.Min(_stringBytes, bytes.Remaining);
            bytes.Advance(passed);
            _stringBytes -= passed;
            while (_depth >= 0 && _lacking[_depth] == 0)
            {
                _depth--;
            }

            if (_stringBytes > 0 || _depth < 0 || !TryReadHead(ref bytes, out byte first, out long argument))
            {
                return _stringBytes == 0 && _depth < 0;
            }

            Accept(first, argument);
        }
    }

    private static bool TryReadHead(ref SequenceReader<byte> bytes, out byte first, out long argument)
    {
        argument = 0;
        int low = bytes.TryPeek(out first) ? first & 0x1F : 0;
        int length = low switch
        {
            < 24 or 31 => 0,
            < 28 => 1 << (low - 24),
            _ => throw new CborContentException("A value has a reserved length."),
        };
        if (bytes.Remaining <= length)
        {
            return false;
        }

        bytes.Advance(1);
        ulong value = length == 0 ? (ulong)low : 0;
        for (int at = 0; at < length && bytes.TryRead(out byte next); at++)
        {
            value = (value << 8) | next;
        }

        argument = low == 31 ? Indefinite : (long)Math.Min(value, long.MaxValue / 2); // a map's count is doubled
        return true;
    }

    private void Accept(byte first, long argument)
    {
        int major = first >> 5;
        if (first == Break && _lacking[_depth] == Indefinite)
        {
            _depth--;
            return;
        }

        if (argument == Indefinite && major is not (4 or 5))
        {
            throw new CborContentException("Only arrays and maps may have an indefinite length.");
        }

        LastInteger = major switch { 0 => argument, 1 => ~argument, _ => null };
        _lacking[_depth] -= major == 6 || _lacking[_depth] == Indefinite ? 0 : 1; // a tag precedes its value
        if (major is 2 or 3)
        {
            _stringBytes = argument;
        }
        else if (major is 4 or 5)
        {
            _depth = _depth + 1 < DepthMax ? _depth + 1 : throw new CborContentException("Values nest too deep.");
            _lacking[_depth] = major == 5 && argument != Indefinite ? 2 * argument : argument;
        }
    }
}
