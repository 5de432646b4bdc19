using DynaCluster.Model.Files;

namespace DynaCluster.Cli.Security;

/// <summary>Writes a file that only its owner can read.</summary>
internal static class NewFile
{
    /// <exception cref="CliException">The path exists.</exception>
    public static void CheckAbsent(string path)
    {
        if (Path.Exists(path))
        {
            throw new CliException($"{path} exists and was not changed. Choose another name.");
        }
    }

    /// <summary>It never replaces a file, which may be the only copy of a cluster's key.</summary>
    /// <inheritdoc cref="CheckAbsent" path="/exception"/>
    public static void Write(string path, ReadOnlySpan<byte> content)
    {
        FileStreamOptions options = new() { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        CheckAbsent(path);
        using FileStream file = new(path, options);
        file.Write(content);
        DurableFile.Sync(file.SafeFileHandle);
        DurableFile.SyncFolder(Path.GetDirectoryName(file.Name)!); // a file is in a directory
    }
}
