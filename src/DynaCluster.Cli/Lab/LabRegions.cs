using DynaCluster.Model;

namespace DynaCluster.Cli.Lab;

/// <summary>
/// The regions of a lab. Each is a separate cluster and therefore a separate lab. A single region uses the lab's
/// directory; with several, each uses a subdirectory named after it. No other command can change them until this object
/// is disposed.
/// </summary>
internal sealed class LabRegions : IDisposable
{
    /// <summary>In the order in which a lab takes them.</summary>
    public static readonly IReadOnlyList<string> Names =
        [LabState.RegionDefault, "eu-west-1", "ap-south-1", "sa-east-1", "af-south-1", "ca-west-1"];

    private LabRegions(IEnumerable<string> folders, bool makes)
    {
        List<LabFolder> opened = [];
        try
        {
            opened.AddRange(folders.Select(folder => LabFolder.Open(folder, makes)));
        }
        catch
        {
            opened.ForEach(static folder => folder.Dispose());
            throw;
        }

        Folders = opened;
    }

    /// <summary>In the order of their ports; at least one.</summary>
    public IReadOnlyList<LabFolder> Folders { get; }

    /// <summary>The lab as it is, or the folders of a new one.</summary>
    /// <param name="asked">Its folder; null: where a lab usually is.</param>
    /// <param name="regions">Null: as many as there are, and one in a new lab.</param>
    /// <param name="strong">Adds a stretch cluster after the regions, unless the lab has one.</param>
    /// <exception cref="CliException">It has another number of them, or another command works with it.</exception>
    public static LabRegions Make(string? asked, int? regions, bool strong = false)
    {
        string root = LabFolder.Find(asked);
        string stretch = Path.Combine(root, LabState.StretchName);
        string[] all = FindFolders(root);
        string[] found = [.. all.Where(folder => folder != stretch)];
        if (found.Length > 0 && regions is { } wanted && wanted != found.Length)
        {
            throw new CliException($"The existing lab has {found.Length} regions. Run `dyna lab up` without options to "
                + "start it unchanged, or use --dir DIR to create another lab.");
        }

        string[] folders = found.Length > 0 ? found
            : regions is null or 1 ? [root]
            : [.. Names.Take(regions.Value).Select(name => Path.Combine(root, name))];
        return strong && folders.Length < Limits.StretchZones
            ? throw new CliException("--strong requires three regions. Create a lab with --regions 3.")
            : new LabRegions(strong || all.Length > found.Length ? [.. folders, stretch] : folders, makes: true);
    }

    /// <summary>All regions, or the one that is named.</summary>
    /// <exception cref="CliException">There is none of this name, no lab, or another command works with it.</exception>
    public static LabRegions Open(string? asked, string? region)
        => new(
            region is null && FindFolders(LabFolder.Find(asked)) is { Length: > 0 } all
                ? all
                : [FolderOf(asked, region)],
            makes: false);

    /// <summary>The folder of one region.</summary>
    /// <param name="region">Null: the only one.</param>
    /// <exception cref="CliException">There is none of this name, or it has to be said which one.</exception>
    public static string FolderOf(string? asked, string? region)
    {
        string root = LabFolder.Find(asked);
        string[] found = FindFolders(root);
        string[] meant = [.. found.Where(folder => region is null || LabState.Find(folder)?.Region == region)];
        return meant.Length == 1 ? meant[0]
            : found.Length == 0 ? root
            : throw new CliException("Specify one of the lab's regions: --region "
                + string.Join(" or ", found.Select(static folder => LabState.Find(folder)?.Region)) + ".");
    }

    /// <summary>Folders with a lab's file, in the order of their ports: the root, or some below it.</summary>
    public static string[] FindFolders(string root)
        => File.Exists(Path.Combine(root, LabState.FileName)) ? [root]
            : !Directory.Exists(root) ? []
            : [.. Directory.EnumerateDirectories(root)
                .Where(static folder => File.Exists(Path.Combine(folder, LabState.FileName)))
                .OrderBy(static folder => LabState.Find(folder)?.BasePort)];

    /// <summary>Deletes the data of regions that are opened, and the lab's own folder when nothing is left in it.
    /// </summary>
    public static void Delete(LabRegions lab)
    {
        foreach (LabFolder region in lab.Folders)
        {
            region.Delete();
            string root = Path.GetDirectoryName(region.Path)!; // it has a name
            if (!Directory.Exists(region.Path)
                && Names.Append(LabState.StretchName).Contains(Path.GetFileName(region.Path))
                && !Directory.EnumerateFileSystemEntries(root).Any())
            {
                Directory.Delete(root);
            }
        }
    }

    public void Dispose()
    {
        foreach (LabFolder folder in Folders)
        {
            folder.Dispose();
        }
    }
}
