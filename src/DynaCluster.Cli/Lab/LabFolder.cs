namespace DynaCluster.Cli.Lab;

/// <summary>A command's exclusive access to a lab's directory: no other command can change it meanwhile.</summary>
internal sealed class LabFolder : IDisposable
{
    private const string LockName = "lab.lock";

    private readonly FileStream _lock;
    private readonly bool _isNew;
    private LabState? _state;

    private LabFolder(string path, FileStream lockFile, bool isNew)
        => (Path, _lock, _isNew, _state) = (path, lockFile, isNew, LabState.Find(path));

    /// <summary>Absolute.</summary>
    public string Path { get; }

    /// <summary>The archive that all nodes share. It is outside their data directories, so a wipe keeps it.</summary>
    public string Archive => System.IO.Path.Combine(Path, "lab.archive");

    public bool HasLab => _state is not null;

    /// <exception cref="CliException">There is no lab yet.</exception>
    public LabState State => _state ?? throw NoLab(Path);

    /// <summary>Where a lab is unless it is said: here, or in the folder lab.</summary>
    public static string Find(string? asked)
        => System.IO.Path.GetFullPath(asked
            ?? (File.Exists(LabState.FileName) ? "." : "lab"));

    /// <param name="makes">The folder may be new.</param>
    /// <exception cref="CliException">There is no lab, or another command works with it.</exception>
    public static LabFolder Open(string? asked, bool makes)
    {
        string path = Find(asked);
        LabState? state = LabState.Find(path);
        if (state is null && !makes)
        {
            throw NoLab(path);
        }

        bool isNew = !Directory.Exists(path);
        Directory.CreateDirectory(path);
        try
        {
            FileStream lockFile = new(
                System.IO.Path.Combine(path, LockName), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            return new LabFolder(path, lockFile, isNew);
        }
        catch (IOException e)
        {
            throw new CliException($"Another dyna command is using the lab in {path}. Retry when it has finished.", e);
        }
    }

    public void Set(LabState state)
    {
        state.Save(Path);
        _state = state;
    }

    /// <summary>What the lab made there, and the folder itself when nothing else is in it.</summary>
    public void Delete()
    {
        foreach (LabNode node in State.Nodes)
        {
            Wipe(node);
            File.Delete(System.IO.Path.Combine(Path, node.Log));
        }

        if (State.Auth && Directory.Exists(LabSecrets.FolderOf(Path)))
        {
            Directory.Delete(LabSecrets.FolderOf(Path), recursive: true);
        }

        if (Directory.Exists(Archive))
        {
            Directory.Delete(Archive, recursive: true);
        }

        File.Delete(System.IO.Path.Combine(Path, LabState.FileName));
        File.Delete(System.IO.Path.Combine(Path, LockName));
        if (!Directory.EnumerateFileSystemEntries(Path).Any())
        {
            Directory.Delete(Path);
        }
    }

    /// <summary>Empties a node's disk.</summary>
    public void Wipe(LabNode node)
    {
        string folder = System.IO.Path.Combine(Path, node.Folder);
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>A folder that was to get a lab and did not is left as it was.</summary>
    public void Dispose()
    {
        if (_state is null)
        {
            File.Delete(_lock.Name);
            if (_isNew && !Directory.EnumerateFileSystemEntries(Path).Any())
            {
                Directory.Delete(Path);
            }
        }

        _lock.Dispose();
    }

    private static CliException NoLab(string path)
        => new($"There is no lab in {path}. Create one with `dyna lab up`, or specify its directory with --dir DIR.");
}
