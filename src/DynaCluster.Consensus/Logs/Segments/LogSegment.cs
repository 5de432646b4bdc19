using DynaCluster.Model;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Files;
using Microsoft.Win32.SafeHandles;

namespace DynaCluster.Consensus.Logs.Segments;

/// <summary>
/// One preallocated log file, reused repeatedly, each time under a new number. Writes change neither its size nor its
/// location on disk, so a sync has to write only the data.
/// </summary>
internal sealed class LogSegment : IDisposable
{
    private readonly SafeFileHandle _file;

    private LogSegment(string path, SafeFileHandle file, int capacity)
    {
        Path = path;
        _file = file;
        Capacity = capacity;
    }

    public string Path { get; }

    public int Capacity { get; }

    /// <summary>The key of every entry that was ever written to the file, or null if they are plaintext.</summary>
    public LogKey? Key { get; set; }

    /// <summary>The segment number of the file's current use, or 0 if it has never been used.</summary>
    public long Number { get; set; }

    /// <summary>Where the next frame begins.</summary>
    public int End { get; set; }

    /// <summary>The bytes that the segment's live entries occupy in their frames.</summary>
    public long LiveBytes { get; set; }

    /// <summary>
    /// Whether the newest segment header lists this segment. If so, its data is needed until a newer header is written.
    /// </summary>
    public bool IsListed { get; set; }

    /// <summary>The number of reads in progress. The segment is not reused or deleted while there are any.</summary>
    public int Readers { get; set; }

    /// <summary>Creates the file and preallocates its space. The directory entry is not durable yet.</summary>
    public static LogSegment Create(string path, int capacity)
    {
        SafeFileHandle file = File.OpenHandle(
            path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.ReadWrite, FileOptions.None, capacity);
        RandomAccess.SetLength(file, capacity);
        return new LogSegment(path, file, capacity);
    }

    public static LogSegment Open(string path)
    {
        SafeFileHandle file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        return new LogSegment(path, file, checked((int)RandomAccess.GetLength(file)));
    }

    public SegmentWindow Read() => new(_file, Capacity);

    /// <returns>The bytes, padded with zeros if the file ends early. A record's checksum detects that.</returns>
    public byte[] Read(int offset, int count)
    {
        byte[] bytes = new byte[count];
        for (int done = 0; done < count;)
        {
            int read = RandomAccess.Read(_file, bytes.AsSpan(done), offset + done);
            if (read == 0)
            {
                break;
            }

            done += read;
        }

        return bytes;
    }

    public void Write(ReadOnlySpan<byte> bytes, int offset, bool sync)
    {
        Invariant.That(offset + bytes.Length <= Capacity);
        RandomAccess.Write(_file, bytes, offset);
        if (sync)
        {
            DurableFile.Sync(_file);
        }
    }

    public void Dispose() => _file.Dispose();
}
