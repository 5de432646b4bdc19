using DynaCluster.Archive.Formats;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Files;

namespace DynaCluster.Archive.Reading;

/// <summary>
/// An external sort that reduces changes to one record for each key. Memory is bounded by the size of a run, plus one
/// block for each run that was spilled to the scratch file.
/// </summary>
/// <param name="combine">Reduces an earlier and a later record of one key. It must be associative.</param>
internal sealed class ChangeSorter(SortSpace space, Func<ArchiveRecord, ArchiveRecord, ArchiveRecord> combine)
    : IDisposable
{
    /// <summary>What a record takes in memory in addition to its bytes.</summary>
    private const int RecordOverheadBytes = 160;

    private const int ParkedBytesMax = 32 * 1024;

    private const string ScratchName = "(temporary sort file)";

    private static readonly Comparer<ReadOnlyMemory<byte>> s_keys
        = Comparer<ReadOnlyMemory<byte>>.Create(static (x, y) => x.Span.SequenceCompareTo(y.Span));

    private static readonly Comparer<(ReadOnlyMemory<byte> Key, int Run)> s_heads
        = Comparer<(ReadOnlyMemory<byte> Key, int Run)>.Create(
            static (x, y) => s_keys.Compare(x.Key, y.Key) is not 0 and var order ? order : x.Run - y.Run);

    private readonly List<ArchiveRecord> _run = [];
    private readonly List<(long Start, long End)> _spilled = [];
    private readonly GcmCipher? _cipher = space.IsEncrypted ? new GcmCipher(GcmCipher.NewKey()) : null;
    private Stream? _scratch;
    private long _bytes;

    /// <summary>Adds the next change in log order. The sorter keeps the record's memory.</summary>
    public void Add(in ArchiveRecord change)
    {
        _run.Add(change);
        _bytes += change.Length + RecordOverheadBytes;
        if (_bytes >= space.RunBytes)
        {
            Spill();
        }
    }

    /// <summary>Frees the memory of a sorter that is read much later.</summary>
    public void Park()
    {
        if (_bytes > ParkedBytesMax)
        {
            Spill();
        }

        _run.TrimExcess();
    }

    /// <summary>Returns one record for each key, in key order.</summary>
    public IEnumerable<ArchiveRecord> Read() => Combine(Merge([.. _spilled.Select(ReadRun), SortRun()]));

    public void Dispose() => _scratch?.Dispose();

    /// <summary>Records with equal keys come in the order of their runs.</summary>
    private static IEnumerable<ArchiveRecord> Merge(IEnumerable<ArchiveRecord>[] runs)
    {
        IEnumerator<ArchiveRecord>[] readers = [.. runs.Select(static run => run.GetEnumerator())];
        try
        {
            PriorityQueue<int, (ReadOnlyMemory<byte> Key, int Run)> heads = new(
                Enumerable.Range(0, runs.Length).Where(run => readers[run].MoveNext())
                    .Select(run => (run, (readers[run].Current.Key, run))),
                s_heads);
            while (heads.TryDequeue(out int run, out _))
            {
                yield return readers[run].Current;
                if (readers[run].MoveNext())
                {
                    heads.Enqueue(run, (readers[run].Current.Key, run));
                }
            }
        }
        finally
        {
            Array.ForEach(readers, static reader => reader.Dispose());
        }
    }

    /// <summary>The sort is stable, so the changes of a key stay in log order.</summary>
    private IEnumerable<ArchiveRecord> SortRun() => Combine(_run.OrderBy(static change => change.Key, s_keys));

    private IEnumerable<ArchiveRecord> Combine(IEnumerable<ArchiveRecord> sorted)
    {
        ArchiveRecord? current = null;
        foreach (ArchiveRecord next in sorted)
        {
            if (current is { } earlier && earlier.Key.Span.SequenceEqual(next.Key.Span))
            {
                current = combine(earlier, next);
                continue;
            }

            if (current is { } finished)
            {
                yield return finished;
            }

            current = next;
        }

        if (current is { } last)
        {
            yield return last;
        }
    }

    private void Spill()
    {
        if (space.Disk.IsLow)
        {
            throw new IOException("The data disk is too low on space to sort the journal. Free some space.");
        }

        using BlockWriter blocks = new();
        foreach (ArchiveRecord change in SortRun())
        {
            blocks.Add(change);
        }

        _scratch ??= space.OpenScratch();
        long start = _scratch.Position;
        for (ReadOnlySpan<byte> rest = blocks.Flush().Span; !rest.IsEmpty;)
        {
            ReadOnlySpan<byte> block = rest[..Blocks.LengthOf(rest, ScratchName)];
            ReadOnlySpan<byte> stored = _cipher is null ? block : _cipher.Encrypt(block, []);
            _scratch.Write(BitConverter.GetBytes(stored.Length));
            _scratch.Write(stored);
            rest = rest[block.Length..];
        }

        _spilled.Add((start, _scratch.Position));
        _run.Clear();
        _bytes = 0;
    }

    private IEnumerable<ArchiveRecord> ReadRun((long Start, long End) run)
    {
        for (long at = run.Start; at < run.End;)
        {
            byte[] stored = ReadScratch(at + sizeof(int), BitConverter.ToInt32(ReadScratch(at, sizeof(int))));
            at += sizeof(int) + stored.Length;
            byte[] block = _cipher is null
                ? stored
                : _cipher.Decrypt(stored, []) ?? throw ArchiveDamagedException.Damaged(ScratchName);
            foreach (ArchiveRecord change in Blocks.Records(block, ScratchName).ToArray()) // frees the decompressor
            {
                yield return change;
            }
        }
    }

    private byte[] ReadScratch(long offset, int length)
    {
        byte[] bytes = new byte[length];
        _scratch!.Position = offset; // it was opened by the first spill
        _scratch.ReadExactly(bytes);
        return bytes;
    }
}

/// <summary>Where changes are sorted if they do not fit into memory.</summary>
/// <param name="OpenScratch">Creates a seekable stream that disappears when it is disposed of.</param>
public sealed record SortSpace(Func<Stream> OpenScratch, FreeSpace Disk)
{
    /// <summary>Each scratch file is encrypted with a key that exists only in memory.</summary>
    public bool IsEncrypted { get; init; }

    public long RunBytes { get; init; } = 16 * 1024 * 1024;
}
