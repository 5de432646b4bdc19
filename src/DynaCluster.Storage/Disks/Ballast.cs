using Microsoft.Win32.SafeHandles;

namespace DynaCluster.Storage.Disks;

/// <summary>A file that reserves disk space, to be released when the disk is full. Its content is irrelevant.</summary>
public sealed class Ballast(string path, long bytes) : IDisposable
{
    private const int ChunkBytes = 1024 * 1024;

    /// <summary>The size of the file while it exists, in bytes.</summary>
    public long Bytes { get; } = bytes;

    public long ReservedBytes { get; private set; }

    /// <summary>Creates the file. If the disk lacks the space, nothing is reserved.</summary>
    public void Take()
    {
        if (ReservedBytes == Bytes)
        {
            return;
        }

        try
        {
            using SafeFileHandle file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write);
            if (RandomAccess.GetLength(file) != Bytes)
            {
                Fill(file);
            }

            ReservedBytes = Bytes;
        }
        catch (IOException)
        {
            GiveUp();
        }
    }

    /// <summary>Deletes the file to release its space, unless the disk reports an error.</summary>
    public void GiveUp()
    {
        try
        {
            File.Delete(path);
            ReservedBytes = 0;
        }
        catch (IOException)
        {
            // The space stays reserved. The deletion is retried at the next check of free space.
        }
    }

    public void Dispose()
    {
        // The file is kept, so that its space is already reserved at the next start.
    }

    /// <summary>Writes real bytes instead of setting the length, because a sparse file reserves no space.</summary>
    private void Fill(SafeFileHandle file)
    {
        byte[] chunk = new byte[ChunkBytes];
        for (long at = 0; at < Bytes; at += chunk.Length)
        {
            RandomAccess.Write(file, chunk.AsSpan(0, (int)Math.Min(chunk.Length, Bytes - at)), at);
        }
    }
}
