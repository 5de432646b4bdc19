using System.Buffers;

namespace DynaCluster.Storage.Engines.Gaps;

/// <summary>The plaintext keys that one batch puts into one column family.</summary>
internal sealed class PutKeys
{
    private const int KeptBytesMax = 256 * 1024;

    private readonly List<int> _ends = [];
    private ArrayBufferWriter<byte> _bytes = new();

    public bool IsEmpty => _ends.Count == 0;

    public void Add(ReadOnlySpan<byte> key)
    {
        _bytes.Write(key);
        _ends.Add(_bytes.WrittenCount);
    }

    public void Clear()
    {
        _ends.Clear();
        _bytes.ResetWrittenCount();
        _bytes = _bytes.Capacity > KeptBytesMax ? new() : _bytes;
    }

    public void Divide(GapList gaps)
    {
        for (int at = 0, start = 0; at < _ends.Count && gaps.Count > 0; start = _ends[at++])
        {
            gaps.Divide(_bytes.WrittenSpan[start.._ends[at]]);
        }
    }
}
