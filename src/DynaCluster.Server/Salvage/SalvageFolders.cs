using DynaCluster.Node.Salvage;
using DynaCluster.Server.Folders;

namespace DynaCluster.Server.Salvage;

/// <summary>Locks the input directories of a salvage against servers, and owns its scratch directory.</summary>
internal sealed class SalvageFolders : IDisposable
{
    private readonly SalvageOptions _options;
    private readonly List<IDisposable?> _locks = [];

    /// <exception cref="SalvageException">A directory is missing, or the salvage would write into its input.
    /// </exception>
    /// <exception cref="StartRefusedException">A directory is in use, or has a newer format.</exception>
    public SalvageFolders(SalvageOptions options)
    {
        _options = options;
        Scratch = Path.Combine(options.Scratch, $"dynacluster-salvage-{Path.GetRandomFileName()}");
        if (options.Folders.Append(options.Scratch).FirstOrDefault(one => !Directory.Exists(one)) is { } missing)
        {
            throw new SalvageException($"The directory {missing} does not exist. Check --data and --scratch.");
        }

        if (options.Server.Security.Keyring is { } keyring && !File.Exists(keyring))
        {
            throw new SalvageException($"The file {keyring} does not exist. Check --keyring.");
        }

        CheckOutside(options.Scratch, "Specify another --scratch.");
        CheckOutside(options.Server.Backups.ArchiveDirectory, "Specify another --to.");
        try
        {
            _locks.AddRange(options.Folders.DistinctBy(Resolve).Select(DataFolder.LockForReading));
            DataFolder.CreatePrivate(Scratch);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public string Scratch { get; }

    /// <exception cref="SalvageException">The path is an input directory, or is below one.</exception>
    public void CheckOutside(string? path, string remedy)
    {
        if (path is not null && _options.Folders.FirstOrDefault(folder => (Resolve(path) + Path.DirectorySeparatorChar)
            .StartsWith(Resolve(folder) + Path.DirectorySeparatorChar, StringComparison.Ordinal)) is { } input)
        {
            throw new SalvageException($"{path} is in {input}, but a salvage never changes its input. {remedy}");
        }
    }

    public void Dispose()
    {
        _locks.ForEach(static lockFile => lockFile?.Dispose());
        if (Directory.Exists(Scratch))
        {
            Directory.Delete(Scratch, recursive: true);
        }
    }

    /// <summary>Follows the symbolic links in a path, which need not exist.</summary>
    private static string Resolve(string path)
    {
        DirectoryInfo folder = new(Path.TrimEndingDirectorySeparator(path));
        return folder.LinkTarget is not null && folder.ResolveLinkTarget(returnFinalTarget: true) is { } target
            ? Resolve(target.FullName)
            : folder.Parent is { } parent ? Path.Combine(Resolve(parent.FullName), folder.Name) : folder.FullName;
    }
}
