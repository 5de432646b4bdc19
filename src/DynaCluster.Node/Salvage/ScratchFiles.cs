using DynaCluster.Model.Encryption;

namespace DynaCluster.Node.Salvage;

/// <summary>Makes copies that can be opened for writing while their originals stay unchanged.</summary>
internal static class ScratchFiles
{
    /// <summary>The copy is writable even if the original is not.</summary>
    public static void Copy(string file, string folder)
    {
        using FileStream original = new(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using FileStream copy = File.Create(Path.Combine(folder, Path.GetFileName(file)));
        original.CopyTo(copy);
    }

    /// <summary>Copies a replica's store. RocksDB never changes a table file, so those become symbolic links, which
    /// take no space and work across file systems. On Windows, links would need a privilege.</summary>
    public static void CopyStore(string source, string target)
    {
        string state = Directory.CreateDirectory(Path.Combine(target, "state")).FullName;
        if (File.Exists(Path.Combine(source, NodeKeys.FileName)))
        {
            Copy(Path.Combine(source, NodeKeys.FileName), target);
        }

        foreach (string file in Directory.GetFiles(Path.Combine(source, "state")))
        {
            if (Path.GetExtension(file) == ".sst" && !OperatingSystem.IsWindows())
            {
                File.CreateSymbolicLink(Path.Combine(state, Path.GetFileName(file)), Path.GetFullPath(file));
            }
            else
            {
                Copy(file, state);
            }
        }
    }
}
