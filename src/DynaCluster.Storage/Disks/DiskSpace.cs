namespace DynaCluster.Storage.Disks;

/// <summary>
/// The size of the file system that holds a directory, and the space available to this user, in bytes.
/// </summary>
public readonly record struct DiskSpace(long Total, long Available)
{
    /// <summary>The bytes that the data directory occupies.</summary>
    public long Occupied { get; init; }

    /// <summary>The bytes that the data may occupy in total, if nothing else on the disk changes.</summary>
    public long Room => Math.Min(Total, Available + Occupied);

    public static DiskSpace Of(string folder)
    {
        DriveInfo drive = new(Path.GetFullPath(folder));
        return new DiskSpace(drive.TotalSize, drive.AvailableFreeSpace);
    }

    /// <summary>The total size of all files in a directory. It lists every file, so call it only once.</summary>
    public static long MeasureOccupied(string folder)
        => new DirectoryInfo(folder)
            .EnumerateFiles("*", new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = 0 })
            .Sum(static file => file.Length);
}
