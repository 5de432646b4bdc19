using DynaCluster.Model.Errors;

namespace DynaCluster.Storage.Folders;

/// <summary>This process must not open a group's directory; the message says what to do.</summary>
public sealed class FolderRefusedException(string message, Exception? cause = null) : Exception(message, cause)
{
    /// <summary>Whether the directory is damaged, or lacks space. Any other reason needs an operator.</summary>
    public StoreFault Fault { get; init; }

    /// <summary>The remedy for a damaged data directory, as in docs/runbooks/damaged-data-directory.md.</summary>
    public const string Remedy =
        "If other nodes have replicas, move the whole data directory aside and start this node with an empty one and "
        + "--join. On a single server, restore the whole directory from a backup.";

    /// <summary>The remedy for damage in one group's directory.</summary>
    internal const string GroupRemedy =
        Remedy + " Never empty a single group's directory, because its replica has voted in elections.";

    /// <param name="problem">A sentence that names the directory.</param>
    public static FolderRefusedException Damaged(string problem)
        => new($"{problem} {GroupRemedy}") { Fault = StoreFault.Damaged };
}
